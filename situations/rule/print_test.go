package rule_test

import (
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/rulefile"
)

func TestPrint_KeepsTheTimeZone(t *testing.T) {
	t.Parallel()
	text := "version: 3\ntimezone: Asia/Tokyo\nsituations:\n  - {name: A, watch: {queue: A}, formula: IPPROCS == 0, severity: minor, maintenance: [{cron: 0 3 * * 7, for: 2h}]}\n"
	again := mustLoad(t, string(rule.Print(mustLoad(t, text))))
	if _, since := rule.MaintenanceAt(again.Situations[0], time.Date(2027, 1, 9, 18, 30, 0, 0, time.UTC)); since.IsZero() {
		t.Error("the window is not open on Sunday at 03:30 in Tokyo")
	}
}

func TestPrint_ShowsTheWeek(t *testing.T) {
	t.Parallel()
	rules := mustLoad(t, `{version: 3, timezone: UTC, situations: [{name: A, watch: {queue: A}, severity: minor,
  during: ["!Mon-Fri 08:00-18:00", "!Sun", "2027-03-26"]}]}`)
	const want = `    # the week in UTC, except on the dates:
    #   Mon-Fri 00:00-08:00, 18:00-24:00
    #   Sat     00:00-24:00
    #   Sun     never
`
	if got := string(rule.Print(rules)); !strings.Contains(got, want) {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
	if got := strings.Join(rules.Settings()["A"], "\n"); strings.Contains(got, "week") {
		t.Errorf("the week would change the stored digest:\n%s", got)
	}
}

// Printed rules load again and print the same.
func TestPrint_ReadsBack(t *testing.T) {
	t.Parallel()
	base, err := os.ReadFile("../testdata/base.yaml")
	if err != nil {
		t.Fatal(err)
	}
	text := string(base) + `
  - name: all
    description: "quotes \" and 'these'"
    enabled: false
    watch: {queue: ["A*", "!AB*", B], cluster: "C?"}
    sample: {every: 90s, on_change: true}
    act_on: first_item
    act_again: {after: 30m}
    formula: 'PUT == "ENABLED" and CURDEPTH > 0.8 * MAXDEPTH'
    for: 3 samples
    clear_for: 1h30m
    actions:
      - priority: 0
        useq: any
        allow_last: true
        only_if: READERS("X") == 0
        retry: 30s
        timeout: 1m30s
      - exec: [/opt/x, "a b", "${QUEUE}"]
      - event: "${QUEUE}: idle"
    on_clear: [{priority: 3}]
    alert: {severity: major, summary: s, runbook: "https://x.example", labels: {service: orders}}
  - name: cron
    watch: {queue: X}
    sample: "*/5 * * * *"
    formula: IPPROCS == 0
    actions: [{rank: 0}, {redistribute: {retry: 1m, rate: 100, even_if_bound: true}}]
    on_clear: revert
  - name: keep
    watch: {queue: Y}
    formula: IPPROCS == 0
    actions: [{redistribute: never}]
`
	first := string(rule.Print(mustLoad(t, text)))
	second := string(rule.Print(mustLoad(t, first)))
	stripOrigins := func(s string) string { // the "# from" comments have different line numbers
		var out []string
		for line := range strings.SplitSeq(s, "\n") {
			if !strings.HasPrefix(line, "  # from") {
				out = append(out, line)
			}
		}
		return strings.Join(out, "\n")
	}
	if d := cmp.Diff(stripOrigins(first), stripOrigins(second)); d != "" {
		t.Errorf("(-first +second)\n%s", d)
	}
}

// The keys that control when a situation opens and clears also survive printing and loading.
func TestPrint_KeepsConditions(t *testing.T) {
	t.Parallel()
	text := `version: 3
situations:
  - name: Outage
    watch: {queue: "*"}
    formula: GET == "DISABLED"
  - name: New
    watch: {queue: ["ORDERS.*", "!ORDERS.OLD"], cluster: C1}
    formula: CURDEPTH > 100
    recovery: CURDEPTH < 10
    until: {situation: Outage, after: 90m}
    maintenance:
      - {cron: "0 3 * * 0", for: 2h}
      - {cron: "@daily", for: 20m, suppress: notify}
    guard: {min_available: 30%, dwell: 90s}
    expect: [ORDERS.IN, ORDERS.OUT]
    max_wait: 1h
    renamed_from: Old
    actions:
      - mqsc: "ALTER QLOCAL(${QUEUE}) DESCR('depth ${CURDEPTH}')"
      - webhook: https://example.com/hook?queue=${QUEUE}
`
	rs := mustLoad(t, text)
	printed := rule.Print(rs)
	again, ps := rulefile.Load(yamlfile.File{Name: "again.yaml", Data: printed})
	if again == nil {
		t.Fatalf("%s\n%s", printed, yamlfile.FormatText(ps))
	}
	strip := func(b []byte) string {
		lines := strings.Split(string(b), "\n")
		return strings.Join(slices.DeleteFunc(lines, func(l string) bool { return strings.Contains(l, "# from") }), "\n")
	}
	if strip(printed) != strip(rule.Print(again)) {
		t.Errorf("printed again it is\n%s\nand was\n%s", rule.Print(again), printed)
	}
	for _, want := range []string{"recovery:", "until:", "suppress: notify", "min_available: 30%", "expect:", "max_wait: 1h", "renamed_from:", "webhook:"} {
		if !strings.Contains(string(printed), want) {
			t.Errorf("%s is not printed", want)
		}
	}
}
