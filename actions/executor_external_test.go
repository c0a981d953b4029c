package actions

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/situationd/situationd/internal/alerting/notify"
	"github.com/situationd/situationd/internal/e2e/testseed"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// fakeCommands records each command, waits for takes, and returns err.
type fakeCommands struct {
	commands []string
	err      error
	takes    time.Duration
}

func (f *fakeCommands) Command(ctx context.Context, text string) error {
	f.commands = append(f.commands, text)
	select {
	case <-time.After(f.takes):
	case <-ctx.Done():
		return ctx.Err()
	}
	return f.err
}

func TestMQSCAction(t *testing.T) {
	f := &fakeCommands{}
	withEngine(t, func(w *world) { w.opt.Commands = f }, func(t *testing.T, w *world) {
		cmd := rule.Action{Verb: sample.VerbMQSC, Value: "ALTER QLOCAL(${QUEUE}) DESCR('x')"}
		w.tick(w.intent("S", open, cmd))
		w.runIntervals(1)
		f.err = errors.New("AMQ8147E")
		w.tick(w.intent("T", open, cmd))
		w.runIntervals(4)
		f.err, f.takes = nil, time.Hour
		w.tick(w.intent("U", open, cmd))
		w.sleep(time.Minute)
		w.runIntervals(1)
		text := "mqsc ALTER QLOCAL('DCQ1') DESCR('x')"
		got := w.results()
		want := []string{text + " started", text + " done", text + " started", text + " failed", text + " started", text + " failed"}
		if diff := cmp.Diff(want, got[:len(want)]); diff != "" {
			t.Error(diff)
		}
		if f.commands[0] != "ALTER QLOCAL('DCQ1') DESCR('x')" {
			t.Errorf("command %q", f.commands[0])
		}
	})
}

func TestWebhook(t *testing.T) {
	t.Parallel()
	var got []string
	answer := http.StatusNoContent
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err != nil {
			t.Error(err)
		}
		got = append(got, r.Method+" "+r.URL.String()+" "+r.Header.Get("Idempotency-Key")+" "+string(body))
		if answer == http.StatusFound {
			w.Header().Set("Location", "/elsewhere")
		}
		w.WriteHeader(answer)
		_, _ = io.WriteString(w, "no\x00t today\n")
	}))
	t.Cleanup(server.Close)
	hooks := notify.NewWebhooks()
	must(t, hooks.Post(t.Context(), server.URL+"/a?q=DCQ1", "id.0", []byte(`{"queue":"DCQ1"}`)))
	answer = http.StatusFound
	if err := hooks.Post(t.Context(), server.URL, "id", nil); err == nil || !strings.Contains(err.Error(), "302") {
		t.Errorf("a redirection: %v", err)
	}
	answer = http.StatusInternalServerError
	if err := hooks.Post(t.Context(), server.URL, "id", nil); err == nil || !strings.Contains(err.Error(), "500 Internal Server Error: no") {
		t.Errorf("a failure: %v", err)
	}
	if len(got) != 3 || got[0] != `POST /a?q=DCQ1 id.0 {"queue":"DCQ1"}` {
		t.Errorf("got %q", got)
	}
	server.Close()
	if err := hooks.Post(t.Context(), server.URL, "id", nil); err == nil {
		t.Error("a post to a closed server succeeded")
	}
}

// fakeHooks records each post.
type fakeHooks struct{ bodies []string }

func (f *fakeHooks) Post(_ context.Context, address, id string, body []byte) error {
	f.bodies = append(f.bodies, address+" "+id+" "+string(body))
	return nil
}

func TestWebhookAction(t *testing.T) {
	f := &fakeHooks{}
	withEngine(t, func(w *world) { w.opt.Hooks = f; w.missing = []string{"OPPROCS"} }, func(t *testing.T, w *world) {
		w.depth = 7
		w.tick(w.intent("S", open, rule.Action{Verb: sample.VerbWebhook, Value: "http://h/${QUEUE}"}))
		if len(f.bodies) != 1 {
			t.Fatalf("posted %q", f.bodies)
		}
		for _, want := range []string{"http://h/DCQ1 S/1.0 ", `"edge":"open"`, `"CURDEPTH":7`, `"OPPROCS":null`, `"cluster":"C1"`, `"attempt":1`} {
			if !strings.Contains(f.bodies[0], want) {
				t.Errorf("%s lacks %s", f.bodies[0], want)
			}
		}
	})
}

