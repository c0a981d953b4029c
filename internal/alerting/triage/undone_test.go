package triage

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/internal/alerting/notify"
	"github.com/situationd/situationd/redistribute"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// The formula has disabled PUT, and the sample shows it enabled.
func TestFormula_WhoseLoweringWasUndone_Pages(t *testing.T) {
	t.Parallel()
	const toggle = "formula: IPPROCS == 0, actions: [{put: DISABLED}, {redistribute: true}], on_clear: revert"
	for name, c := range map[string]struct {
		change func(*fixture)
		want   bool
	}{
		"after a minute":      {func(*fixture) {}, true},
		"earlier":             {func(s *fixture) { s.item.UnreadSince = s.At.Add(-59 * time.Second) }, false},
		"after a revert":      {func(s *fixture) { s.item.Overruled = true }, false},
		"it lowers again":     {func(s *fixture) { s.item.Reapplies = true }, false},
		"it has not yet run":  {func(s *fixture) { s.Actions.Finished = nil }, false},
		"runs take them away": {func(s *fixture) { s.Actions.Jobs[0].EmptiedAt = s.At.Add(-time.Second) }, false},
	} {
		s := newCustom(t, toggle)
		s.item.Opened = s.At.Add(-time.Hour)
		s.item.UnreadSince = s.At.Add(-61 * time.Second)
		s.Sample.Rows[0].Env = sample.Attributes{QUEUE: "PAY", CURDEPTH: 5, PUT: "ENABLED"}
		s.Sample.Rows[0].Missing = []string{"MSGAGE"}
		s.Actions.Finished = map[rule.Key][]actions.Finished{s.item.Key: {{Action: "put DISABLED"}}}
		afterRun(redistribute.Left, journal.Left{})(s)
		c.change(s)
		alerts := s.alerts()
		i := slices.IndexFunc(alerts, func(a notify.Alert) bool { return a.Name() == notify.AlertLate })
		if i >= 0 != c.want {
			t.Errorf("%s: the alerts are %v", name, alerts)
		}
		if i >= 0 && !strings.Contains(alerts[i].Annotations["next_step"], "act_again") {
			t.Errorf("%s: the page is %v", name, alerts[i])
		}
	}
}
