package rule_test

import (
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/rulefile"
	"github.com/situationd/situationd/situations/sample"
)

func mustLoad(tb testing.TB, text string) *rule.Set {
	tb.Helper()
	rs, ps := rulefile.Load(yamlfile.File{Name: "rules.yaml", Data: []byte(text)})
	if rs == nil {
		tb.Fatalf("rules do not load:\n%s", yamlfile.FormatText(ps))
	}
	return rs
}

// ruleHead is the first lines of a file with one situation; line 5 is free.
const ruleHead = "version: 3\nsituations:\n  - name: idle\n    watch: {queue: DCQ1, cluster: C1}\n"

const ruleTail = "    formula: IPPROCS == 0\n    severity: minor\n"

func loadConditions(t *testing.T, line string) *rule.Situation {
	t.Helper()
	return mustLoad(t, ruleHead+"    "+line+"\n"+ruleTail).Situations[0]
}

// A maintenance window includes its start and excludes its end, also across midnight and a daylight saving change.
func TestWindow_Edges(t *testing.T) {
	t.Parallel()
	rs := mustLoad(t, "timezone: Europe/Zurich\n"+ruleHead+
		"    maintenance: [{cron: \"30 23 * * 6\", for: 4h}]\n"+ruleTail)
	s := rs.Situations[0]
	zurich, err := time.LoadLocation("Europe/Zurich")
	if err != nil {
		t.Fatal(err)
	}
	for _, tc := range []struct {
		at   string
		want bool
	}{
		{"2026-03-28 23:29:59", false}, {"2026-03-28 23:30:00", true}, {"2026-03-29 01:59:59", true},
		{"2026-03-29 04:29:59", true}, {"2026-03-29 04:30:00", false}, // the clocks skip an hour, and the window still lasts four
		{"2026-04-04 23:30:00", true}, {"2026-04-05 03:29:59", true}, {"2026-04-05 03:30:00", false},
		{"2026-04-03 23:45:00", false},
	} {
		at, err := time.ParseInLocation(time.DateTime, tc.at, zurich)
		if err != nil {
			t.Fatal(err)
		}
		if _, since := rule.MaintenanceAt(s, at); since.IsZero() == tc.want {
			t.Errorf("%s: muted since %v", tc.at, since)
		}
	}
}

func TestGuardLimits(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		line  string
		need  [3]int // of 1, 3, 10 instances
		dwell time.Duration
	}{
		{"for: 1 sample", [3]int{1, 1, 1}, 10 * time.Minute},
		{"guard: {min_available: 0}", [3]int{0, 0, 0}, 10 * time.Minute},
		{"guard: {min_available: 2, dwell: 0s}", [3]int{2, 2, 2}, 0},
		{"guard: {min_available: 34%, dwell: 90s}", [3]int{1, 2, 4}, 90 * time.Second},
		{"guard: {min_available: 0%, dwell: 1 sample}", [3]int{0, 0, 0}, 5 * time.Minute},
		{"guard: {dwell: 3 samples}", [3]int{1, 1, 1}, 15 * time.Minute},
	} {
		g := loadConditions(t, tc.line).Guard
		if got := [3]int{g.Need(1), g.Need(3), g.Need(10)}; got != tc.need {
			t.Errorf("%s: needs %v, want %v", tc.line, got, tc.need)
		}
		if got := g.DwellTime(5 * time.Minute); got != tc.dwell {
			t.Errorf("%s: dwell %s, want %s", tc.line, got, tc.dwell)
		}
	}
}

// A pattern matches only items of its own group, and no system object. In want, x marks a row that matches.
func TestWatch_ByGroup(t *testing.T) {
	t.Parallel()
	load := func(watch string) *rule.Watch {
		rs := mustLoad(t, "version: 3\nsituations:\n  - name: A\n    watch: {"+watch+"}\n    formula: QMGR == \"QM2\"\n    severity: minor\n")
		return &rs.Situations[0].Watch
	}
	rows := []sample.Row{
		{Queue: "TO.QM1"}, {Queue: sample.ChannelItem("TO.QM1").String(), Clusters: []string{"C1"}}, {Queue: sample.ChannelItem("SYSTEM.DEF.SENDER").String()},
		{Queue: sample.QMgrItem("QM2").String(), Clusters: []string{"C1"}},
	}
	for watch, want := range map[string]string{
		`queue: "*"`: "x...", `channel: "*"`: ".x..", `qmgr: "*"`: "...x", `channel: [SYSTEM.DEF.SENDER]`: "..x.",
		`channel: "*", cluster: C1`: ".x..", `channel: "*", cluster: C2`: "....", `channel: ["*", "!TO.*"]`: "....", `qmgr: QM3`: "....", `qmgr: [QM2, QM3]`: "...x",
	} {
		got := ""
		for i := range rows {
			got += map[bool]string{true: "x", false: "."}[load(watch).Match(&rows[i])]
		}
		if got != want {
			t.Errorf("%s: %s, want %s", watch, got, want)
		}
	}
}

func TestProbesOf_EachQueueManager_GetsItsOwn(t *testing.T) {
	t.Parallel()
	rs := mustLoad(t, `version: 3
probes: [{name: one, command: [/opt/one.sh]}, {name: two, command: [/opt/two.sh]}, {name: unused, command: [/opt/unused.sh]}]
situations:
  - {name: A, distribution: [QM1], watch: {probe: one}, formula: RESULT == "FAILED", severity: minor}
  - {name: B, distribution: [QM2], watch: {queue: Q}, formula: 'not PROBE("two")', severity: minor}
`)
	for qmgr, want := range map[string]string{"QM1": "one", "QM2": "two", "QM3": ""} {
		var names []string
		for _, p := range rs.ProbesOf(qmgr) {
			names = append(names, p.Name)
		}
		if got := strings.Join(names, " "); got != want {
			t.Errorf("%s runs the probes %q, want %q", qmgr, got, want)
		}
	}
}

// Each sample runs this search, so a window that never closes must not make it long.
func TestMaintenance_SearchesFewWindowsBack(t *testing.T) {
	t.Parallel()
	rules, _ := rulefile.Load(yamlfile.File{Name: "r.yaml", Data: []byte(`{version: 3, timezone: UTC, situations: [
  {name: A, watch: {queue: A}, formula: IPPROCS == 0, severity: minor, maintenance: [{cron: "* * * * *", for: 1h}]}]}`)})
	now := time.Date(2027, 1, 10, 12, 0, 0, 0, time.UTC)
	if _, since := rule.MaintenanceAt(rules.Situations[0], now); now.Sub(since) < 24*time.Hour || now.Sub(since) > 32*time.Hour {
		t.Errorf("the search went back to %s", since)
	}
}
