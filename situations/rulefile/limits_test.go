package rulefile

import (
	"fmt"
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/rule"
)

// manySituations returns a rule file with n situations.
func manySituations(n int, format string) string {
	var b strings.Builder
	b.WriteString("version: 3\ndefaults: {sample: 5s, for: 1 sample}\nsituations:\n")
	for i := range n {
		fmt.Fprintf(&b, format, i)
	}
	return b.String()
}

func numbered(n int, format string) string {
	names := make([]string, n)
	for i := range names {
		names[i] = fmt.Sprintf(format, i)
	}
	return strings.Join(names, ", ")
}

// A file that would take too much time or memory is refused with the reason.
func TestLoad_OverBudget_Refused(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	const tooManyPairs = "too many situations watch the same queues"
	matches := func(n int, pattern string) string {
		return manySituations(n, "  - {name: S%d, watch: {queue: Q}, severity: minor, formula: 'DESCR matches `"+pattern+"`'}\n")
	}
	bomb := "lists:\n  a0: &a0 [x, x, x, x, x, x, x, x]\n"
	for i := range 20 {
		bomb += fmt.Sprintf("  a%d: &a%[1]d [%s]\n", i+1, strings.Repeat(fmt.Sprintf("*a%d, ", i), 8))
	}
	for name, test := range map[string]struct{ text, want string }{
		"formulas that are never true together": {
			manySituations(80, "  - {name: S%[1]d, watch: {queue: Q}, formula: CURDEPTH == %[1]d and IPPROCS == %[1]d and OPPROCS == %[1]d, actions: [rank: 1]}\n"+
				"  - {name: T%[1]d, watch: {queue: Q}, formula: CURDEPTH == 1%[1]d and IPPROCS == 1%[1]d and OPPROCS == 1%[1]d, actions: [rank: 2]}\n"),
			tooManyPairs,
		},
		"patterns behind until": {
			manySituations(1, "  - {name: S%d, watch: {queue: ["+numbered(300, "'*A%d*x?'")+"]}, formula: IPPROCS == 0, until: {situation: T}}\n") +
				"  - {name: T, watch: {queue: [" + numbered(300, "'*B%d*y?'") + "]}, formula: IPPROCS == 0}\n",
			tooManyPairs,
		},
		"repeats in one pattern":    {matches(1, strings.Repeat("(z{1000})", 440)), "regular expressions of this formula are too large"},
		"nested repeats":            {matches(1, strings.Repeat("((z{10}){10}){10}", 30)), "regular expressions of this formula are too large"},
		"large classes":             {matches(1, `^\pL{900}$`), "regular expressions of this formula are too large"},
		"wide ranges without case":  {matches(1, "(?i)"+strings.Repeat(`[\x{100}-\x{1e900}]`, 150)), "regular expressions of this formula are too large"},
		"repeats in many patterns":  {matches(60, strings.Repeat("z{1000}", 19)), "regular expressions of the formulas are too large together"},
		"ranges in many formulas":   {manySituations(30, "  - {name: S%d, watch: {queue: Q}, severity: minor, formula: CURDEPTH > last(1..49000)}\n"), "texts of the formulas are too large together"},
		"aliases of aliases":        {manySituations(0, "") + bomb, "with its YAML aliases expanded"},
		"an error in every line":    {manySituations(4000, "  - {name: S%d}\n"), "at least"},
		"a long loop of references": {manySituations(300, "  - {name: S%[1]d, watch: {queue: Q}, formula: 'SITUATION(\"S1\") or SITUATION(\"S%[1]d\")'}\n"), "leads back"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			rules, problems := loadWithBudget(1_000_000, yamlfile.File{Name: "rules.yaml", Data: []byte(test.text)})
			if rules != nil || !yamlfile.HasErrors(problems) {
				t.Fatal("it was loaded")
			}
			if said := string(yamlfile.FormatText(problems)); !strings.Contains(said, test.want) {
				t.Errorf("%q is missing in\n%.2000s", test.want, said)
			}
		})
	}
}

func TestLoad_FormulaCutByComment_HasHint(t *testing.T) {
	t.Parallel()
	text := manySituations(1, "  - name: S%d\n    watch: {queue: Q}\n    formula: any([1, 2], # == IPPROCS)\n")
	_, problems := loadWithBudget(1_000_000, yamlfile.File{Name: "rules.yaml", Data: []byte(text)})
	if said := string(yamlfile.FormatText(problems)); !strings.Contains(said, "single quotes") {
		t.Errorf("no hint in\n%s", said)
	}
}

// Lists, macros and several files count against the same totals.
func TestLoad_Totals_AbortTheFile(t *testing.T) {
	t.Parallel()
	const text = "version: 3\nlists: {q: [A, B]}\nmacros: {m: CURDEPTH > 1}\nsituations:\n  - {name: S, watch: {queue: $q}, formula: $m, severity: minor}\n  - {name: T}\n"
	for want, used := range map[string]loadTotals{
		"names together": {names: maxNames - 3},
		"MiB together":   {formulaBytes: maxFormulaBytes - len("CURDEPTH > 1")},
	} {
		d := yamlfile.Read(yamlfile.File{Name: "r.yaml", Data: []byte(text)}, ruleKind)
		newLoader(d, &rule.Set{}, &used).readFile(nil)
		if said := string(yamlfile.FormatText(d.Problems())); !strings.Contains(said, want) || strings.Contains(said, "situation T") {
			t.Errorf("want %q, and nothing about the rest of the file:\n%s", want, said)
		}
	}
}

// Large but realistic rule files stay within the limits.
func TestLoad_ManyIndependentSituations_Accepted(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	for name, text := range map[string]string{
		"a queue each":      manySituations(1000, "  - {name: S%[1]d, watch: {queue: Q%[1]d}, formula: IPPROCS == 0, actions: [put: DISABLED], on_clear: revert}\n"),
		"availability each": manySituations(500, "  - availability: {queue: Q%d, cluster: C, by: put}\n"),
		"long lists":        manySituations(60, "  - {name: S%[1]d, watch: {queue: ["+numbered(200, "N%d")+"]}, formula: CURDEPTH > %[1]d, severity: minor}\n"),
		"one list, one lever": manySituations(120, "  - {name: S%[1]d, watch: {queue: $q}, formula: CURDEPTH > %[1]d, actions: [put: DISABLED], on_clear: revert}\n") +
			"lists: {q: [" + numbered(1000, "N%d") + "]}\n",
		"one list, a rule for each queue manager": manySituations(100, "  - availability: {name: a%[1]d, queue: $q, by: priority, distribution: QM%[1]d}\n") +
			"lists: {q: [" + numbered(200, "N%d") + "]}\n",
		"regular expressions": manySituations(200, "  - {name: S%d, watch: {queue: Q}, severity: minor, formula: 'DESCR matches `(?i)^[a-z]{1,48}-(prod|test)$`'}\n"),
		"patterns":            manySituations(300, "  - {name: S%[1]d, watch: {queue: 'A%[1]d.*'}, formula: IPPROCS == 0, actions: [put: DISABLED], on_clear: revert}\n"),
	} {
		if rules, problems := Load(yamlfile.File{Name: "rules.yaml", Data: []byte(text)}); rules == nil {
			t.Errorf("%s:\n%.1000s", name, yamlfile.FormatText(problems))
		}
	}
}
