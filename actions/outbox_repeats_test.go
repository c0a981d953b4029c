package actions

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rule"
)

// restartPeriod is the act_again of the intents from restartIntent.
const restartPeriod = 5 * time.Minute

func (*fakeItems) Outlasts(_ rule.Key, ranAt, now time.Time) bool {
	return now.Sub(ranAt) >= restartPeriod
}

// restartIntent creates and stores an intent whose first action may run three times in one opening.
func (w *world) restartIntent(edge rule.Edge, retry time.Duration, later ...rule.Action) rule.Intent {
	a := script
	a.Attempts, a.Retry = 3, retry
	in := w.customIntent(edge, slices.Concat([]rule.Action{a}, later)...)
	w.store.order = w.store.order[:len(w.store.order)-1]
	in.CountsRuns = true
	w.store.add(in)
	return in
}

func (w *world) repeatRestart(times int, retry time.Duration, later ...rule.Action) {
	for range times {
		w.sleep(restartPeriod)
		w.tick(w.restartIntent(rule.EdgeRepeat, retry, later...))
		w.runIntervals(3)
	}
}

func (w *world) wantRunsAndPage(runs int, pages bool) {
	w.t.Helper()
	alerts := ActionAlerts(w.engine.Failing())
	if got := w.programs.count(); got != runs || pages != (len(alerts) == 1 && alerts[0].Critical()) {
		w.t.Fatalf("%d runs and the alerts %v, want %d and page: %t; journal: %q", got, alerts, runs, pages, w.results())
	}
}

func TestAttempts_CountAllRunsOfAnOpening(t *testing.T) {
	for name, exits := range map[string][]int{"succeeds": nil, "fails once": {1}, "fails last": {0, 0, 1}, "fails always": slices.Repeat([]int{1}, 9)} {
		t.Run(name, func(t *testing.T) {
			withEngine(t, func(w *world) { w.programs.exit = exits }, func(_ *testing.T, w *world) {
				w.tick(w.restartIntent(open, time.Second))
				w.wantRunsAndPage(1, false)
				for range 5 {
					w.restartBoth()
					w.repeatRestart(1, time.Second)
				}
				w.wantRunsAndPage(3, true)
				w.restartBoth()
				w.wantRunsAndPage(3, true)
				w.tick(w.customIntent(closed))
				w.wantRunsAndPage(3, false)
				w.tick(w.restartIntent(open, time.Second))
				w.wantRunsAndPage(4, false)
			})
		})
	}
}

func TestAttempts_HeldRepeatsAreNoRuns(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		w.tick(w.restartIntent(open, 0))
		must(t, w.engine.Hold("anna", queueName, "", time.Now().Add(4*restartPeriod+restartPeriod/2)))
		w.repeatRestart(4, 0)
		w.wantRunsAndPage(1, false)
		w.repeatRestart(4, 0)
		w.wantRunsAndPage(3, true)
	})
}

func TestAttempts_CrashAddsNoRun(t *testing.T) {
	for n := 1; n <= 16; n++ {
		t.Run("", func(t *testing.T) {
			withEngine(t, nil, func(_ *testing.T, w *world) {
				w.crasher.crashAt(n)
				w.tick(w.restartIntent(open, 0))
				for range 5 {
					w.runWithRestarts(5)
					w.repeatRestart(1, 0)
				}
				w.wantRunsAndPage(min(w.programs.count(), 3), true)
			})
		})
	}
}

// simulate runs rule tests, and reports their failures.
func simulate(t *testing.T, situation, tests string) {
	t.Helper()
	report, problems := situations.RunTests(yamlfile.File{Name: "t.yaml", Data: []byte("rule_files: [r.yaml]\ntests:\n" + tests)}, situations.TestOptions{
		Read: func(string) ([]byte, error) {
			return []byte("version: 3\ntimezone: UTC\nsituations:\n" + situation), nil
		},
		Actor: func(qmgr string, grace time.Duration) situations.Actor {
			s, err := NewSimulator(qmgr, grace, nil)
			must(t, err)
			return s
		},
	})
	if report == nil || len(report.Tests) == 0 {
		t.Fatalf("%s", yamlfile.FormatText(problems))
	}
	for _, f := range report.Tests[0].Failures {
		t.Error(f.String())
	}
}

