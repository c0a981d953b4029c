package actions

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// fakeConnections implements Connections for the readers of the world's queue.
type fakeConnections struct {
	w     *world
	list  []ReaderConn
	calls int
	// These apply to the first Stop only.
	lag      time.Duration // delay before it returns
	fault    error         // the error that it returns
	endsNone bool          // it ends no connection
}

func (h *fakeConnections) Readers(_ context.Context, queue string) ([]ReaderConn, error) {
	h.w.mu.Lock()
	defer h.w.mu.Unlock()
	if h.calls++; queue != queueName {
		return nil, errors.New("another queue: " + queue)
	}
	out := make([]ReaderConn, len(h.list))
	for i, c := range h.list {
		c.Idle = time.Since(c.Since) // Since holds the time of the last get
		c.Since = time.Time{}
		out[i] = c
	}
	return out, nil
}

func (h *fakeConnections) Stop(ctx context.Context, o StopOrder) (list []ReaderConn, err error) {
	lag, fault, spares := h.lag, h.fault, h.endsNone
	h.lag, h.fault, h.endsNone = 0, nil, false
	if !spares {
		list, err = h.stop(ctx, o)
	}
	select {
	case <-time.After(lag):
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	if fault != nil {
		return nil, fault
	}
	return list, err
}

func (h *fakeConnections) stop(ctx context.Context, o StopOrder) ([]ReaderConn, error) {
	list, err := h.Readers(ctx, o.Queue)
	h.w.mu.Lock()
	defer h.w.mu.Unlock()
	h.list = nil
	for i := range list {
		if list[i].Stopped = o.covers(&list[i]) && (o.Idle == 0 || list[i].Idle >= o.Idle); !list[i].Stopped {
			h.list = append(h.list, ReaderConn{ID: list[i].ID, Since: time.Now().Add(-list[i].Idle)})
		}
	}
	h.w.readers = len(h.list)
	return list, err
}

func (w *world) wantDepth(n int) {
	w.t.Helper()
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.depth != n {
		w.t.Errorf("depth %d, want %d", w.depth, n)
	}
}

func stopConnection(idle time.Duration) rule.Action {
	return rule.Action{Verb: sample.VerbStopConnection, Idle: idle}
}

func withReader(h *fakeConnections) func(*world) {
	return func(w *world) {
		h.w = w
		h.list = []ReaderConn{{ID: "0A", Appl: "app", PID: 7, User: "amy", Since: time.Now(), IdleKnown: true, Uncommitted: 2}}
		w.readers, w.depth = 1, 50
		w.opt.Connections = h
	}
}

// The reader's connection is ended after the rule's idle time. That clears the situation, but the waiting
// messages must still move.
func TestStopConnection_MessagesMoveAfterTheSituationCleared(t *testing.T) {
	h := &fakeConnections{}
	withEngine(t, withReader(h), func(t *testing.T, w *world) {
		w.sleep(2 * time.Second)
		w.tick(w.intent("Hung", open, stopConnection(5*time.Second), moveAction))
		w.wantHeld("Hung", decide.HoldReader)
		w.sleep(2900 * time.Millisecond)
		if w.readers != 1 || len(w.results()) != 0 {
			t.Fatalf("after 4.9 s: %d readers, journal %v", w.readers, w.results())
		}
		w.wantDepth(50)
		w.sleep(100 * time.Millisecond)
		if w.readers != 0 {
			t.Fatal("the reader is still there after 5 s")
		}
		w.tick(w.intent("Hung", closed))
		w.runIntervals(3)
		w.wantDepth(0)
		want := []string{"stop_connection 5s started", "stop_connection 5s done", "redistribute started", "redistribute done"}
		if diff := cmp.Diff(want, w.results()); diff != "" {
			t.Error(diff)
		}
		if line := w.journal.all()[0]; !strings.Contains(line.Reason, "app (PID 7, user amy), no get for 5s, 2 uncommitted messages") {
			t.Errorf("the application and its unit of work are not named before its end: %q", line.Reason)
		}
		if n := len(w.engine.Kept()); n != 0 {
			t.Errorf("%d items are still kept", n)
		}
	})
}

// A sample may clear the situation before the attempt returns. The messages move only if the reader's connection
// was ended.
func TestStopConnection_ClearsDuringTheAttempt(t *testing.T) {
	lost := errors.New("no answer")
	for name, c := range map[string]struct {
		world          fakeConnections
		want           []string // after the attempt's first line
		readers, depth int
	}{
		"ended":             {fakeConnections{}, []string{"stop_connection 5s done", "redistribute started", "redistribute done"}, 0, 0},
		"ended, no answer":  {fakeConnections{fault: lost}, []string{"stop_connection 5s failed", "stop_connection 5s no_change", "redistribute started", "redistribute done"}, 0, 0},
		"spared":            {fakeConnections{endsNone: true}, []string{"stop_connection 5s no_change", "redistribute superseded"}, 1, 50},
		"spared, no answer": {fakeConnections{endsNone: true, fault: lost}, []string{"stop_connection 5s failed", "stop_connection 5s no_change", "redistribute superseded"}, 1, 50},
	} {
		t.Run(name, func(t *testing.T) {
			h := &c.world
			h.lag = 2 * time.Second
			withEngine(t, withReader(h), func(t *testing.T, w *world) {
				w.sleep(5 * time.Second)
				w.tick(w.intent("Hung", open, stopConnection(5*time.Second), moveAction))
				w.tick(w.intent("Hung", closed))
				if got := w.results(); len(got) != 1 {
					t.Fatalf("the attempt is not under way: %v", got)
				}
				w.runIntervals(10)
				if diff := cmp.Diff(c.want, w.results()[1:]); diff != "" {
					t.Error(diff)
				}
				w.wantDepth(c.depth)
				if kept := len(w.engine.Kept()); w.readers != c.readers || kept != 0 {
					t.Errorf("%d readers, %d items are still kept", w.readers, kept)
				}
			})
		})
	}
}

// A reader that waits in an MQGET is not hung, even if the rule's situation is open.
func TestStopConnection_ReaderThatWaits_Stays(t *testing.T) {
	h := &fakeConnections{}
	withEngine(t, func(w *world) {
		withReader(h)(w)
		h.list[0].Waiting = true
	}, func(t *testing.T, w *world) {
		w.sleep(time.Hour)
		w.tick(w.intent("Hung", open, stopConnection(5*time.Second)))
		w.runIntervals(2)
		if diff := cmp.Diff([]string{"stop_connection 5s no_change"}, w.results()); diff != "" || w.readers != 1 {
			t.Errorf("%d readers, journal %s", w.readers, diff)
		}
	})
}

// On IBM MQ the engine refuses stop_connection from every rule.
func TestStopConnection_Careful_Refused(t *testing.T) {
	h := &fakeConnections{}
	withEngine(t, func(w *world) {
		withReader(h)(w)
		w.opt.Careful = true
	}, func(t *testing.T, w *world) {
		w.sleep(time.Hour)
		w.tick(w.intent("Hung", open, stopConnection(5*time.Second)))
		if diff := cmp.Diff([]string{"stop_connection 5s failed"}, w.results()); diff != "" || h.calls != 0 {
			t.Errorf("asked %d times, journal %s", h.calls, diff)
		}
	})
}

// A person can end a connection by its ID, unless the queue is on hold.
func TestStopReaders(t *testing.T) {
	h := &fakeConnections{}
	withEngine(t, withReader(h), func(t *testing.T, w *world) {
		order := StopOrder{Queue: queueName, Idle: time.Minute}
		list, err := w.engine.StopReaders(t.Context(), "anna", "", queueName, order)
		if err != nil || len(list) != 1 || list[0].Stopped || len(w.results()) != 0 {
			t.Errorf("a reader that works: %v, %v, journal %v", list, err, w.results())
		}
		order = StopOrder{Queue: queueName, IDs: []string{"0a"}}
		w.hold(queueName)
		if _, err := w.engine.StopReaders(t.Context(), "anna", "", queueName, order); !errors.Is(err, ErrHeldQueue) {
			t.Errorf("held: %v", err)
		}
		w.release(queueName)
		list, err = w.engine.StopReaders(t.Context(), "anna", "it hangs", queueName, order)
		if err != nil || len(list) != 1 || !list[0].Stopped || w.readers != 0 {
			t.Errorf("by its identifier: %v, %v", list, err)
		}
		lines := w.journal.all()
		begin, end := lines[len(lines)-2], lines[len(lines)-1]
		if begin.By != "anna" || begin.Result != journal.Started || end.Result != journal.Done || end.ID != begin.ID || !strings.HasSuffix(begin.Reason, ": it hangs") {
			t.Errorf("journal %+v\n%+v", begin, end)
		}
	})
}

func TestReaderConn_String_ShowsAJobBelowASecond(t *testing.T) {
	t.Parallel()
	c := ReaderConn{IdleKnown: true, Job: 318500 * time.Microsecond}
	if text := c.String(); !strings.Contains(text, "no get for 318ms,") {
		t.Error(text)
	}
}
