package situations

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestRecipe_RestartsThreeTimesThenPages(t *testing.T) {
	t.Parallel()
	const first = "  - name: BillingRestarts\n"
	_, recipe, _ := strings.Cut(readDoc(t, rulesGuide), first)
	recipe, _, _ = strings.Cut(recipe, "```")
	rules := readDoc(t, "packaging/etc/rules.yaml") + first + recipe

	// Two outages of half an hour, with a reader at one sample between them.
	const interval, samples = 10 * time.Second, 180
	test := "rule_files: [r.yaml]\ntests:\n  - name: outages\n    items: {QM1/BILLING.IN: {IPPROCS: 0x179 1 0x179 1}}\n    expect:\n"
	for i := range 2 * samples {
		age := time.Duration(i%samples) * interval
		action, alert := "", ""
		if slices.Contains([]float64{2, 7, 12}, age.Minutes()) {
			action = "exec"
		}
		switch hasReader := i%samples == samples-1; {
		case hasReader:
		case age >= 16*time.Minute:
			alert = "{severity: critical}"
		case age >= 2*time.Minute:
			alert = "{severity: warning}"
		}
		test += fmt.Sprintf("      - {at: %s, item: QM1/BILLING.IN, actions: [%s], alerts: [%s]}\n", time.Duration(i)*interval, action, alert)
	}
	report, problems := RunTests(File{Name: "t.yaml", Data: []byte(test)}, TestOptions{
		Read: func(string) ([]byte, error) { return []byte(rules), nil }, Actor: newPlainActor,
	})
	if len(problems) > 0 {
		t.Fatalf("%s", FormatText(problems))
	}
	for _, f := range report.Tests[0].Failures {
		t.Error(f.String())
	}
}