func TestAttempts_RecipeRestartsThreeTimesThenPages(t *testing.T) {
	t.Parallel()
	manual, err := os.ReadFile("../docs/rules.md")
	must(t, err)
	const first = "  - name: BillingRestarts\n"
	_, recipe, _ := strings.Cut(string(manual), first)
	recipe, _, _ = strings.Cut(recipe, "```")
	// Two outages of half an hour, with a reader at one sample between them.
	const interval, samples = 10 * time.Second, 180
	test := "  - name: outages\n    items: {QM1/BILLING.IN: {IPPROCS: 0x179 1 0x179 1}}\n    expect:\n"
	for i := range 2 * samples {
		age := time.Duration(i%samples) * interval
		action, alerts := "", ""
		if slices.Contains([]float64{2, 7, 12}, age.Minutes()) {
			action = "exec /usr/bin/systemctl"
		}
		switch hasReader := i%samples == samples-1; {
		case hasReader:
		case age >= 17*time.Minute:
			alerts = "{severity: warning}, {alertname: ActionFailed, severity: critical, situation: BillingRestarts}"
		case age >= 2*time.Minute:
			alerts = "{severity: warning}"
		}
		test += fmt.Sprintf("      - {at: %s, item: QM1/BILLING.IN, actions: [%s], alerts: [%s]}\n", time.Duration(i)*interval, action, alerts)
	}
	simulate(t, first+recipe, test)
}

func TestAttempts_BesideOtherKeys(t *testing.T) {
	t.Parallel()
	const (
		program = "{exec: [/bin/x], attempts: 2}"
		usual   = "sample: 1m, actions: [" + program + "]"
		runs    = "actions: [exec /bin/x], alerts: []"
		quiet   = "actions: [], would: [], alerts: []"
		pages   = "actions: [], alerts: [{severity: critical}]"
	)
	for name, c := range map[string]struct {
		keys, readers string
		want          map[int]string // by minute
	}{
		"no alert key":    {usual, "0x12", map[int]string{0: runs, 2: runs, 3: quiet, 4: pages, 11: pages}},
		"no answer":       {usual, "0x3 _x3 0 _x5", map[int]string{5: quiet, 6: pages, 11: pages}},
		"recovers":        {usual + ", clear_for: 5m", "0x3 1x9", map[int]string{4: quiet, 6: quiet}},
		"observes":        {usual + ", observe: true", "0x12", map[int]string{0: "would: [exec /bin/x]", 2: "would: [exec /bin/x]", 4: quiet, 11: quiet}},
		"paused":          {usual + ", maintenance: [{cron: '1 0 * * *', for: 6m, suppress: act}]", "0x12", map[int]string{6: quiet, 7: runs, 8: quiet, 9: pages}},
		"muted":           {usual + ", severity: minor, maintenance: [{cron: '0 0 * * *', for: 7m, suppress: notify}]", "0x12", map[int]string{2: runs, 6: quiet, 7: "alerts: [{severity: minor}, {severity: critical}]"}},
		"cron":            {"sample: '*/2 * * * *', actions: [" + program + "]", "0x12", map[int]string{6: runs, 10: runs}},
		"without the key": {"sample: 1m, actions: [{exec: [/bin/x]}]", "0x12", map[int]string{10: runs}},
		"later actions": {
			"sample: 1m, actions: [" + program + ", {mqsc: CLEAR QLOCAL(Q)}, {event: x, attempts: 1}]", "0x12",
			map[int]string{2: "actions: [exec /bin/x, mqsc CLEAR QLOCAL(Q), event x]", 4: "actions: [event x]", 10: "actions: [event x]"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			test := "  - name: t\n    sample: 1m\n    items: {QM1/Q: {IPPROCS: " + c.readers + "}}\n    expect:\n"
			for minute, want := range c.want {
				test += fmt.Sprintf("      - {at: %dm, item: QM1/Q, %s}\n", minute, want)
			}
			simulate(t, "  - {name: R, watch: {queue: Q}, formula: IPPROCS == 0, for: 1 sample, act_again: {after: 2m}, "+c.keys+"}", test)
		})
	}
}
