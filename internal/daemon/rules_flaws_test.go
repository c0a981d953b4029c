package daemon

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/alerting/notify"
	"github.com/situationd/situationd/internal/ops/rulecheck"
	"github.com/situationd/situationd/internal/protection/setup"
)

func TestRules_AFlawIsRefusedOnlyInANewOrEditedRule(t *testing.T) {
	t.Parallel()
	const cure = "write 2000000"
	slow := func(name, keys string) string {
		return "  - {name: " + name + ", watch: {queue: Q}, formula: QTIME > 2, severity: minor" + keys + "}\n"
	}
	w := newFixture(t, hostedFile, idleRules+slow("Old", ""))
	d := w.start(Options{})
	alerts := func() bool {
		open, _ := d.checks.alerts.OpenAlerts(time.Now())
		return slices.ContainsFunc(open, func(a notify.Alert) bool {
			return a.Name() == "RuleCannotWork" && strings.Contains(a.Annotations["description"], cure)
		})
	}
	w.eventually("the lowering by the other rule", func() bool { return len(d.engine.Kept()) > 0 })
	w.eventually("the alert with the cure", alerts)
	if text, err := d.API().DryRun(t.Context(), nil); err == nil || !strings.Contains(text, "error: QTIME") || !strings.Contains(text, "stays as it is") {
		t.Errorf("the dry run returns %v, and prints %s", err, text)
	}
	if err := rulecheck.WriteStored(d.dir, []setup.Rule{{Queue: "A", By: "priority", MaxWait: "1m"}}); err != nil {
		t.Fatal(err)
	}
	if text := reloadWith(w, d, idleRules+"    description: urgent\n"+slow("Old", "")); strings.Contains(text, "error") || !warns(d, cure) {
		t.Errorf("the urgent edit prints %s, and status has %v", text, d.Status().Warnings)
	}
	for _, rules := range []string{slow("Old", ", for: 1m"), slow("Old", "") + slow("New", ""), slow("Old", "") + slow("New", ", observe: true")} {
		w.write("rules.yaml", idleRules+rules)
		if text, err := d.Reload(t.Context(), "anna"); !errors.Is(err, ErrBadFiles) || strings.Count(text, "error: ") != 1 {
			t.Errorf("the reload of\n%s returns %v, and prints %s", rules, err, text)
		}
	}
	revision := d.runner.Revision()
	if err := d.stop(); err != nil {
		t.Fatal(err)
	}
	if d = w.start(Options{}); d.runner.Revision() != revision || d.Status().Rules.Error == "" {
		t.Errorf("a start has the rules %+v, want the last good ones", d.Status().Rules)
	}
	reloadWith(w, d, idleRules+slow("Old", ", observe: true"))
	reloadWith(w, d, idleRules+slow("Old", ", enabled: false"))
	w.eventually("the end of the alert", func() bool { return !alerts() })
}
