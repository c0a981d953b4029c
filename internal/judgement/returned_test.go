package judgement

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/actions/notify"
	"github.com/situationd/situationd/situations"
)

func TestFormula_ThatLeavesASuspect_Pages(t *testing.T) {
	t.Parallel()
	const toggle = "formula: IPPROCS == 0, actions: [{put: DISABLED}, {redistribute: true}], on_clear: revert, alert: {summary: x}"
	const noReader = "}\n  - {name: NoReader, watch: {queue: PAY}, formula: IPPROCS == 0, for: 1m, severity: "
	suspect := journal.Left{BackedOut: 1}
	for name, c := range map[string]struct {
		keys string
		left journal.Left
		open time.Duration
		want bool
	}{
		"after a minute":          {toggle, suspect, 61 * time.Second, true},
		"at BOTHRESH":             {toggle, journal.Left{Poison: 1}, 61 * time.Second, true},
		"earlier":                 {toggle, suspect, 59 * time.Second, false},
		"it is about to move":     {toggle, journal.Left{Deferred: 1}, 61 * time.Second, false},
		"another rule pages":      {toggle + noReader + "critical", suspect, 61 * time.Second, false},
		"another rule only warns": {toggle + noReader + "warning", suspect, 61 * time.Second, true},
	} {
		s := newCustom(t, c.keys)
		s.item.Opened = s.At.Add(-c.open)
		afterRun(actions.MoveLeft, c.left)(s)
		if len(s.Rules.Situations) > 1 {
			s.Runner.Items = append(s.Runner.Items, situations.ItemStatus{
				Key: situations.Key{Situation: "NoReader", QMgr: "QM2", Queue: "PAY"}, Phase: situations.Open, Verdict: situations.True,
			})
		}
		alerts := s.alerts()
		i := slices.IndexFunc(alerts, func(a notify.Alert) bool { return a.Name() == notify.AlertLate })
		if i >= 0 != c.want {
			t.Errorf("%s: the alerts are %v", name, alerts)
		}
		if i >= 0 && (alerts[i].Labels["severity"] != "critical" || strings.Contains(alerts[i].Annotations["summary"], "max_wait")) {
			t.Errorf("%s: the page is %v", name, alerts[i])
		}
	}
}
