package actions

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/actions/program"
	"github.com/situationd/situationd/actions/statedb"
	"github.com/situationd/situationd/internal/alerting/notify"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

var (
	_ situations.StateStore = (*statedb.DB)(nil)
	_ situations.Sink       = (*Engine)(nil)
	_ Store                 = (*statedb.DB)(nil)
	_ notify.Store          = (*statedb.DB)(nil)
	_ Programs              = (*program.Runner)(nil)
	_ Recorder              = (*journal.Journal)(nil)
)

func openTestDB(t *testing.T, path string) *statedb.DB {
	t.Helper()
	db, err := statedb.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { db.Close() })
	return db
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func storedIntentNamed(id string, at time.Time) rule.Intent {
	return rule.Intent{
		ID: id, Key: rule.Key{Situation: "S", QMgr: "QM2", Queue: "DCQ1"}, Edge: rule.EdgeOpen, At: at,
		Interval: time.Second,
		Actions: []rule.Action{
			{Verb: sample.VerbPut, Value: disabled, Claim: true, ClaimName: "Q"},
			{Verb: sample.VerbExec, Args: []string{"/opt/fix", "${QUEUE}"}, Timeout: time.Minute},
		},
		Row: sample.Row{Queue: "DCQ1", Clusters: []string{"C1"}, Env: sample.Attributes{QUEUE: "DCQ1", CURDEPTH: 7}},
	}
}

const (
	open   = rule.EdgeOpen
	closed = rule.EdgeClear
)

func put(value string) rule.Action {
	return rule.Action{Verb: sample.VerbPut, Value: value}
}

func claimed(a rule.Action) rule.Action {
	a.Claim = true
	return a
}

func allowLast(a rule.Action) rule.Action {
	a.AllowLast = true
	return a
}

// availability turns an action into that of an availability rule, whose idle and read situations share a claim.
func availability(name string, a rule.Action) rule.Action {
	a.Claim, a.ClaimName = true, name
	if a.Verb == sample.VerbRevert {
		a.Claim = false
	}
	return a
}

var (
	revert     = rule.Action{Verb: sample.VerbRevert}
	moveAction = rule.Action{Verb: sample.VerbRedistribute}
	script     = rule.Action{Verb: sample.VerbExec, Args: []string{"/opt/fix", "${QUEUE}"}}
	event      = rule.Action{Verb: sample.VerbEvent, Value: "nobody reads ${QUEUE}"}
	priority   = func(v string) rule.Action { return rule.Action{Verb: sample.VerbPriority, Value: v} }
	rank       = func(v string) rule.Action { return rule.Action{Verb: sample.VerbRank, Value: v} }
	disableAll = []rule.Action{put(disabled), moveAction}
)

// withEngine runs a test in a synctest bubble, with a running engine. setup may change the world before the start.
func withEngine(t *testing.T, setup func(*world), test func(*testing.T, *world)) {
	t.Helper()
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t)
		if setup != nil {
			setup(w)
		}
		w.run()
		test(t, w)
		w.end()
	})
}

// revertNow requests a revert of all queues, and passes samples until it is done.
func revertNow(t *testing.T, w *world, by string) {
	t.Helper()
	done := make(chan error, 1)
	go func() {
		_, err := w.engine.RevertFor(context.Background(), by, "", "")
		done <- err
	}()
	synctest.Wait()
	w.runIntervals(2)
	select {
	case err := <-done:
		must(t, err)
	default:
		t.Fatal("Revert has not returned")
	}
}

// suspendIn returns the attribute for SUSPEND in one cluster.
func suspendIn(cluster string) string { return sample.AttrSuspend + "(" + cluster + ")" }

var (
	channelItem = sample.ChannelItem("TO.QM2").String()
	qmgrItem    = sample.QMgrItem("QM2").String()
)

// Adopt takes over recorded lowerings that the engine does not know yet, and returns them. Their rules
// then restore the values. If the daemon shares its queue manager with other daemons, Reconcile adopts
// the records instead.
func (e *Engine) Adopt(lowered []decide.Out) (adopted []decide.Out) {
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, out := range lowered {
		if e.own.lowerings.Get(out.Target, out.Attr) == nil && e.own.claims.Get(out.Target, out.Attr) == nil {
			e.reconciler.adoptRecord(out)
			adopted = append(adopted, *e.own.lowerings.Get(out.Target, out.Attr))
		}
	}
	e.wakeLoop()
	return adopted
}
