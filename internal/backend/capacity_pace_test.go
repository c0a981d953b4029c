package backend

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/redistribute"
	"github.com/situationd/situationd/situations"
)

// pacedCapacity returns the capacity of a paced run after its first request to the peers. qm2 and qm3 are
// the looks that the two peers report.
func pacedCapacity(t *testing.T, qm2, qm3 *Look) *capacity {
	mover := &Mover{roomsWithLooks: func(context.Context, string, []string) []Room {
		return []Room{{QMgr: "QM2", QMID: "2", Free: 100, MaxDepth: 100, Look: qm2}, {QMgr: "QM3", QMID: "3", Free: 100, MaxDepth: 100, Look: qm3}}
	}}
	c := mover.newCapacity(&actions.Order{Version: 2, MaxWait: time.Minute, Confirm: actions.ConfirmServed})
	c.lookAtSource = func(context.Context) Look { return Look{AgeKnown: true} }
	c.setInstances(&situations.Row{Instances: []situations.Instance{
		{QMgr: "QM2", Put: true, Reachable: true}, {QMgr: "QM3", Put: true, Reachable: true},
	}}, actions.Lever{})
	c.refresh(t.Context(), 1)
	return c
}

func TestCapacity_NextLook(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		now := time.Now()
		after := func(ms time.Duration) time.Time { return now.Add(ms * time.Millisecond) }
		c := pacedCapacity(t, &Look{At: after(-300)}, &Look{At: after(-800)})
		if c.lookIsDue(after(699)) || !c.lookIsDue(after(700)) {
			t.Errorf("both daemons have a new look after 700 ms, not at %v", c.nextLook.Sub(now))
		}
		if c.recordSent([]api.Moved{{QMgr: "QM2"}}); c.lookIsDue(after(1699)) || !c.lookIsDue(after(1700)) {
			t.Error("a message in transit must delay the next look by one interval")
		}
		if c.recordOutcomes(nil); !c.lookIsDue(after(700)) {
			t.Error("a queue manager that reports no arrivals must have nothing in transit")
		}
		if c.recordLooks(nil, now); c.lookIsDue(after(999)) {
			t.Error("daemons that do not answer are asked again at once")
		}
		if c.setReaders(1); c.isBesideReader() {
			t.Error("a run without backlog would move beside a reader")
		}
	})
}

// Only a target that can receive the unit limits its size.
func TestCapacity_Reserve_SizeIsTheSmallestPortion(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		change func(*capacity)
		want   int
	}{
		"a portion of one":       {func(*capacity) {}, 1},
		"the portion is used up": {func(c *capacity) { c.recordSent([]api.Moved{{QMgr: "QM2"}}) }, 9},
		"the target is down":     {func(c *capacity) { c.ready = []string{"QM3"} }, 9},
	} {
		c := pacedCapacity(t, &Look{At: time.Now()}, nil)
		tt.change(c)
		if _, size, _ := c.reserve(t.Context(), 9); size != tt.want {
			t.Errorf("%s: %d messages", name, size)
		}
	}
}

func TestIBMQueue_Paced_AliasAndWaitingTargets(t *testing.T) {
	t.Parallel()
	q := &ibmSource{order: actions.Order{Version: 2, MaxWait: time.Minute, Type: "QALIAS", Address: true}, runs: newIBMRuns()}
	q.capacity = pacedCapacity(t, &Look{At: time.Now(), Oldest: time.Minute, AgeKnown: true}, &Look{At: time.Now()})
	q.survey.targets, q.survey.routes.Share = q.capacity.ready, map[string]float64{"QM2": 0.5, "QM3": 0.5}
	if req := q.buildRequest(t.Context(), &redistribute.Unit{Max: 9}); req.Max != 1 || req.ToQMgr != "QM3" {
		t.Errorf("an addressed unit: %+v", req)
	}
	q.capacity.recordSent([]api.Moved{{QMgr: "QM3"}})
	var s redistribute.State
	q.paths = map[string]*pathState{"QM2": {}, "QM3": {}}
	if q.assessTargets(t.Context(), &s); s.Wait != "" || s.PausedUntil.IsZero() {
		t.Errorf("QM2 is behind, but QM3 is only working on its portion: %+v", s)
	}
}

