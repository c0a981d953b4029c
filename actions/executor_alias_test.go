package actions

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/statedb"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// recordingManager records the object of each attribute that is set or read back.
type recordingManager struct {
	QueueManager
	w     *world
	calls []string
}

func (m *recordingManager) record(verb, queue, typ, attr string) {
	m.w.mu.Lock()
	defer m.w.mu.Unlock()
	m.calls = append(m.calls, verb+" "+typ+"("+queue+") "+attr)
}

func (m *recordingManager) Set(ctx context.Context, queue, typ string, values []decide.Value) error {
	for _, v := range values {
		m.record("ALTER", queue, typ, v.Attr)
	}
	return m.QueueManager.Set(ctx, queue, typ, values)
}

func (m *recordingManager) ReadBack(ctx context.Context, queue, typ string, attrs []string) ([]decide.Value, error) {
	for _, attr := range attrs {
		m.record("DISPLAY", queue, typ, attr)
	}
	return m.QueueManager.ReadBack(ctx, queue, typ, attrs)
}

// An alias has a priority but no CLWLUSEQ, so lowering and every kind of restore change only the priority.
func TestAlias_Priority_ChangesOnlyTheAlias(t *testing.T) {
	t.Parallel()
	down := priority("0")
	down.UseQ = "any"
	once := []string{"ALTER QALIAS(DCQ1) CLWLPRTY", "DISPLAY QALIAS(DCQ1) CLWLPRTY"}
	for name, tt := range map[string]struct {
		down rule.Action
		back func(*testing.T, *world)
	}{
		"another rule": {down, func(_ *testing.T, w *world) { w.tick(w.intent("D", closed), w.intent("E", open, priority("1"))) }},
		"on clear":     {claimed(down), func(_ *testing.T, w *world) { w.tick(w.intent("D", closed, revert)) }},
		"a person":     {down, func(t *testing.T, w *world) { revertNow(t, w, "anna") }},
	} {
		t.Run(name, func(t *testing.T) {
			withEngine(t, func(w *world) { w.typ, w.values[attrPriority], w.missing = "QALIAS", "1", []string{attrUseQ} }, func(t *testing.T, w *world) {
				m := &recordingManager{QueueManager: w.engine.opt.Manager, w: w}
				w.engine.opt.Manager = m
				w.tick(w.intent("D", open, tt.down))
				w.runIntervals(1)
				tt.back(t, w)
				w.runIntervals(1)
				w.want(attrUseQ, "QMGR")
				if diff := cmp.Diff(slices.Concat(once, once), m.calls); diff != "" {
					t.Error(diff)
				}
			})
		})
	}
}

// Earlier releases set CLWLUSEQ(ANY) on the base queue of an alias.
func TestAlias_UseQOfAnEarlierRelease_IsRestoredOnTheBase(t *testing.T) {
	withEngine(t, func(w *world) {
		w.typ, w.values[attrUseQ] = "QALIAS", useAny
		cl := decide.Claim{Target: localQueue, Attr: attrUseQ, Baseline: "QMGR", Set: useAny, Holders: []decide.Holder{{Owner: "D", Value: useAny}}}
		w.store.claims[keyOf(cl.Target, cl.Attr)] = cl
	}, func(t *testing.T, w *world) {
		m := &recordingManager{QueueManager: w.engine.opt.Manager, w: w}
		w.engine.opt.Manager = m
		w.tick(w.intent("D", closed, revert))
		if diff := cmp.Diff([]string{"ALTER QLOCAL(DCQ1.BASE) CLWLUSEQ", "DISPLAY QLOCAL(DCQ1.BASE) CLWLUSEQ"}, m.calls); diff != "" {
			t.Error(diff)
		}
	})
}

// baseReaders records the queues whose readers are listed or stopped. It reports no readers.
type baseReaders struct{ asked []string }

func (b *baseReaders) Readers(_ context.Context, queue string) ([]ReaderConn, error) {
	b.asked = append(b.asked, queue)
	return nil, nil
}

func (b *baseReaders) Stop(ctx context.Context, o StopOrder) ([]ReaderConn, error) {
	return b.Readers(ctx, o.Queue)
}

func TestAlias_StopConnection_AsksForReadersOfTheBase(t *testing.T) {
	b := &baseReaders{}
	withEngine(t, func(w *world) { w.typ, w.readers, w.opt.Connections = "QALIAS", 1, b }, func(t *testing.T, w *world) {
		w.tick(w.intent("Hung", open, stopConnection(time.Second)))
		if got := slices.Compact(b.asked); !slices.Equal(got, []string{"DCQ1.BASE"}) {
			t.Errorf("asked for the readers of %q", got)
		}
	})
}

// baseFollower records the queues of messages in transit.
type baseFollower struct {
	*fakeMover
	asked string
}

func (b *baseFollower) Landed(ctx context.Context, queue string, l *statedb.Landing) (statedb.Landing, bool) {
	b.asked = l.Base + " to " + queue
	return b.fakeMover.Landed(ctx, queue, l)
}

func TestAlias_Move_TakesMessagesFromTheBase(t *testing.T) {
	withEngine(t, func(w *world) { w.typ, w.depth = "QALIAS", 10 }, func(t *testing.T, w *world) {
		b := &baseFollower{fakeMover: w.mover}
		w.engine.opt.Mover, w.mover.inTransit = b, 3
		w.tick(w.intent("S", open, rule.Action{Verb: sample.VerbRedistribute, Address: true}))
		w.runIntervals(3)
		if o := w.mover.orders; len(o) == 0 || o[0].Queue != "DCQ1" || o[0].Base != "DCQ1.BASE" || o[0].Type != "QALIAS" || b.asked != "DCQ1.BASE to DCQ1" {
			t.Errorf("orders %+v, messages in transit from %s", o, b.asked)
		}
	})
}
