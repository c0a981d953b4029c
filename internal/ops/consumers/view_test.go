package consumers

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"testing"

	"pgregory.net/rapid"

	"github.com/situationd/situationd/internal/e2e/testseed"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// fakeCluster is a cluster in which every queue manager has the queue, and knows only its own handles.
type fakeCluster struct {
	handles map[string][]string // applications with the queue open for input
	down    map[string]bool
}

var errDown = errors.New("no answer")

func record(fields ...string) mqsc.Response {
	r := mqsc.Response{}
	for i := 0; i+1 < len(fields); i += 2 {
		r.Fields = append(r.Fields, mqsc.Field{Key: fields[i], Values: []string{fields[i+1]}})
	}
	return r
}

func (w *fakeCluster) ask(_ context.Context, qmgr string, cmds ...*mqsc.Command) ([]mqsc.Result, error) {
	if w.down[qmgr] {
		return nil, errDown
	}
	var out []mqsc.Result
	for _, cmd := range cmds {
		var r mqsc.Result
		kind, _ := cmd.Param("TYPE")
		switch {
		case cmd.Noun == "QCLUSTER":
			for name := range w.handles {
				r.Responses = append(r.Responses, record("QUEUE", "Q", "CLUSQMGR", name, "CLUSTER", "C1", "PUT", "ENABLED"))
			}
		case cmd.Noun == "QSTATUS" && len(kind.Values) == 1 && kind.Values[0] == "HANDLE":
			r.Responses = append(r.Responses, record("QUEUE", "Q", "APPLTAG", "putter", "INPUT", "NO"))
			for _, name := range w.handles[qmgr] {
				r.Responses = append(r.Responses, record("QUEUE", "Q", "APPLTAG", name, "INPUT", "SHARED"))
			}
		case cmd.Noun == "QSTATUS":
			r.Responses = append(r.Responses, record("QUEUE", "Q", "IPPROCS", "999"))
		default:
			r.Responses = append(r.Responses, record("QUEUE", "Q", "TYPE", "QLOCAL", "PUT", "ENABLED", "CURDEPTH", "1", "MAXDEPTH", "5"))
		}
		out = append(out, r)
	}
	return out, nil
}

// After any sequence of opens, closes and crashes, the reported readers are the open handles.
func TestProperty_ReadersAreOpenHandles(t *testing.T) {
	t.Parallel()
	testseed.Check(t, func(t *rapid.T) {
		w := &fakeCluster{handles: map[string][]string{"QM1": nil, "QM2": nil, "QM3": nil}, down: map[string]bool{}}
		for range rapid.IntRange(1, 30).Draw(t, "steps") {
			name := rapid.SampledFrom([]string{"QM1", "QM2", "QM3"}).Draw(t, "qmgr")
			switch list := w.handles[name]; rapid.SampledFrom([]string{"open", "close", "crash", "down", "up"}).Draw(t, "what") {
			case "open":
				w.handles[name] = append(list, "app"+strconv.Itoa(rapid.IntRange(1, 3).Draw(t, "app")))
			case "close":
				if len(list) > 0 {
					at := rapid.IntRange(0, len(list)-1).Draw(t, "which")
					w.handles[name] = append(append([]string(nil), list[:at]...), list[at+1:]...)
				}
			case "crash": // all its readers die
				w.handles[name] = nil
			case "down": // QM1 stays up, because Look asks it first
				w.down[name] = name != "QM1"
			case "up":
				w.down[name] = false
			}
		}
		view, err := Look(context.Background(), w.ask, "QM1", "Q")
		if err != nil || len(view.Instances) != 3 {
			t.Fatalf("%+v, %v", view, err)
		}
		silent := 0
		for _, in := range view.Instances {
			if w.down[in.QMgr] {
				if silent++; in.Readers != nil || in.Error == "" {
					t.Fatalf("%+v: want an error and no readers, since the queue manager is down", in)
				}
				continue
			}
			sum := 0
			for _, a := range in.Applications {
				sum += a.Handles
			}
			if want := len(w.handles[in.QMgr]); in.Readers == nil || *in.Readers != want || sum != want {
				t.Fatalf("%+v: want %d handles", in, want)
			}
		}
		if known := view.Free != nil; known != (silent == 0) || known && *view.Free != 12 {
			t.Fatalf("Free is %v with %d queue managers down", view.Free, silent)
		}
	})
}

func TestLook_UnknownQueueOrNoAnswer_ReturnsTheError(t *testing.T) {
	t.Parallel()
	nothing := func(_ context.Context, _ string, cmds ...*mqsc.Command) ([]mqsc.Result, error) {
		return make([]mqsc.Result, len(cmds)), nil
	}
	if _, err := Look(t.Context(), nothing, "QM1", "Q"); !errors.Is(err, ErrUnknown) {
		t.Error(err)
	}
	w := &fakeCluster{handles: map[string][]string{"QM1": nil}, down: map[string]bool{"QM1": true}}
	if _, err := Look(t.Context(), w.ask, "QM1", "Q"); !errors.Is(err, errDown) {
		t.Error(fmt.Errorf("got %w, want errDown", err))
	}
}

func TestLook_HandlesRefused_ReadersAreUnknown(t *testing.T) {
	t.Parallel()
	w := &fakeCluster{handles: map[string][]string{"QM1": {"billing"}}}
	view, err := Look(t.Context(), func(ctx context.Context, qmgr string, cmds ...*mqsc.Command) ([]mqsc.Result, error) {
		results, err := w.ask(ctx, qmgr, cmds...)
		if last := len(cmds) - 1; cmds[last].Noun == "QSTATUS" {
			results[last] = mqsc.Result{Failed: true, Responses: []mqsc.Response{mqsc.Reply("AMQ8135E")}}
		}
		return results, err
	}, "QM1", "Q")
	if err != nil || view.Instances[0].Readers != nil || view.Instances[0].Error == "" {
		t.Errorf("%+v, %v", view, err)
	}
}
