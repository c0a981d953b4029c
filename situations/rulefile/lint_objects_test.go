package rulefile

import (
	"fmt"
	"testing"

	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/rule"
)

func loadOne(keys string) (*rule.Set, []yamlfile.Problem) {
	text := fmt.Sprintf("version: 3\ndefaults: {for: 3 samples}\nsituations:\n  - {name: R, severity: minor, %s}\n", keys)
	return Load(yamlfile.File{Name: "r.yaml", Data: []byte(text)})
}

func TestLint_ObjectsAndDays(t *testing.T) {
	t.Parallel()
	const queue, deep = `watch: {queue: "A*"}, `, `watch: {queue: "A*"}, formula: CURDEPTH > 1`
	for _, c := range []struct{ keys, want string }{
		{deep + " and IPPROCS == 0", ""},
		{deep + " and known(MSGAGE) and MSGAGE > 9", ""},
		{deep + `, sample: "0 6 1 * MON"`, "cron-days"},
		{deep + `, maintenance: [{cron: "0 2 1-7 * SUN", for: 1h, suppress: notify}]`, ""},
		{deep + ` and QUEUE == "B"`, "never-true!"},
		{`watch: {queue: "*"}, formula: QUEUE == "SYSTEM.DEAD.LETTER.QUEUE"`, "never-true!"},
		{deep + ` and QUEUE != "B"`, ""},
		{deep + ` and QUEUE == "AB"`, ""},
		{deep + ` and DEFTYPE == "TEMPDYN"`, "never-true!"},
		{`watch: {qmgr: "*"}, formula: CMDSERV != "RUNNING"`, "never-true"},
		{`watch: {qmgr: "*"}, formula: STATUS == "DOWN"`, ""},
		{queue + `during: "02:00-03:00"`, ""},
	} {
		_, problems := loadOne(c.keys)
		if got := codesOfProblems(problems); got != c.want {
			t.Errorf("%s: %q, want %q", c.keys, got, c.want)
		}
	}
}

func TestClockRules_NeedOneSample(t *testing.T) {
	t.Parallel()
	for keys, want := range map[string]int{
		`formula: CURDEPTH > 1, sample: "@daily"`:                 1,
		`formula: CURDEPTH > 1, sample: "@daily", for: 2 samples`: 2,
		`formula: CURDEPTH > 1, during: "02:00-03:00"`:            3,
		`during: "02:00-03:00"`:                                   1,
	} {
		rules, _ := loadOne("watch: {queue: A}, " + keys)
		if got := rules.Situations[0].For.Samples; got != want {
			t.Errorf("%s: %d samples, want %d", keys, got, want)
		}
	}
}

func TestLint_TrapsBesideTheRecipes(t *testing.T) {
	t.Parallel()
	const (
		queue   = `watch: {queue: "A*"}, formula: `
		put     = queue + `PUT == "DISABLED"`
		restart = queue + "IPPROCS == 0, actions: [{event: x}, {exec: [/bin/x], attempts: 3}]"
		until   = queue + "CURDEPTH > 80, until: {situation: C}}\n  - {name: C, severity: critical, " + queue
	)
	for _, c := range []struct{ keys, want string }{
		{restart, "attempts-once"},
		{queue + "IPPROCS == 0, actions: [{exec: [/bin/x], attempts: 1}, {event: x, attempts: 3}]", ""},
		{restart + ", act_again: {after: 5m}", ""},
		{queue + "IPPROCS == 0, actions: [{event: x, attempts: 3}], act_again: {after: 5m}", "attempts-again"},
		{restart + ", act_again: every_sample", "attempts-again"},
		{restart + ", act_again: {after: 5m}, until: {after: 14m}", ""},
		{restart + ", sample: '@daily'", ""},
		{until + "CURDEPTH > 90", ""},
		{put, ""},
		{put + ` or GET == "DISABLED"`, ""},
		{put + ` or GET == "DISABLED", actions: [{event: x}]`, "skips-type"},
		{put + " and CURDEPTH > 0", ""},
		{put + ` and TYPE == "QLOCAL" or CURDEPTH > 0`, ""},
		{`watch: {queue: "A*", type: [local, alias]}, formula: PUT == "DISABLED" or GET == "DISABLED"`, ""},
	} {
		_, problems := loadOne(c.keys)
		if len(problems) == 0 && c.want == "" {
			continue
		}
		if len(problems) != 1 || problems[0].Code != c.want {
			t.Errorf("%s: %v, want the warning %q", c.keys, problems, c.want)
		}
	}
}
