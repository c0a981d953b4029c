package killtest

import (
	"fmt"
	"math/rand/v2"
	"sort"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/e2e/proctest"
	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/e2e/testdir"
	"github.com/situationd/situationd/internal/e2e/testseed"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

// singleQMgr is one queue manager under load. On UNITS, all puts and gets are in units of work that also write
// to the log queues. On PLAIN they are outside syncpoint, and the applications record the replies.
type singleQMgr struct {
	qm     *proctest.QMgr
	ledger *ledger
	got    *ledger // gets outside syncpoint, as units of one body; the body is empty if no reply came
}

const localQueues = "DEFINE QLOCAL(UNITS) MAXDEPTH(999999999)\nDEFINE QLOCAL(PLAIN) MAXDEPTH(999999999)\n" + logs

// startLoad starts eight putters and eight getters, which run until the queue manager dies.
func (s *singleQMgr) startLoad(t *testing.T, r *rand.Rand, round int) *appGroup {
	traffic := &flow{limit: 1000}
	c := newAppGroup(t, s.ledger, traffic)
	for i := range 8 {
		p := &putter{
			appGroup: c, name: fmt.Sprintf("r%dp%d", round, i), queue: "UNITS", plain: i%2 == 0,
			r: rand.New(rand.NewPCG(r.Uint64(), 2)),
		}
		if p.plain {
			p.queue = "PLAIN"
		}
		c.runOnce(s.qm, p.name, p.session)
		if g := (&getter{appGroup: c, m: s.qm, queue: "UNITS", r: rand.New(rand.NewPCG(r.Uint64(), 3))}); i%2 == 0 {
			c.runOnce(s.qm, fmt.Sprintf("g%d", i), g.session)
		} else {
			c.runOnce(s.qm, fmt.Sprintf("g%d", i), func(conn local.Conn) error { return s.plainGets(c, conn) })
		}
	}
	return c
}

// plainGets gets messages outside syncpoint. Each get that is in progress when the queue manager dies may lose
// one message.
func (s *singleQMgr) plainGets(c *appGroup, conn local.Conn) error {
	in, _, err := conn.Open(c.callCtx, mqi.OD{ObjectName: "PLAIN"}, mqi.MQOO_INPUT_SHARED)
	for err == nil && c.ctx.Err() == nil {
		u := s.got.addPut(true, "")
		var id string
		id, err = getOne(conn, in, mqi.MQGMO_NO_SYNCPOINT, 50)
		switch {
		case err == nil:
			u.bodies[0] = id
			s.got.setOutcome(u, done)
			c.flow.got.Add(1)
		case mqi.ReasonOf(err) == mqi.MQRC_NO_MSG_AVAILABLE:
			s.got.setOutcome(u, undone)
			err = nil
		}
	}
	return err
}

// reconcile compares the queues after a restart with all requests that were acknowledged before it.
func (s *singleQMgr) reconcile(t *testing.T) *audit {
	t.Helper()
	left := queuedIDs(t, s.qm, "UNITS")
	units := &ledger{puts: s.ledger.puts, gets: s.ledger.gets}
	v := units.compare(loggedIDs(t, s.qm, putLog), map[string][]string{s.qm.Name: loggedIDs(t, s.qm, readLog)}, left)
	s.reconcilePlain(t, v)
	for queue, n := range map[string]int{"UNITS": len(left), "PLAIN": len(queuedIDs(t, s.qm, "PLAIN"))} {
		r := s.qm.MQSC(t, "DISPLAY QSTATUS("+queue+") CURDEPTH UNCOM")[0]
		if got := fmt.Sprint(r.Fields); !strings.Contains(got, "CURDEPTH("+strconv.Itoa(n)+")") || !strings.Contains(got, "UNCOM(NO)") && !strings.Contains(got, "UNCOM(0)") {
			t.Errorf("%s after the restart: %s, but %d messages can be browsed", queue, got, n)
		}
	}
	return v
}

// reconcilePlain does the same for the queue PLAIN. Each acknowledged put must be on the queue or have been read,
// except that each unanswered get may have removed one message.
func (s *singleQMgr) reconcilePlain(t *testing.T, v *audit) {
	t.Helper()
	seen, must, may := map[string]int{}, map[string]bool{}, map[string]bool{}
	for _, id := range queuedIDs(t, s.qm, "PLAIN") {
		seen[id]++
	}
	taken := 0
	for _, u := range s.got.plain {
		switch u.outcome {
		case done:
			seen[u.bodies[0]]++
			v.read++
		case unknown:
			taken++
		}
	}
	for _, u := range s.ledger.plain {
		must[u.bodies[0]] = u.outcome == done
		may[u.bodies[0]] = true
	}
	var lost []string
	for id, answered := range must {
		if answered {
			v.put++
			if seen[id] == 0 {
				lost = append(lost, id)
			}
		} else {
			v.unknownBodies++
		}
	}
	sort.Strings(lost)
	if len(lost) > taken {
		v.lost = append(v.lost, lost...)
	}
	for id, n := range seen {
		if n > 1 {
			v.twice = append(v.twice, id)
		}
		if !may[id] {
			v.phantom = append(v.phantom, id)
		}
	}
}

// unanswered counts the puts and gets in the ledgers that got no reply.
func (s *singleQMgr) unanswered() int {
	n := countBodies(s.ledger.puts, unknown) + countBodies(s.ledger.plain, unknown) + countBodies(s.got.plain, unknown)
	for _, units := range s.ledger.gets {
		n += countBodies(units, unknown)
	}
	return n
}

// roundsPerLedger is the number of rounds after which the ledgers are reset. They keep growing, and reconcile
// reads them completely each time.
const roundsPerLedger = 10

// reset clears the queues and starts new ledgers.
func (s *singleQMgr) reset(t *testing.T) {
	t.Helper()
	for _, queue := range []string{"UNITS", "PLAIN", putLog, readLog} {
		s.qm.MQSC(t, "CLEAR QLOCAL("+queue+")")
	}
	s.ledger, s.got = newLedger(), newLedger()
}

// A queue manager under load is killed repeatedly with SIGKILL. After every restart its queues must match the
// ledger.
func TestKill_AnsweredWorkSurvivesLocally(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	r := testseed.Rand(t)
	s := &singleQMgr{ledger: newLedger(), got: newLedger()}
	s.qm = proctest.NewQMgr(t, &program, testdir.Short(t), "LOC1", localQueues, nil)
	s.qm.Start(t)
	kills, met, before := 0, 0, 0
	var v *audit
	total := &audit{}
	// On a busy machine the first kills may come before any work.
	idle := func() bool { return total.read+v.read == 0 || total.unknownBodies+v.unknownBodies == 0 }
	for round := 0; round < roundsOr(2) || round < 50 && idle(); round++ {
		c := s.startLoad(t, r, round)
		pause(between(r, 20*time.Millisecond, 400*time.Millisecond))
		s.qm.Kill()
		c.stopAndWait()
		kills++
		if now := s.unanswered(); now > before {
			met, before = met+1, now
		}
		s.qm.Start(t)
		if v = s.reconcile(t); !v.ok() || t.Failed() {
			break
		}
		if round%roundsPerLedger == roundsPerLedger-1 {
			total.add(v)
			s.reset(t)
			v, before = &audit{}, 0
		}
	}
	total.add(v)
	v = total
	t.Logf("%d kills of a queue manager under load, %d of them with unanswered requests outstanding: acknowledged but missing %d, twice %d",
		kills, met, len(v.lost)+len(v.forgotten), len(v.twice))
	v.report(t)
	if kills >= 20 && met < kills*3/4 {
		t.Errorf("only %d of %d kills left unanswered requests, want three in four", met, kills)
	}
	if v.read == 0 || v.unknownBodies == 0 {
		t.Error("no message was read, or no kill interrupted a put: the test proves nothing")
	}
}
