package situations

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/sample"
)

// depthVerdicts evaluates a formula over a series of CURDEPTH values, and returns T, F or U (unknown) for each.
// In the series, "_" is a failed sample, and a trailing "!" marks an extra sample between the scheduled ones.
func depthVerdicts(t *testing.T, source string, interval time.Duration, series string) string {
	t.Helper()
	ev := newEvaluator("QM1", mustLoad(t, fmt.Sprintf(
		"version: 3\ndefaults: {sample: %s, for: 1 sample}\nsituations:\n  - {name: S, watch: {queue: Q}, formula: '%s', severity: minor}\n", interval, source)), time.Unix(0, 0))
	at := time.Unix(1000, 0)
	var out []string
	for value := range strings.FieldsSeq(series) {
		extra := strings.TrimSuffix(value, "!") // a sample that was not due
		ev.live[0].due, ev.live[0].extra = extra == value, extra != value
		obs := &sample.Observation{QMgr: "QM1", At: at, Complete: true, Repository: true}
		env := sample.Attributes{QUEUE: "Q"}
		if _, err := fmt.Sscan(extra, &env.CURDEPTH); err == nil {
			env.GETS = env.CURDEPTH
			obs.Rows = []sample.Row{{Queue: "Q", Base: "Q", Env: env}}
		} else {
			obs.Err = fmt.Errorf("no answer")
		}
		tick := ev.tick(obs, at)
		ev.apply(&tick)
		verdict := formula.Unknown
		if len(ev.slots) > 0 {
			verdict = ev.slots[0].items[0].verdict
		}
		out = append(out, strings.ToUpper(verdict.String()[:1]))
		if extra == value {
			at = at.Add(interval)
		}
	}
	return strings.Join(out, " ")
}

func TestHistoryFunctions(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ formula, series, want string }{
		{"CHANGE(CURDEPTH) > 10", "5 16 26 37 30 500", "U T F T F T"},
		{"CHANGE(CURDEPTH) < 0", "5 5 4", "U F T"},
		{"CURDEPTH > 100 and CHANGE(CURDEPTH) > 0", "50 60 150 150", "F F T F"},
		// An extra sample is compared with the last scheduled one, and does not replace it.
		{"CHANGE(CURDEPTH) > 10", "5 9! 17! 17 17! 28!", "U F T T F T"},
		// The comparison spans a short gap of failed samples. After a long gap the history starts again.
		{"CHANGE(CURDEPTH) > 10", "5 _ 16 _ _ 30 _ _ _ 50 70", "U U T U U T U U U U T"},
		// A comparison with 0 is no rate, so it spans any gap.
		{"CHANGE(CURDEPTH) > 0", "5 _ _ _ _ 6 _ _ _ _ 6", "U U U U U T U U U U F"},
		{"0.0 != (CHANGE(CURDEPTH) ?? 0)", "5 _ _ _ _ 4", "F U U U U T"},
		{"CHANGE(CURDEPTH) > 0 and CHANGE(CURDEPTH) > 1", "5 _ _ _ _ 9", "U U U U U U"},
		{"CHANGE(CURDEPTH) - 1 > 0", "5 _ _ _ _ 9", "U U U U U U"},
		{"PCTCHANGE(CURDEPTH) > 0", "5 _ _ _ _ 9", "U U U U U U"},
		{"CHANGE(GETS) != 0", "5 _ _ _ _ 9 _ _ _ _ 3", "U U U U U T U U U U U"},
		{"PCTCHANGE(CURDEPTH) >= 50", "10 15 22 0 0 5 8", "U T F F F T T"},
		{"(PCTCHANGE(CURDEPTH) ?? 0) >= 50", "0 5 8", "F F T"},
		{`CHANGE(CURDEPTH, "3m") > 0`, "0 0 5 5 5 5 9 9", "U U U T T F T T"},
		{`CHANGE(CURDEPTH, "2m") == 7`, "1 2 8 9! 9 15", "U U T T T T"},
		{`PCTCHANGE(CURDEPTH, "2m") >= 50`, "10 12 15 17 0 0 1", "U U T F F F T"},
		// A counter that has fallen starts its history again.
		{"CHANGE(GETS) > 5", "10 20 3 13", "U T U T"},
		{`CHANGE(GETS, "2m") > 5`, "10 20 30 3 40 50", "U U T U U T"},
		{`MAX(CURDEPTH, "3m") > 9`, "1 10 1 1 1 1", "U U T T F F"},
		{`MIN(CURDEPTH, "3m") > 9`, "10 11 12 13 1 10 10 10", "U U T T F F F T"},
		{`AVG(CURDEPTH, "2m") > 10`, "10 11 9 12 12!", "U T F T T"},
		// A counter that falls has been reset.
		{"GETRATE >= 1", "600 660 661 10 130 _ 250", "U T F U T U T"},
		{`AVG(CURDEPTH, "1m") > 10 or CURDEPTH == 7`, "11 7", "T T"},
	} {
		if got := depthVerdicts(t, c.formula, time.Minute, c.series); got != c.want {
			t.Errorf("%s\n over %s\n  got %s\n want %s", c.formula, c.series, got, c.want)
		}
	}
}

// Explain and status show the values that the last sample was evaluated with.
func TestHistoryFunctions_Explained(t *testing.T) {
	t.Parallel()
	ev := newEvaluator("QM1", mustLoad(t, "version: 3\ndefaults: {sample: 1m, for: 1 sample}\nsituations:\n  - {name: S, watch: {queue: Q}, formula: 'CURDEPTH > 5 and CHANGE(CURDEPTH) > 2', severity: minor}\n"), time.Unix(0, 0))
	at := time.Unix(1000, 0)
	for _, depth := range []int{4, 9} {
		ev.live[0].due = true
		out := ev.tick(&sample.Observation{QMgr: "QM1", At: at, Complete: true, Rows: []sample.Row{{Queue: "Q", Env: sample.Attributes{QUEUE: "Q", CURDEPTH: depth}}}}, at)
		ev.apply(&out)
		at = at.Add(time.Minute)
	}
	x := ev.explain(ev.slots[0].items[0], at)
	if x.Result != formula.True || len(x.Parts) != 2 || x.Parts[1].String() != "CHANGE(CURDEPTH) > 2 (5 > 2) -> true" {
		t.Errorf("%v %v", x.Result, x.Parts)
	}
	if got := fmt.Sprint(x.Values); got != "map[CHANGE(CURDEPTH):5 CURDEPTH:9]" {
		t.Errorf("values %s", got)
	}
}

// History functions allocate nothing once their window is full.
func TestTick_HistoryFunctions_AllocateNothing(t *testing.T) {
	ev := newEvaluator("QM1", mustLoad(t, ruleText([]string{"CHANGE(CURDEPTH) > 10", `MAX(CURDEPTH, "1h") > 1000 or PCTCHANGE(CURDEPTH) > 90`})), time.Unix(0, 0))
	at := time.Unix(1000, 0)
	obs := &sample.Observation{QMgr: "QM1", Complete: true, Repository: true, Rows: benchRows(200)}
	tick := func() {
		at = at.Add(5 * time.Minute)
		for _, s := range ev.live {
			s.due = true
		}
		obs.At = at
		out := ev.tick(obs, at)
		ev.apply(&out)
	}
	for range 20 {
		tick()
	}
	if n := testing.AllocsPerRun(20, tick); n > 5 {
		t.Errorf("a tick of 400 evaluations allocates %v times", n)
	}
}