func TestIBMQueue_EstimatesTheDepthOnlyBetweenPacedUnits(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		maxWait     time.Duration
		more        bool
		moved, want int
	}{
		"more follow": {time.Minute, true, 2, 3}, "the last unit": {time.Minute, false, 2, 5},
		"the queue may be empty": {time.Minute, true, 5, 5}, "a manual run": {0, true, 2, 5},
	} {
		q := &ibmSource{order: actions.Order{MaxWait: tt.maxWait}, depthReadAt: time.Now()}
		q.survey.state.Depth = 5
		q.estimateDepth(&api.TransferResult{More: tt.more, Moved: make([]api.Moved, tt.moved)})
		if got := q.survey.state.Depth; got != tt.want || q.depthDue.IsZero() != (got == 5) {
			t.Errorf("%s: depth %d until %v", name, got, q.depthDue)
		}
	}
}

func TestIBMQueue_Backlog_NeedsNoSurveyForAReader(t *testing.T) {
	t.Parallel()
	f, link := newFakeIBM(t)
	f.objects["DISPLAY QSTATUS(BASE)"] = "QUEUE(BASE) CURDEPTH(17) UNCOM(NO) IPPROCS(1)"
	for _, backlog := range []bool{false, true} {
		q := aliasQueue(t, NewMover(link, nil)).(*ibmSource)
		q.order.Backlog = backlog
		if upToDate, err := q.readDepth(t.Context()); err != nil || upToDate != backlog || (q.survey.state.Readers == 1) != backlog {
			t.Errorf("backlog %v: %v, %v, %+v", backlog, upToDate, err, q.survey.state)
		}
	}
}

// scriptedCarrier answers each real unit with the next result. A dry run finds one message.
type scriptedCarrier struct {
	results []api.TransferResult
	own     []int // the length of OwnBackouts in each real unit
}

func (c *scriptedCarrier) Disconnect(context.Context) error { return nil }

func (c *scriptedCarrier) Transfer(_ context.Context, req api.TransferReq) (*api.TransferResult, error) {
	if req.DryRun {
		return &api.TransferResult{Moved: make([]api.Moved, 1)}, nil
	}
	c.own = append(c.own, len(req.OwnBackouts))
	return &c.results[len(c.own)-1], nil
}

func TestIBMQueue_Backouts_AreKeptAcrossTries_UntilTheQueueIsEmpty(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		undone := []api.MoveKey{{PutDateTime: 1}}
		carrier := &scriptedCarrier{results: []api.TransferResult{
			{Stopped: api.StoppedByLocalRoute, Undone: undone}, {Undone: undone, Rejections: []api.Rejection{{Reason: mqi.MQRC_MD_ERROR}}},
		}}
		mover := NewMover(nil, nil)
		mover.ibm.idle = []ibmmq.Carrier{carrier}
		q := &ibmSource{order: actions.Order{Base: "Q", MaxWait: time.Minute}, runs: mover.ibm, times: &mover.times, transit: new(transit)}
		_, err := q.planAndTransfer(t.Context(), api.TransferReq{From: "Q"})
		if kept := q.runs.backouts.of("Q"); err != nil || len(kept) != 2 || !slices.Equal(carrier.own, []int{0, 1}) || len(mover.LastMoveTimes()) != 1 {
			t.Errorf("backouts %v, sent with the tries %v; gets %v; %v", kept, carrier.own, mover.LastMoveTimes(), err)
		}
		for i, outcome := range []actions.Outcome{actions.MoveLeft, actions.MoveEmpty} {
			if q.completeReport(&actions.Moved{Outcome: outcome}); len(q.runs.backouts.of("Q")) != 2-2*i {
				t.Errorf("after a run that ends as %s: %v", outcome, q.runs.backouts.of("Q"))
			}
		}
	})
}
