package rulefile

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/situationd/situationd/internal/e2e/testseed"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/sample"
)

// Check warns that a formula is never or always true only if it really is.
func TestCheck_ConstantFormulas(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		formula string
		says    string
	}{
		{`DESCR matches "^prod"`, ""},
		{`DESCR startsWith "A" and DESCR endsWith "Z"`, ""},
		{`DESCR != "" and DESCR != "X"`, ""},
		{`DESCR > "A" and DESCR < "B"`, ""},
		{`CURDEPTH / 3 > 5`, ""},
		{`CURDEPTH * 0.1 > 50`, ""},
		{`CURDEPTH % 100 == 99 and CURDEPTH > 500`, ""},
		{`IPPROCS > OPPROCS and OPPROCS > 5`, ""},
		{`IPPROCS > OPPROCS and OPPROCS > CURDEPTH and CURDEPTH > 5`, ""},
		{`CURDEPTH > 5 and CURDEPTH < 3`, "never true"},
		{`PUT != "ENABLED" and PUT != "DISABLED"`, "never true"},
		{`DESCR == "A" and DESCR == "B"`, "never true"},
		{`CURDEPTH >= 0`, "always true"},
		{`CURDEPTH / MAXDEPTH > 80`, "this formula is never true"},
		{`IPPROCS == 0 and 80 <= (CURDEPTH / MAXDEPTH)`, "80 <= (CURDEPTH / MAXDEPTH) is never true"},
		{`AVG(CURDEPTH, "5m") / MAXDEPTH < 20`, "always true"},
		{`CURDEPTH > 80 * MAXDEPTH`, "never true"},
		{`percent(CURDEPTH, MAXDEPTH) > 800`, "never true"},
		{`percent(MAXDEPTH, CURDEPTH) < 80`, "never true"},
		{`CLWLPRTY > 9 or CURDEPTH > 5`, "CLWLPRTY > 9 is never true"},
		{`HOST.CPU > 100`, "never true"},
		{`READERS("A*") < 0`, "never true"},
		{`CURDEPTH % 10 == 10`, "never true"},
		{`MSGAGE > MSGAGE`, "never true"},
		{`GETRATE > 5 and IPPROCS > 0 and GETRATE < 3`, "never true"},
		{`CHANGE(CURDEPTH) > 0 and (PUT != "ENABLED" or PUT != "DISABLED")`, "always true"},
		{`QUEUE == "ORDERS.*"`, "never true"},
		{`PUT contains "disabled"`, "never true"},
		{`CURDEPTH > 80% MAXDEPTH`, "remainder"},
		{`CURDEPTH / MAXDEPTH > 0.8`, ""},
		{`100 * CURDEPTH / MAXDEPTH > 80`, ""},
		{`CURDEPTH >= MAXDEPTH or MAXDEPTH == 0`, ""},
		{`MAXDEPTH - CURDEPTH < 100`, ""},
		{`CHANGE(CURDEPTH) < 0`, ""},
		{`GETRATE > 3 and GETRATE < 4`, ""},
	} {
		text := "version: 3\nsituations:\n  - {name: S, watch: {queue: A}, severity: warning, formula: '" + c.formula + "'}\n"
		_, problems := Load(yamlfile.File{Name: "r.yaml", Data: []byte(text)})
		said := ""
		for _, p := range problems {
			said += p.Message
		}
		if c.says == "" && said != "" || !strings.Contains(said, c.says) {
			t.Errorf("%s: %q, want %q", c.formula, said, c.says)
		}
	}
}

// Check warns about likely mistakes in rules for channels and queue managers.
func TestGroups_Warnings(t *testing.T) {
	t.Parallel()
	for keys, want := range map[string]string{
		"watch: {qmgr: QM2}\n    formula: SUSPEND == \"NO\"\n    actions: [{suspend: C1}]":                                                         "no-way-back",
		"watch: {qmgr: QM2}\n    formula: DEADQDEPTH > 9\n    actions: [{suspend: C1}]\n    on_clear: [{resume: C1}]":                              "",
		"watch: {qmgr: QM2}\n    formula: DEADQDEPTH > 9\n    actions: [{suspend: C1}]\n    on_clear: revert":                                      "",
		"watch: {channel: C}\n    formula: INDOUBT == \"YES\"\n    actions: [{stop_channel: FORCE}]":                                               "no-way-back",
		"watch: {channel: C}\n    formula: INDOUBT == \"YES\"\n    actions: [{stop_channel: FORCE}]\n    on_clear: [{mqsc: \"START CHANNEL(C)\"}]": "",
		"watch: {qmgr: QM2}\n    formula: DEADQDEPTH > 9\n    actions: [{suspend: C1}]\n    on_clear: [{exec: [/bin/resume]}]":                     "",
		"watch: {qmgr: QM2}\n    formula: DEADQDEPTH > 9\n    actions: [{suspend: C1}]\n    on_clear: [{event: over}]":                             "no-way-back",
		"watch: {channel: C}\n    formula: STATUS == \"PAUSED\"\n    actions: [{weight: 1}]\n    on_clear: revert":                                 "",
		"watch: {channel: C}\n    sample: {every: 1h, on_change: true}\n    formula: STATUS == \"PAUSED\"\n    severity: minor":                    "on-change",
		"watch: {channel: C}\n    formula: STATUS == \"PAUSED\" and STATUS == \"RUNNING\"\n    severity: minor":                                    "constant",
		"watch: {channel: \"SYSTEM.*\"}\n    formula: STATUS == \"PAUSED\"\n    actions: [event: x]":                                               "system-pattern",
		"watch: {channel: C}\n    formula: XQMSGSA > 5\n    max_wait: 1m\n    sample: {every: 5m, on_change: true}\n    severity: minor":           "max-wait on-change",
	} {
		rs, ps := Load(yamlfile.File{Name: "r.yaml", Data: []byte("version: 3\nsituations:\n  - name: A\n    " + keys + "\n")})
		var codes []string
		for _, p := range ps {
			codes = append(codes, p.Code)
		}
		slices.Sort(codes)
		if got := strings.Join(codes, " "); rs == nil || got != want {
			t.Errorf("%s: %q, want %q\n%s", keys, got, want, yamlfile.FormatText(ps))
		}
	}
}

