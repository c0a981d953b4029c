package rulefile

import (
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

const macroRules = `version: 3
lists:
  critical: [DCQ1, "ORDERS.*"]
  closed: [DISABLED]
  depths: [5, 6]
macros:
  idle: IPPROCS == 0 and CURDEPTH > 0
  shut: $idle or PUT in $closed
situations:
  - name: Both
    watch: {queue: [$critical, "!ORDERS.TEST"], cluster: C1}
    formula: not $shut and QUEUE not in $critical or CURDEPTH in $depths
    severity: minor
  - name: Others
    watch: {queue: ["*", !$critical ]}
    formula: $idle
    severity: minor
`

func TestMacros(t *testing.T) {
	t.Parallel()
	text := strings.Replace(macroRules, "!$critical ", `"!$critical"`, 1)
	rs := mustLoad(t, text)
	want := `not ((IPPROCS == 0 and CURDEPTH > 0) or PUT in ["DISABLED"]) and QUEUE not in ["DCQ1", "ORDERS.*"] or CURDEPTH in [5, 6]`
	if got := rs.Situations[0].Formula.String(); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
	for queue, watched := range map[string][2]bool{"DCQ1": {true, false}, "ORDERS.IN": {true, false}, "ORDERS.TEST": {false, false}, "X": {false, true}} {
		row := sample.Row{Queue: queue, Clusters: []string{"C1"}}
		if got := [2]bool{rs.Situations[0].Watch.Match(&row), rs.Situations[1].Watch.Match(&row)}; got != watched {
			t.Errorf("%s: %v, want %v", queue, got, watched)
		}
	}
	if again, problems := Load(yamlfile.File{Name: "p.yaml", Data: rule.Print(rs)}); again == nil || again.Situations[0].Formula.String() != want {
		t.Errorf("printed rules do not load the same:\n%s\n%s", rule.Print(rs), yamlfile.FormatText(problems))
	}
}

func TestMacros_Mistakes(t *testing.T) {
	t.Parallel()
	text := strings.Replace(macroRules, "!$critical ", `"!$critical"`, 1)
	for _, c := range []struct{ old, replacement, want string }{
		{"formula: $idle", "formula: $idel", "16:14: error: no list or macro above is called idel; did you mean $idle?"},
		{"not $shut", "not $later", "12:18: error: no list or macro above is called later"},
		{"  idle: IPP", "  shut2: $shut\n  idle: IPP", "no list or macro above is called shut"},
		{"[$critical, ", "[$critcal, ", "no list or macro above is called critcal; did you mean $critical?"},
		{"idle: IPPROCS == 0 and", "idle: IPPROCS == 0 adn", "7:9: error: adn does not belong here"},
		{"idle: IPPROCS", "critical: IPPROCS", "another list or macro is called critical already"},
		{"  idle: IPPROCS ==", "  i-dle: IPPROCS ==", `"i-dle" is not a valid name`},
		{"CURDEPTH in $depths", "CURDEPT > $depths", "12:54: error: CURDEPT is not"},
		{"idle: IPPROCS == 0", "idle: IPPROC == 0", "16:14: error: IPPROC is not an attribute of a queue; did you mean IPPROCS?"},
		{"formula: $idle", "formula: CURDEPTH > 5 and $idle and CURDEPT > 6", "16:41: error: CURDEPT is not an attribute"},
		{`["*", "!$critical"]`, `[$closed, $depths, $bad]`, "no list or macro above is called bad"},
	} {
		rs, problems := Load(yamlfile.File{Name: "r.yaml", Data: []byte(strings.Replace(text, c.old, c.replacement, 1))})
		if rs != nil || !strings.Contains(string(yamlfile.FormatText(problems)), c.want) {
			t.Errorf("%s:\n%s\nwant %s", c.replacement, yamlfile.FormatText(problems), c.want)
		}
	}
}
