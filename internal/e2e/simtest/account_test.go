package simtest

import (
	"fmt"
	"runtime"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/enginetest"
	"github.com/situationd/situationd/mqengine/mqi"
)

// accountedQueue is the queue whose messages are counted.
const accountedQueue = "MOVE.ME"

// account compares the journal's message counts for one queue with the real queue depths. The queue has no
// readers, and only the test puts to it.
type account struct {
	w       *world
	from    *host
	put     int                      // messages put on the source instance
	filled  map[*host]int            // depths of the other instances before the move
	lines   map[string]journal.Entry // the last line of each attempt
	checked int
	// isMoving is set from the start line of an attempt until its next line.
	isMoving atomic.Bool
}

// TestJournalAddsUp moves messages to instances that are full, accept only short messages, are down, or are
// unreachable in one direction. After every journal line, the journal's counts must agree with the depths of all
// queues. In the end every message must be on an instance of the queue.
func TestJournalAddsUp(t *testing.T) {
	slowtest.Mark(t)
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	for i := range max(4*seeds.Count, 12) {
		seed := seeds.First + uint64(i)
		t.Run(fmt.Sprint(seed), func(t *testing.T) { accountFor(t, seed) })
	}
}

func accountFor(t *testing.T, seed uint64) {
	dir := diskFolder(t)
	var end strings.Builder
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, seed, dir, &lockedWriter{w: &end})
		peers := w.params.peers
		w.params = runParams{members: w.params.members, peers: peers, limits: config.Limits{Budget: 60, LedgerTTL: 10 * time.Minute}}
		a := &account{w: w, filled: map[*host]int{}, lines: map[string]journal.Entry{}}
		w.account = a
		a.build()
		trouble := a.injectFault()
		for _, h := range w.hosts {
			if h == a.from || peers && h.m.Up() {
				h.startDaemon()
			}
		}
		w.runFor(40*time.Second, nil)
		if !w.failed() {
			a.heal(trouble)
			w.runFor(2*time.Minute, nil)
			w.runFor(time.Minute, func() bool { return !a.isMoving.Load() }) // refused messages are tried again for ever
			a.checkFinal()
		}
		w.finish()
		for _, f := range append(w.failures, w.cluster.Failures()...) {
			t.Errorf("seed %d: %s", seed, f)
		}
		t.Logf("seed %d: %d messages, %d lines checked, %s", seed, a.put, a.checked, trouble)
		if t.Failed() {
			text := end.String()
			t.Logf("the end of the run:\n%s", text[max(0, len(text)-20_000):])
		}
	})
}

// mqsc runs a command and fails the run if it is refused.
func (a *account) mqsc(h *host, format string, args ...any) {
	h.command(byNobody, fmt.Sprintf(format, args...), func(err error) {
		if err != nil {
			a.w.fail("%v", err)
		}
	})
}

// build creates the cluster and fills the queues.
func (a *account) build() {
	w := a.w
	a.from = w.hosts[w.rng.IntN(len(w.hosts))]
	for _, h := range w.hosts {
		for _, text := range h.definitions() {
			a.mqsc(h, "%s", text)
		}
		if w.chance(0.3) {
			a.mqsc(h, "ALTER QMGR DEADQ(' ')")
		}
		if w.chance(0.3) {
			a.mqsc(h, "ALTER CHANNEL(TO.%s) CHLTYPE(CLUSRCVR) MAXMSGL(%d)", h.name, pick(w.rng, 300, 4000))
		}
		rules := "version: 3\ndefaults: {sample: 5m, for: 1 sample}\nsituations:\n  - {name: None, watch: {queue: NONE}, formula: CURDEPTH > 0, severity: info}\n"
		if h == a.from {
			rules = "version: 3\ndefaults: {sample: 1s, for: 1 sample}\nsituations:\n  - name: Stranded\n    watch: {queue: " + accountedQueue + ", cluster: C1}\n" +
				"    formula: IPPROCS == 0\n    actions: [{put: DISABLED}, {redistribute: {retry: 3s}}]\n"
		}
		if err := writeFile(h.rules, rules); err != nil {
			w.fail("%v", err)
		}
	}
	w.runFor(10*time.Second, nil)
	a.mqsc(a.from, "DEFINE QLOCAL(%s) CLUSTER(C1) DEFBIND(NOTFIXED) MAXDEPTH(5000)", accountedQueue)
	a.fill(a.from, 1+w.rng.IntN(400))
	for _, h := range w.hosts {
		if h == a.from || w.rng.IntN(4) == 0 {
			continue
		}
		room := pick(w.rng, 1, 20, 100, 5000)
		a.mqsc(h, "DEFINE QLOCAL(%s) CLUSTER(C1) DEFBIND(NOTFIXED) MAXDEPTH(%d) MAXMSGL(%d)", accountedQueue, room, pick(w.rng, 100, 1000, 100_000))
		a.fill(h, w.rng.IntN(min(room, 50)+1))
	}
	w.runFor(10*time.Second, nil)
	for _, h := range w.hosts {
		a.filled[h] = a.depth(h, accountedQueue)
	}
	a.put = a.filled[a.from]
	a.filled[a.from] = 0
}

