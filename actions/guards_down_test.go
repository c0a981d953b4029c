package actions

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// tickDown passes intents and a failed sample to the engine. The sample shows the status unless that is "".
func (w *world) tickDown(status string, intents ...rule.Intent) {
	obs := &sample.Observation{QMgr: "QM2", At: time.Now(), Err: errors.New("2059")}
	obs.Others = []sample.Row{sample.NewRow(sample.GroupProcess, "app", map[string]any{"COUNT": 0})}
	obs.Others = append(obs.Others, sample.Row{Queue: qmgrItem, Env: sample.QMgrAttributes{STATUS: status}})
	w.engine.Dispatch(context.Background(), intents)
	w.engine.Observe(obs)
	w.sleep(w.interval)
}

func TestWhileDown_ProgramsAndWebhooks(t *testing.T) {
	for name, tc := range map[string]struct {
		status, reason                                      string
		noKey, stoodBy, drained, held, observe, needsAnswer bool
		runs, posts                                         int
	}{
		"down":           {status: "DOWN", runs: 1, posts: 1},
		"ended":          {status: "ENDED", runs: 1, posts: 1},
		"no key":         {status: "DOWN", noKey: true, posts: 1, reason: "lacks while_down"},
		"standby":        {status: "STANDBY", posts: 1, reason: "another host"},
		"standby daemon": {status: "DOWN", stoodBy: true, posts: 1, reason: "was on standby"},
		"drained":        {status: "DOWN", drained: true, posts: 1, reason: "is drained"},
		"refused":        {posts: 1, reason: "may be running"},
		"hold":           {status: "DOWN", held: true, reason: "on hold by anna"},
		"observe":        {status: "DOWN", observe: true},
		"other rule":     {status: "DOWN", needsAnswer: true, reason: "waiting for a sample"},
	} {
		hooks := &fakeHooks{}
		setup := func(w *world) {
			w.opt = Options{
				Hooks: hooks, Observe: tc.observe, StoodBy: func() bool { return tc.stoodBy },
				Inactive: func() string { return "no lease" }, Confirm: func(context.Context) string { return "no lease" },
			}
		}
		t.Run(name, func(t *testing.T) {
			withEngine(t, setup, func(t *testing.T, w *world) {
				if tc.drained {
					must(t, DrainsOf(w.engine).Announce("anna"))
				}
				if tc.held {
					w.hold("*")
				}
				in := rule.Intent{
					ID: "1", Key: rule.Key{Situation: "S", QMgr: "QM2", Queue: "PROCESS(app)"}, Edge: open, RunsWhileDown: !tc.needsAnswer,
					Actions: []rule.Action{
						{Verb: sample.VerbExec, Args: []string{"/opt/fix"}, WhileDown: !tc.noKey},
						{Verb: sample.VerbWebhook, Value: "http://127.0.0.1/hook"},
					},
				}
				w.store.add(in)
				w.tickDown(tc.status, in)
				w.end()
				w.run()
				w.tickDown(tc.status)
				reason := w.engine.Snapshot().Items[in.Key].Reason
				if len(w.programs.runs) != tc.runs || len(hooks.bodies) != tc.posts || !strings.Contains(reason, tc.reason) {
					t.Errorf("reason %q, journal %q", reason, w.results())
				}
			})
		})
	}
}

func TestWhileDown_WaitingProgramRunsAfterwardsWithoutSecondEvent(t *testing.T) {
	withEngine(t, func(w *world) { w.item = qmgrItem }, func(t *testing.T, w *world) {
		in := w.customIntent(open, rule.Action{Verb: sample.VerbExec, Args: []string{"fix"}}, rule.Action{Verb: sample.VerbEvent, Value: "x"})
		in.RunsWhileDown = true
		w.tickDown("DOWN", in)
		w.runIntervals(2)
		const want = "exec fix blocked, event x done, exec fix started, exec fix done, event x no_change"
		if got := strings.Join(w.results(), ", "); got != want {
			t.Errorf("journal %q, want %q", got, want)
		}
	})
}