func TestWebhookAction_CarriesTheSummary(t *testing.T) {
	t.Parallel()
	for alert, texts := range map[string][2]string{
		`alert: {summary: "${QUEUE} has ${IPPROCS} readers"}`: {"DCQ1 has 0 readers", "Cleared: DCQ1 has 1 readers"},
		`name: S`: {"S is open for DCQ1 on QM2: IPPROCS == 0, where IPPROCS is 0", "Cleared: S for DCQ1 on QM2"},
	} {
		synctest.Test(t, func(t *testing.T) {
			w := newEditWorld(t)
			w.startWith(ruleFile(t, alert+`, actions: [{webhook: "http://h/"}], on_clear: [{webhook: "http://h/"}]`))
			for _, text := range texts {
				w.sleep(3 * time.Second)
				if !strings.Contains(w.lastBody, `"text":"`+text+`"`) {
					t.Errorf("%s lacks the text %q", w.lastBody, text)
				}
				editEvents["reader"](w)
			}
		})
	}
}

func TestProgramsWaitForASlot(t *testing.T) {
	withEngine(t, func(w *world) { w.opt.Budget = 1000 }, func(t *testing.T, w *world) {
		w.programs.takes = time.Minute
		for range slotsPerAction {
			w.engine.executor.slots.acquire(t.Context(), "D.0")
		}
		w.tick(w.intent("D", open, script))
		if n := w.programs.count(); n != 0 {
			t.Fatal("a program ran without a free slot")
		}
		// A reversed edge ends the wait for a slot, so the raising does not wait for the programs of other queues.
		w.values[attrPut] = disabled
		w.tick(w.intent("D", closed), w.intent("E", open, put(enabled)))
		w.want(attrPut, enabled)
		for range slotsPerAction {
			w.engine.executor.slots.release("D.0")
		}
		w.runIntervals(2)
		if n := w.programs.count(); n != 0 {
			t.Error("a program ran after its edge reversed")
		}
	})
}

// A program that hangs for all queues of its rule does not delay the programs of other rules.
func TestProgramsOfOtherRulesDoNotWait(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		for range slotsPerAction {
			w.engine.executor.slots.acquire(t.Context(), "D.0")
		}
		w.tick(w.intent("E", open, script))
		if n := w.programs.count(); n != 1 {
			t.Errorf("%d programs ran", n)
		}
	})
}

// Moves with a low rate can take hours. They must not delay programs.
func TestProgramsDoNotWaitForMoves(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		for range maxMoves {
			w.engine.executor.moveSlots <- struct{}{}
		}
		w.tick(w.intent("D", open, script))
		if n := w.programs.count(); n != 1 {
			t.Errorf("%d programs ran", n)
		}
		w.depth = 5
		w.tick(w.intent("M", open, moveAction))
		w.runIntervals(2)
		if w.mover.runs != 0 {
			t.Error("a move ran without a free slot")
		}
		for range maxMoves {
			<-w.engine.executor.moveSlots
		}
		w.runIntervals(2)
		if w.mover.runs != 1 {
			t.Errorf("%d runs after the slots were freed", w.mover.runs)
		}
	})
}

// However many actions hang, none exceeds its limit of slots, and another action still gets a slot. After
// cancellation all slots are free again.
func TestSlots(t *testing.T) {
	t.Parallel()
	testseed.Check(t, func(rt *rapid.T) {
		hanging := rapid.IntRange(0, 12).Draw(rt, "actions that hang")
		each := rapid.IntRange(1, 2*slotsPerAction).Draw(rt, "items of each")
		synctest.Test(t, func(t *testing.T) {
			p := newSlots()
			ctx, giveUp := context.WithCancel(t.Context())
			var wait sync.WaitGroup
			var held [12]atomic.Int32
			for i := range hanging {
				for range each {
					wait.Go(func() {
						action := fmt.Sprint("H", i)
						if !p.acquire(ctx, action) {
							return
						}
						held[i].Add(1)
						<-ctx.Done()
						p.release(action)
					})
				}
			}
			synctest.Wait()
			for i := range hanging {
				if n := held[i].Load(); n < 1 || n > slotsPerAction {
					t.Errorf("one action has %d slots", n)
				}
			}
			soon, cancel := context.WithTimeout(ctx, time.Second)
			if !p.acquire(soon, "other") {
				t.Errorf("%d actions that hang for %d items each delay another action", hanging, each)
			}
			cancel()
			p.release("other")
			giveUp()
			wait.Wait()
			if p.total != 0 || len(p.inUse) != 0 || len(p.waiting) != 0 {
				t.Errorf("left over: %d, %v, %d waiting", p.total, p.inUse, len(p.waiting))
			}
		})
	})
}
