package situations

import (
	"testing"
	"time"

	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/rulefile"
	"github.com/situationd/situationd/situations/sample"
)

func TestWarmUp_OnlyEarlierSamplesAreLacking(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		formula string
		samples int
		warmsUp bool
		isBlind bool
	}{
		{`CHANGE(CURDEPTH, "5m") > 100`, 5, true, false},
		{`AVG(CURDEPTH, "5m") > 100`, 5, true, false},
		{`CHANGE(CURDEPTH) > 100`, 1, true, false},
		{`CHANGE(CURDEPTH) > 100`, 2, false, false},
		{`SITUATION("Grows")`, 5, true, false},
		{`CHANGE(CURDEPTH, "5m") > 100`, 40, false, false},
		{`CHANGE(CURDEPTH, "5m") > 100 or MSGAGE > 5`, 5, false, false},
		{`CHANGE(MSGAGE, "5m") > 100`, 5, false, true},
		{`SITUATION("Grows") or SITUATION("Old")`, 5, false, true},
	} {
		rules, problems := rulefile.Load(yamlfile.File{Name: "r.yaml", Data: []byte(`version: 3
situations:
  - {name: Grows, watch: {queue: Q}, severity: minor, formula: 'CHANGE(CURDEPTH, "5m") > 100'}
  - {name: Old, watch: {queue: Q}, severity: minor, formula: MSGAGE > 5}
  - {name: R, watch: {queue: Q}, severity: minor, formula: '` + c.formula + "'}\n")})
		if rules == nil {
			t.Fatal(yamlfile.FormatText(problems))
		}
		start := time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)
		ev := newEvaluator("QM1", rules, start)
		row := sample.Row{Queue: "Q", Env: sample.Attributes{QUEUE: "Q"}, Missing: []string{"MSGAGE"}}
		for i := range c.samples {
			at := start.Add(time.Duration(i) * 10 * time.Second)
			for _, s := range ev.live {
				s.due = true
			}
			ev.apply(new(ev.tick(&sample.Observation{QMgr: "QM1", At: at, Complete: true, Rows: []sample.Row{row}}, at)))
		}
		got := ev.statusWithoutValues(ev.findItem(rule.Key{Situation: "R", QMgr: "QM1", Queue: "Q"}))
		if got.WarmsUp != c.warmsUp || got.Blind != c.isBlind {
			t.Errorf("%s after %d samples: warms up %t, blind %t", c.formula, c.samples, got.WarmsUp, got.Blind)
		}
	}
}