// fill puts n messages of mixed length, persistence and addressing.
func (a *account) fill(h *host, n int) {
	c := h.m.Connect(api.Appl{Tag: "putter", PID: 100 + h.number, UserID: "sim"}, nil)
	for i := range n {
		od, md := mqi.OD{ObjectName: accountedQueue}, mqi.NewMD()
		md.Persistence = mqi.MQPER_PERSISTENT
		if h == a.from && a.w.chance(0.3) {
			md.Persistence = mqi.MQPER_NOT_PERSISTENT
		}
		if a.w.chance(0.1) {
			od.ObjectQMgrName = h.name // a message addressed to this queue manager must not move
		}
		length := 10
		if h == a.from {
			length = pick(a.w.rng, 10, 10, 200, 2000)
		}
		c.Put(api.PutReq{OD: od, MD: md, PMO: mqi.PMO{Options: mqi.MQPMO_NO_SYNCPOINT}}, strings.Repeat("x", length), func(ans enginetest.Answer) {
			if err := ans.Err("MQPUT", accountedQueue); err != nil && h == a.from {
				a.w.fail("put %d at %s: %v", i, h.name, err)
			}
			if i == n-1 {
				c.Close(false)
			}
		})
	}
}

// injectFault crashes one member, cuts one direction of a link, or does nothing. It returns a description.
func (a *account) injectFault() string {
	other := a.w.hosts[a.w.rng.IntN(len(a.w.hosts))]
	if other == a.from {
		return "no trouble"
	}
	switch kind := a.w.rng.IntN(5); kind {
	case 0:
		other.m.Crash()
		return other.name + " is down"
	case 1, 2:
		a.from.m.Cut(other.m, kind == 1)
		return a.from.name + " does not reach " + other.name
	case 3:
		other.m.Cut(a.from.m, false)
		return other.name + " does not reach " + a.from.name
	}
	return "no trouble"
}

func (a *account) heal(string) {
	a.w.printf("heal")
	for _, h := range a.w.hosts {
		h.m.Start()
		for _, o := range a.w.hosts {
			h.m.Heal(o.m)
		}
	}
}

// depth returns the depth of a queue, or 0 if the queue does not exist.
func (a *account) depth(h *host, queue string) int {
	rows := h.m.Display("DISPLAY QLOCAL(%s) CURDEPTH", queue)
	if len(rows) != 1 {
		return 0
	}
	n, err := strconv.Atoi(rows[0]["CURDEPTH"])
	if err != nil {
		a.w.fail("%s on %s: %v", queue, h.name, err)
	}
	return n
}

// locate counts the messages on the source instance, on the other instances and on dead-letter queues.
func (a *account) locate() (here, there, dead int) {
	for _, h := range a.w.hosts {
		if !h.m.Up() {
			continue // it was down before anything moved
		}
		dead += a.depth(h, "SYSTEM.DEAD.LETTER.QUEUE")
		if h == a.from {
			here = a.depth(h, accountedQueue)
			continue
		}
		there += a.depth(h, accountedQueue) - a.filled[h]
	}
	return here, there, dead
}

// onJournalLine schedules a check for each journal line that reports a redistribution.
func (a *account) onJournalLine(e journal.Entry) {
	if e.Action != "redistribute" {
		return
	}
	a.isMoving.Store(e.Result == journal.Started)
	if e.Left == nil {
		return
	}
	a.w.onDriver(a.from.number, "account", func() { a.check(e) })
}

// check compares the journal with the queues at the time of the line e.
func (a *account) check(e journal.Entry) {
	a.lines[fmt.Sprint(e.ID, " ", e.Attempt)] = e
	a.checked++
	here, there, dead := a.locate()
	moved, transit, letters := a.journalTotals()
	if moved > there || there > moved+transit || letters > dead || dead > letters+transit || here+there+dead > a.put || here+there+dead < a.put-transit {
		a.w.fail("the journal reports %d moved, %d in transit, %d dead letters; of %d messages %d are on other instances, %d are dead letters, %d are on the source: %+v",
			moved, transit, letters, a.put, there, dead, here, *e.Left)
	}
	if transit == 0 && e.Remaining != here {
		a.w.fail("the journal reports %d remaining messages, but the depth is %d", e.Remaining, here)
	}
}

// journalTotals sums the counts in the last line of each attempt.
func (a *account) journalTotals() (moved, transit, dead int) {
	for _, e := range a.lines {
		moved, transit, dead = moved+e.Moved, transit+e.Left.InTransit, dead+e.Left.DeadLetter
	}
	return moved, transit, dead
}

// checkFinal checks, after the fault has ended, that every message has arrived and none is a dead letter.
func (a *account) checkFinal() {
	here, there, dead := a.locate()
	moved, transit, letters := a.journalTotals()
	if dead != 0 || letters != 0 || here+there != a.put {
		a.w.fail("of %d messages %d are on other instances, %d are on the source, %d are dead letters", a.put, there, here, dead)
	}
	if moved != there || transit != 0 {
		a.w.fail("the journal reports %d moved and %d in transit, but %d have arrived", moved, transit, there)
	}
}
