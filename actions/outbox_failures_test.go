package actions

import (
	"slices"
	"testing"
	"time"

	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// customIntent creates and stores an intent of the rule S, a custom rule with the severity info.
func (w *world) customIntent(edge rule.Edge, actions ...rule.Action) rule.Intent {
	in := w.intent("S", edge, actions...)
	w.store.order = w.store.order[:len(w.store.order)-1]
	in.Origin, in.Severity = rule.CustomRule, "info"
	w.store.add(in)
	return in
}

// restartBoth restarts the queue manager and then the daemon.
func (w *world) restartBoth() {
	w.started = time.Now()
	w.runIntervals(3)
	w.end()
	w.run()
	w.runIntervals(3)
}

func (w *world) wantRunsAndAlerts(runs, alerts int) {
	w.t.Helper()
	got := ActionAlerts(w.engine.Failing())
	if len(w.programs.runs) != runs || len(got) != alerts {
		w.t.Fatalf("%d runs and the alerts %v, want %d and %d; journal: %q", len(w.programs.runs), got, runs, alerts, w.results())
	}
	if alerts > 0 && got[0].Labels["severity"] != "info" {
		w.t.Errorf("the alert lacks the rule's severity: %v", got[0])
	}
}

func failingPrograms(w *world) { w.programs.exit = slices.Repeat([]int{1}, 100) }

func TestAttempts_LimitHoldsAcrossRestarts(t *testing.T) {
	for name, tc := range map[string]struct {
		retry          time.Duration
		attempts, want int
	}{
		"default":  {want: 1},
		"attempts": {attempts: 5, want: 5},
		"retry":    {retry: 25 * time.Second, want: 3},
		"both":     {retry: 10 * time.Second, attempts: 2, want: 2},
	} {
		t.Run(name, func(t *testing.T) {
			withEngine(t, failingPrograms, func(_ *testing.T, w *world) {
				a := script
				a.Retry, a.Attempts = tc.retry, tc.attempts
				w.tick(w.customIntent(open, a))
				w.wantRunsAndAlerts(1, 1)
				for range 10 {
					w.restartBoth()
				}
				w.wantRunsAndAlerts(tc.want, 1)
				w.tick(w.customIntent(closed))
				w.restartBoth()
				w.wantRunsAndAlerts(tc.want, 0)
			})
		})
	}
}

func TestAttempts_ChannelStartsOnce(t *testing.T) {
	withEngine(t, func(w *world) { w.item, w.setErrs = channelItem, 1 }, func(_ *testing.T, w *world) {
		w.setByPerson(attrStatus, sample.Stopped)
		w.tick(w.customIntent(open, rule.Action{Verb: sample.VerbStartChannel}))
		w.restartBoth()
		w.runIntervals(70)
		w.want(attrStatus, sample.Stopped)
		w.wantRunsAndAlerts(0, 1)
	})
}

func TestAttempts_InterruptedProgramIsNotBegunAgain(t *testing.T) {
	for name, end := range map[string]func(*world){"end": (*world).end, "crash": (*world).crash} {
		t.Run(name, func(t *testing.T) {
			withEngine(t, func(w *world) { w.programs.takes = time.Minute }, func(_ *testing.T, w *world) {
				a := script
				a.Retry = time.Second
				w.tick(w.customIntent(open, a))
				end(w)
				w.run()
				w.restartBoth()
				w.wantRunsAndAlerts(1, 1)
			})
		})
	}
}

func TestAttempts_CrashAtEveryWrite(t *testing.T) {
	for n := 1; n <= 6; n++ {
		t.Run("", func(t *testing.T) {
			withEngine(t, failingPrograms, func(_ *testing.T, w *world) {
				w.crasher.crashAt(n)
				w.tick(w.customIntent(open, script))
				w.runWithRestarts(5)
				w.wantRunsAndAlerts(min(len(w.programs.runs), 1), 1)
			})
		})
	}
}

func TestAttempts_OnlyNotificationsAndRaisingsFollowAFailure(t *testing.T) {
	withEngine(t, failingPrograms, func(t *testing.T, w *world) {
		w.depth = 5
		w.tick(w.customIntent(open, script, script, put(disabled), moveAction, rank("5"), event))
		w.runIntervals(5)
		want := []string{
			"exec /opt/fix DCQ1 started", "exec /opt/fix DCQ1 failed", "exec /opt/fix DCQ1 no_change", "put DISABLED no_change",
			"redistribute no_change", "rank 5 started", "rank 5 done", "event nobody reads DCQ1 done",
		}
		if got := w.results(); !slices.Equal(got, want) {
			t.Errorf("journal %q, want %q", got, want)
		}
	})
}

func TestAttempts_FailureAfterTheClearEdgeAlertsForAnHour(t *testing.T) {
	for _, edge := range []rule.Edge{open, closed} {
		t.Run(string(edge), func(t *testing.T) {
			withEngine(t, failingPrograms, func(t *testing.T, w *world) {
				w.programs.takes = time.Second
				w.tick(w.customIntent(edge, script))
				if edge == open {
					w.tick(w.customIntent(closed))
				}
				w.restartBoth()
				w.wantRunsAndAlerts(1, 1)
				w.sleep(lateFailureAlert)
				w.tick()
				w.wantRunsAndAlerts(1, 0)
				if n := w.engine.Stats().Waiting; n != 0 {
					t.Errorf("%d intents remain", n)
				}
			})
		})
	}
}

func TestAttempts_OnlyActAgainRepeatsAProgram(t *testing.T) {
	withEngine(t, func(w *world) { w.programs.exit = []int{1} }, func(_ *testing.T, w *world) {
		w.tick(w.customIntent(open, script))
		reapplied := w.customIntent(rule.EdgeRepeat, script)
		reapplied.Reapplies = true
		w.tick(reapplied)
		w.wantRunsAndAlerts(1, 1)
		w.programs.takes = time.Second
		w.tick(w.customIntent(rule.EdgeRepeat, script))
		w.wantRunsAndAlerts(2, 1)
		w.runIntervals(2)
		w.wantRunsAndAlerts(2, 0)
	})
}

func TestAttempts_SecondLoweringDoesNotRepeatTheProgram(t *testing.T) {
	withEngine(t, nil, func(_ *testing.T, w *world) {
		w.tick(w.customIntent(open, put(disabled), script))
		w.others[0].Put = false
		w.runIntervals(20)
		w.want(attrPut, enabled)
		w.others[0].Put = true
		w.runIntervals(20)
		w.want(attrPut, disabled)
		w.wantRunsAndAlerts(1, 0)
	})
}