func TestSituation_Mistakes(t *testing.T) {
	t.Parallel()
	situation := func(name, source string) string {
		return fmt.Sprintf("  - {name: %s, watch: {queue: Q}, formula: '%s', severity: minor}\n", name, source)
	}
	for rules, want := range map[string]string{
		situation("A", `SITUATION("Bb")`) + situation("B", "CURDEPTH > 5"):             "no situation is called Bb; did you mean B?",
		situation("A", `SITUATION("B")`) + situation("B", `not SITUATION("A")`):        "this formula leads back to its own situation: A refers to B refers to A",
		situation("A", `SITUATION("A")`):                                               "A refers to A",
		situation("A", `SITUATION(B)`):                                                 "SITUATION needs the name of one situation, in quotes",
		situation("A", `SITUATION("B") > 0`) + situation("B", "CURDEPTH > 5"):          "a condition is compared with a number",
		situation("A", `situation("B")`) + situation("B", "CURDEPTH > 5"):              "the function is spelled SITUATION",
		situation("A", `SITUATION("B") and CURDEPTH`) + situation("B", "CURDEPTH > 5"): "needs a condition on each side",
	} {
		rs, problems := Load(yamlfile.File{Name: "r.yaml", Data: []byte("version: 3\nsituations:\n" + rules)})
		if rs != nil || !strings.Contains(string(yamlfile.FormatText(problems)), want) {
			t.Errorf("%s\n got %s\nwant %s", rules, yamlfile.FormatText(problems), want)
		}
	}
}

// distributions maps a line of a rule to whether the situation then runs on QM1.
var distributions = map[string]bool{
	"distribution: all": true, "distribution: [QM1]": true, `distribution: ["QM*"]`: true,
	"distribution: [QM2]": false, `distribution: ["QM*", "!QM1"]`: false, "enabled: false": false,
}

// Two situations affect each other only on a queue manager that runs both.
func TestDistribution_DecidesWarningsAboutPairs(t *testing.T) {
	t.Parallel()
	for code, first := range map[string]string{
		"situation-unknown": `formula: 'SITUATION("Other")'`,
		"until-never":       "formula: CURDEPTH > 5, until: {situation: Other}",
	} {
		for where, runs := range distributions {
			rs, problems := Load(yamlfile.File{Name: "r.yaml", Data: []byte("version: 3\nsituations:\n" +
				"  - {name: S, distribution: [QM1], watch: {queue: Q}, severity: minor, " + first + "}\n" +
				"  - {name: Other, " + where + ", watch: {queue: Q}, severity: minor, formula: IPPROCS > 0}\n")})
			if warned := slices.ContainsFunc(problems, func(p yamlfile.Problem) bool { return p.Code == code }); rs == nil || warned == runs {
				t.Errorf("%s with %s: %s", code, where, yamlfile.FormatText(problems))
			}
		}
	}
}

func TestDistribution_TwoLevers_ConflictOnlyOnOneQueueManager(t *testing.T) {
	t.Parallel()
	for where, runs := range distributions {
		_, problems := Load(yamlfile.File{Name: "r.yaml", Data: []byte("version: 3\nsituations:\n" +
			"  - {name: Put, distribution: [QM1], watch: {queue: Q}, formula: IPPROCS == 0, actions: [{put: DISABLED}], on_clear: revert}\n" +
			"  - {name: Rank, " + where + ", watch: {queue: Q}, formula: IPPROCS == 0, actions: [{rank: 0}], on_clear: revert}\n")})
		if refused := slices.ContainsFunc(problems, func(p yamlfile.Problem) bool { return p.Code == "put-and-rank" }); refused != runs {
			t.Errorf("with %s: %s", where, yamlfile.FormatText(problems))
		}
	}
}

// Two patterns overlap exactly if some name matches both. It is enough to try all names made of a and b, up to
// the combined length of the patterns.
func TestProperty_GlobsOverlap(t *testing.T) {
	t.Parallel()
	var names []string
	for n := 0; n <= 8; n++ {
		for bits := range 1 << n {
			name := make([]byte, n)
			for i := range name {
				name[i] = "ab"[bits>>i&1]
			}
			names = append(names, string(name))
		}
	}
	testseed.Check(t, func(t *rapid.T) {
		a, b := rapid.StringMatching(`[ab*?]{0,4}`).Draw(t, "a"), rapid.StringMatching(`[ab*?]{0,4}`).Draw(t, "b")
		want := false
		for _, name := range names {
			want = want || sample.Glob(a, name) && sample.Glob(b, name)
		}
		if got := globsOverlap(a, b); got != want {
			t.Fatalf("%q and %q: %v, want %v", a, b, got, want)
		}
	})
}
