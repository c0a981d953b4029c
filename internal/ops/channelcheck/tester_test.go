package channelcheck

import (
	"context"
	"fmt"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/protection"
	"github.com/situationd/situationd/internal/util/filework/fileworktest"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/situations/sample"
)

const works, refused, hangs = "AMQ8020I", "AMQ9202E", ""

// fakeQMgr is a Dialer and its connection.
type fakeQMgr struct {
	backend.Conn
	ways          []protection.Way
	state, answer string
	hasRunMQSC    bool
	pings         []string // through the command server
}

func newFake(members int, answer string) *fakeQMgr {
	q := &fakeQMgr{state: "INACTIVE", answer: answer}
	for i := range members {
		q.ways = append(q.ways, protection.Way{Channel: fmt.Sprint("TO.QM", i), QMgr: fmt.Sprint("QM", i), Cluster: "C1"})
	}
	return q
}

func (q *fakeQMgr) tester(file string) *Tester                 { return New(q, file, hclog.NewNullLogger()) }
func (q *fakeQMgr) Dial(context.Context) (backend.Conn, error) { return q, nil }
func (q *fakeQMgr) Disconnect(context.Context) error           { return nil }
func (q *fakeQMgr) QMgr() (name, qmid string)                  { return "HERE", "" }

func (q *fakeQMgr) PingHangs(ctx context.Context, _ string) bool {
	if q.hasRunMQSC && q.answer == hangs {
		<-ctx.Done()
	}
	return ctx.Err() != nil
}

func (q *fakeQMgr) Command(ctx context.Context, cmd *mqsc.Command) (res mqsc.Result, _ error) {
	if cmd.Verb == "DISPLAY" {
		for _, w := range q.ways {
			text := fmt.Sprintf("AMQ8441I: Details.\n   CLUSQMGR(%s) CHANNEL(%s) CLUSTER(C1) STATUS(%s)\n", w.QMgr, w.Channel, q.state)
			res.Responses = append(res.Responses, mqsc.ParseResponses(text)...)
		}
		return res, nil
	}
	q.pings = append(q.pings, cmd.Name)
	if q.answer == hangs {
		<-ctx.Done()
	}
	return mqsc.Result{Failed: q.answer != works, Responses: []mqsc.Response{{ID: q.answer}}}, ctx.Err()
}

func TestTest_Results(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		change func(*fakeQMgr)
		want   apitype.WayResult
		pings  int
	}{
		"answers":          {func(q *fakeQMgr) { q.answer = works }, apitype.WayOpen, 1},
		"refused":          {func(q *fakeQMgr) { q.answer = refused }, apitype.WayClosed, 1},
		"hangs":            {func(*fakeQMgr) {}, apitype.WayClosed, 1},
		"hangs in runmqsc": {func(q *fakeQMgr) { q.hasRunMQSC = true }, apitype.WayClosed, 0},
		"no authority":     {func(q *fakeQMgr) { q.answer = "AMQ8135E" }, apitype.WayNotTested, 1},
		"in use":           {func(q *fakeQMgr) { q.answer = "AMQ9514E" }, apitype.WayNotTested, 1},
		"no such command":  {func(q *fakeQMgr) { q.answer = "AMQ8404E" }, apitype.WayNotTested, 1},
		"runs":             {func(q *fakeQMgr) { q.state = "RUNNING" }, apitype.WayOpen, 0},
		"retries":          {func(q *fakeQMgr) { q.state = "RETRYING" }, apitype.WayNotTested, 0},
		"member is down":   {func(q *fakeQMgr) { q.ways[0].MayBeDown = true }, apitype.WayNotTested, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			q := newFake(1, hangs)
			c.change(q)
			if got := q.tester("").Test(t.Context(), q.ways); got[0].Result != c.want || len(q.pings) != c.pings {
				t.Errorf("%s: %v after the pings %v", name, got, q.pings)
			}
		})
	}
}

func TestTest_IsBounded_AndTheNextRunContinues(t *testing.T) {
	t.Parallel()
	for answer, perRun := range map[string]int{refused: maxPings, hangs: 1} {
		synctest.Test(t, func(t *testing.T) {
			q := newFake(100, answer)
			tester := q.tester("")
			for run := 1; run <= 2; run++ {
				began := time.Now()
				tester.Test(t.Context(), q.ways)
				if took, found := time.Since(began), len(tester.Closed()); took > pingTimeout || found != run*perRun {
					t.Errorf("%q: run %d took %v, and %d ways are closed", answer, run, took, found)
				}
			}
		})
	}
}

func TestClosed_OutlastsARestart_UntilTheWayWorks(t *testing.T) {
	t.Parallel()
	runsAt := func(at time.Time) *sample.Observation {
		return &sample.Observation{At: at, Rows: []sample.Row{{Instances: []sample.Instance{{Channel: "TO.QM0", Running: true}}}}}
	}
	for name, c := range map[string]struct {
		event func(*fakeQMgr, *Tester)
		stays bool
	}{
		"a ping works":       {func(q *fakeQMgr, x *Tester) { q.answer = works; x.Test(t.Context(), q.ways) }, false},
		"the authority ends": {func(q *fakeQMgr, x *Tester) { q.answer = "AMQ8135E"; x.Test(t.Context(), q.ways) }, false},
		"the channel leaves": {func(q *fakeQMgr, x *Tester) { q.ways[0].Channel = "NEW"; x.Test(t.Context(), q.ways) }, false},
		"the member is down": {func(q *fakeQMgr, x *Tester) { q.ways[0].MayBeDown = true; x.Test(t.Context(), q.ways) }, true},
		"the channel runs":   {func(_ *fakeQMgr, x *Tester) { x.Observe(runsAt(time.Now().Add(time.Hour))) }, false},
		"it ran earlier":     {func(_ *fakeQMgr, x *Tester) { x.Observe(runsAt(time.Now().Add(-time.Hour))) }, true},
	} {
		q, file := newFake(1, refused), filepath.Join(t.TempDir(), "pings.json")
		q.tester(file).Test(t.Context(), q.ways)
		c.event(q, q.tester(file))
		if _, stays := q.tester(file).Closed()["TO.QM0"]; stays != c.stays {
			t.Errorf("%s: closed is %v", name, stays)
		}
	}
}

func TestTest_DoesNotWaitForAHungDisk(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	q, file := newFake(1, refused), filepath.Join(t.TempDir(), "pings.json")
	x := q.tester(file)
	t.Cleanup(x.saving.Wait)
	fileworktest.Hang(t, file+".new")
	fileworktest.Returns(t, "the test", func() {
		if x.Test(t.Context(), q.ways); len(x.Closed()) != 1 {
			t.Errorf("closed: %v", x.Closed())
		}
	})
}
