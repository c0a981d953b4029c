package rulefile

import (
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/util/yamlfile"
)

// codesOfProblems marks the code of a flaw with a !.
func codesOfProblems(problems []yamlfile.Problem) string {
	var codes []string
	for _, p := range problems {
		codes = append(codes, p.Code+map[bool]string{true: "!"}[p.IsFlaw])
	}
	return strings.Join(codes, " ")
}

// wantWarnings checks that a file loads, with the given codes.
func wantWarnings(t *testing.T, text, want string) {
	t.Helper()
	rules, problems := Load(yamlfile.File{Name: "r.yaml", Data: []byte("version: 3\n" + text + "\n")})
	if rules == nil || codesOfProblems(problems) != want {
		t.Errorf("%s\nwant the warnings %q, got\n%s", text, want, yamlfile.FormatText(problems))
	}
}

const (
	bareRule = "situations:\n  - name: R\n    watch: {queue: A}\n    "
	alertOn  = bareRule + "severity: minor\n    formula: "
)

func TestTraps_CommentInJoinedLines(t *testing.T) {
	t.Parallel()
	const (
		next  = "\n      "
		lines = "CURDEPTH > 1 // größer" + next + "and IPPROCS == 0"
	)
	for _, source := range []string{
		lines, "'" + lines + "'", `"` + lines + `"`, ">" + next + lines, ">-" + next + lines, next + lines, "&f " + lines,
		"CURDEPTH > 2\n    recovery: " + lines, "$m\nmacros:\n  m: >" + next + lines,
	} {
		wantWarnings(t, alertOn+source, "joined-comment!")
	}
	for _, source := range []string{
		"|" + next + lines, "CURDEPTH > 1 // deep", ">" + next + "CURDEPTH > 1" + next + "and IPPROCS == 0 // idle",
		`DESCR == "http://a"` + next + "and IPPROCS == 0", "CURDEPTH > 1 // deep\n" + next + "and IPPROCS == 0",
		"$m and IPPROCS == 0\nmacros:\n  m: CURDEPTH > 1 // deep",
	} {
		wantWarnings(t, alertOn+source, "")
	}
}

func TestTraps_WindowNeverCloses(t *testing.T) {
	t.Parallel()
	for want, windows := range map[string][]string{
		"constant!": {"'0 3 * * *', for: 24h", "'* * * * *', for: 1m", "'0 0 * * MON', for: 7d", "'0 6 * * 1-5', for: 3d"},
		"":          {"'0 3 * * *', for: 23h", "'0 0 * 12 *', for: 24h", "'*/5 2-5 * * *', for: 10m", "'0 * * * SAT,SUN', for: 1h", "'0 0 1-30 * *', for: 24h"},
	} {
		for _, window := range windows {
			wantWarnings(t, "timezone: Europe/Berlin\n"+alertOn+"CURDEPTH > 1\n    maintenance: [{cron: "+window+"}]", want)
		}
	}
}

func TestTraps_CronSteps(t *testing.T) {
	t.Parallel()
	for want, lines := range map[string][]string{
		"cron-step!": {"*/90 * * * *", "*/45 * * * *", "0-59/90 * * * *", "0 */36 * * *", "0 0 */45 * *", "0 0 * * */14"},
		"cron-step":  {"0 0 */14 * *", "0 0 * * MON/2"},
		"":           {"*/15 * * * *", "*/60 * * * *", "0 */12 * * *", "0 0 */2 * *", "0 6-22/16 * * *", "@daily"},
	} {
		for _, line := range lines {
			wantWarnings(t, alertOn+"CURDEPTH > 1\n    sample: '"+line+"'", want)
			wantWarnings(t, alertOn+"CURDEPTH > 1\n    maintenance: [{cron: '"+line+"', for: 1m, suppress: notify}]", want)
		}
	}
}

func TestTraps_WindowSuppressesNothing(t *testing.T) {
	t.Parallel()
	const window = bareRule + "formula: CURDEPTH > 1\n    maintenance: [{cron: '@daily', for: 1h"
	wantWarnings(t, window+"}]\n    severity: minor", "")
	wantWarnings(t, window+", suppress: act}]\n    severity: minor", "idle-window!")
	wantWarnings(t, window+", suppress: act}, {cron: '@daily', for: 1h, suppress: notify}]\n    severity: minor", "")
	wantWarnings(t, window+", suppress: notify}]\n    actions: [{event: x}]", "idle-window!")
	wantWarnings(t, window+"}]\n    severity: minor\n    actions: [{event: x}]", "")
}

func TestNoEffect_SparesARuleThatServesAnother(t *testing.T) {
	t.Parallel()
	const helper = "\n  - {name: H, watch: {queue: A}, formula: CURDEPTH == 0}"
	wantWarnings(t, alertOn+"CURDEPTH > 1"+helper, "no-effect")
	wantWarnings(t, alertOn+`SITUATION("H")`+helper, "")
	wantWarnings(t, alertOn+"CURDEPTH > 1\n    recovery: SITUATION(\"H\")"+helper, "")
	wantWarnings(t, alertOn+"CURDEPTH > 1\n    until: {situation: H}"+helper, "")
}

func TestSumOverQueues_PointsToPrometheus(t *testing.T) {
	t.Parallel()
	for sum, want := range map[string]bool{
		"sum(CURDEPTH)": true, "SUM(CURDEPTH)": true, `sum("A*", CURDEPTH)`: true, "sum(QUEUES, .CURDEPTH)": true,
		"sum([CURDEPTH, UNCOM]) + DEPTH": false,
	} {
		rules, problems := loadOne("watch: {queue: A}, formula: '" + sum + " > 9'")
		if text := string(yamlfile.FormatText(problems)); rules != nil || strings.Contains(text, "Prometheus") != want {
			t.Errorf("%s gives\n%s", sum, text)
		}
	}
}
