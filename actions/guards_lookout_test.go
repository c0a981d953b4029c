package actions

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// fakeLookout has a channel that pauses, and one other instance.
type fakeLookout struct {
	mu       sync.Mutex
	isPaused func() bool
	failure  error // of each reading of the channels
	look     decide.Look
	calls    int
}

func (l *fakeLookout) change(do func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	do()
}

func (l *fakeLookout) PausedChannel(context.Context) (paused string, err error) {
	l.change(func() {
		l.calls++
		err = l.failure
		if l.isPaused != nil && l.isPaused() {
			paused = "TO.QM2"
		}
	})
	return paused, err
}

func (l *fakeLookout) LookAtInstances(context.Context, string, []string) (looks []decide.Look) {
	l.change(func() {
		l.calls++
		looks = []decide.Look{l.look}
	})
	return looks
}

// withLookout runs a test in which samples come each minute, so that only the lookout can end a lowering in time.
func withLookout(t *testing.T, lower rule.Action, test func(*world, *fakeLookout)) {
	t.Helper()
	l := &fakeLookout{look: decide.Look{QMgr: "QM3", MaxDepth: 100}}
	setup := func(w *world) {
		w.opt.Lookout = l
		w.interval = time.Minute
		w.maxDepth = 100
		w.values[attrRank] = "5"
		w.others[0].ClwlRank = 5
		w.setPeerReport(sample.ServiceServed, 0)
	}
	withEngine(t, setup, func(t *testing.T, w *world) {
		w.runIntervals(1)
		l.change(func() {
			if l.calls > 0 {
				t.Errorf("%d inquiries without a lowering", l.calls)
			}
		})
		w.tick(w.intent("D", open, claimed(lower)))
		w.sleep(3 * time.Second)
		test(w, l)
	})
}

func TestLookout_APauseEnablesPutForAWhile(t *testing.T) {
	withLookout(t, put(disabled), func(w *world, l *fakeLookout) {
		w.want(attrPut, disabled)
		l.change(func() { l.isPaused = func() bool { return true } })
		w.sleep(2 * time.Second)
		w.want(attrPut, enabled)
		w.runIntervals(3)
		w.want(attrPut, enabled)
		w.wantHeld("D", decide.HoldBound)
		w.wantLastReason("TO.QM2 paused")
		l.change(func() { l.isPaused = nil })
		w.sleep(3 * time.Second)
		w.want(attrPut, enabled)
		l.change(func() { l.failure = context.DeadlineExceeded })
		w.sleep(time.Minute)
		w.want(attrPut, enabled)
		l.change(func() { l.failure = nil })
		w.sleep(3 * time.Second)
		w.want(attrPut, disabled)
	})
}

func TestLookout_TheQuietTimeBeginsOncePutIsEnabled(t *testing.T) {
	withLookout(t, put(disabled), func(w *world, l *fakeLookout) {
		must(t, w.engine.Hold("anna", queueName, "", time.Time{}))
		l.change(func() { l.isPaused = func() bool { return true } })
		w.sleep(2 * time.Second)
		l.change(func() { l.isPaused = nil })
		w.sleep(27 * time.Second)
		w.want(attrPut, disabled)
		_, err := w.engine.ReleaseOnly("anna", queueName, "")
		must(t, err)
		w.tick()
		w.sleep(3 * time.Second)
		w.want(attrPut, enabled)
		w.sleep(5 * time.Second)
		w.want(attrPut, disabled)
	})
}

func TestLookout_ASenderThatKeepsAddressingGetsFewAttempts(t *testing.T) {
	withLookout(t, put(disabled), func(w *world, l *fakeLookout) {
		l.change(func() { l.isPaused = func() bool { return w.get(attrPut) == disabled } })
		w.runIntervals(30)
		const attempts = 9 // the quiet times are 5, 10, ..., 320 and 600 s
		if len(w.sets) != 2*attempts {
			w.t.Errorf("the changes are %v, want %d disablings, each of them undone", w.sets, attempts)
		}
	})
}

func TestLookout_AFullQueueStaysDisabled(t *testing.T) {
	withLookout(t, put(disabled), func(w *world, l *fakeLookout) {
		w.depth = w.maxDepth
		w.runIntervals(1)
		l.change(func() { l.isPaused = func() bool { return true } })
		w.runIntervals(2)
		if len(w.sets) != 1 {
			w.t.Errorf("the changes are %v, want only the disabling", w.sets)
		}
	})
}

func TestLookout_AllowLastAcceptsAPause(t *testing.T) {
	withLookout(t, allowLast(put(disabled)), func(w *world, l *fakeLookout) {
		l.change(func() { l.isPaused, l.look.Depth = func() bool { return true }, 100 })
		w.sleep(10 * time.Second)
		if len(w.sets) != 1 {
			w.t.Errorf("the changes are %v, want only the disabling", w.sets)
		}
	})
}

func TestLookout_ALoweringEndsWhenTheOtherInstanceCannotCope(t *testing.T) {
	for name, c := range map[string]struct {
		lower        rule.Action
		look         decide.Look
		attr, want   string
		partOfReason string
	}{
		"filled by moves":  {put(disabled), decide.Look{Depth: 54}, attrPut, disabled, ""},
		"put":              {put(disabled), decide.Look{Depth: 55}, attrPut, enabled, "half full"},
		"rank":             {rank("0"), decide.Look{Depth: 55}, attrRank, "5", "half full"},
		"a failing reader": {rank("0"), decide.Look{SetsAside: true}, attrRank, "5", "backout queue"},
	} {
		t.Run(name, func(t *testing.T) {
			withLookout(t, c.lower, func(w *world, l *fakeLookout) {
				l.change(func() { l.look.Depth, l.look.SetsAside = c.look.Depth, c.look.SetsAside })
				w.sleep(2 * time.Second)
				w.want(c.attr, c.want)
				if c.partOfReason != "" {
					w.wantLastReason(c.partOfReason)
				}
			})
		})
	}
}

func TestPut_WaitsWhileSendersMayBeBound(t *testing.T) {
	evenIfBound := put(disabled)
	evenIfBound.EvenIfBound = true
	for name, c := range map[string]struct {
		lower rule.Action
		want  string
	}{"by default": {put(disabled), enabled}, "even_if_bound": {evenIfBound, disabled}, "allow_last": {allowLast(put(disabled)), disabled}} {
		t.Run(name, func(t *testing.T) {
			withEngine(t, func(w *world) { w.others[0].DefBind, w.depth = "OPEN", 1 }, func(t *testing.T, w *world) {
				w.tick(w.intent("D", open, claimed(c.lower)))
				w.runIntervals(65)
				w.want(attrPut, c.want)
				blocked := w.engine.Blocked(time.Now())
				if isDue := len(blocked) == 1 && blocked[0].PutWait >= time.Minute; isDue != (c.want == enabled) {
					t.Errorf("the blocked actions are %+v", blocked)
				}
			})
		})
	}
}
