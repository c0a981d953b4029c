package situations

import (
	"testing"

	"github.com/situationd/situationd/internal/util/yamlfile"
)

// Each case is a wish as an operator would type it, with a rule test of its meaning.
func TestWishes_DoWhatTheySay(t *testing.T) {
	t.Parallel()
	const (
		noReader = "watch: {queue: A}, formula: IPPROCS == 0, severity: critical, "
		deeper   = "}, {name: C, watch: {queue: A}, formula: CURDEPTH > 90, severity: fatal"
		paged    = "alerts: [{alertname: R}]"
	)
	for _, c := range []struct {
		name, rules, test string
		expect            map[string]string // by time
	}{
		{
			"a nightly job runs every night", "watch: {queue: A}, sample: '0 2 * * *', formula: CURDEPTH > 0, actions: [event: x]",
			"start: 2027-01-05T01:00:00, sample: 1h, items: {M/A: {CURDEPTH: 5x30}}",
			map[string]string{"1h": "actions: [event x]", "2h": "actions: []", "25h": "actions: [event x]"},
		},
		{
			"the second Friday", noReader + "sample: '0 0 8-14 * FRI', until: {after: 1h}",
			"start: 2027-01-01T00:00:00, sample: 24h, items: {M/A: {IPPROCS: 0x16}}",
			map[string]string{"0h": "active: []", "168h": "active: [R]", "192h": "active: []", "336h": "active: []"},
		},
		{
			"hours end once when summer time ends", "watch: {queue: A}, during: '22:00-02:30', severity: minor, sample: 10m",
			"start: 2027-10-31T02:00:00+02:00, items: {M/A: {IPPROCS: 1x12}}",
			map[string]string{"20m": "active: [R]", "40m": "active: []", "70m": "active: []"},
		},
		{
			"hours begin once when summer time ends", "watch: {queue: A}, during: '02:30-05:00', severity: minor, sample: 10m",
			"start: 2027-10-31T02:00:00+02:00, items: {M/A: {IPPROCS: 1x12}}",
			map[string]string{"20m": "active: []", "40m": "active: [R]", "70m": "active: [R]"},
		},
		{
			"holidays around a weekend", noReader + "sample: 1h, served: 'Mon-Fri 08:00-18:00', maintenance: [{cron: '0 0 24,27 12 *', for: 24h}]",
			"start: 2027-12-24T08:00:00, items: {M/A: {IPPROCS: 0x100}}",
			map[string]string{"2h": "active: [R], alerts: []", "17h": "alerts: []", "74h": "alerts: []", "95h": "alerts: []", "96h": paged},
		},
		{
			"a nightly check pages after the quiet hours", noReader + "sample: '0 2 * * *', maintenance: [{cron: '0 22 * * *', for: 9h}]",
			"start: 2027-01-05T01:00:00, sample: 1h, items: {M/A: {IPPROCS: 0x9}}",
			map[string]string{"2h": "active: [R], alerts: []", "7h": paged},
		},
		{
			"a window does not end an alert that was sent", noReader + "sample: 1h, served: '08:00-18:00', maintenance: [{cron: '0 17 * * *', for: 2h}]",
			"start: 2027-12-24T08:00:00, items: {M/A: {IPPROCS: 0x20}}",
			map[string]string{"2h": paged, "10h": paged, "15h": paged},
		},
		{
			"maintenance means no action and no page", noReader + "sample: 1h, actions: [event: x], maintenance: [{cron: '0 2 * * *', for: 3h}]",
			"start: 2027-01-05T02:00:00, items: {M/A: {IPPROCS: 0x5}}",
			map[string]string{"1h": "active: [R], actions: [], alerts: []", "2h": "alerts: []", "3h": "actions: [event x], " + paged},
		},
		{
			"suppress: act still pages", noReader + "sample: 1h, actions: [event: x], maintenance: [{cron: '0 2 * * *', for: 3h, suppress: act}, '!Sun']",
			"start: 2027-01-05T02:00:00, items: {M/A: {IPPROCS: 0x5}}",
			map[string]string{"1h": "actions: [], " + paged, "3h": "actions: [event x]"},
		},
		{
			"a release weekend, and a window that follows it", noReader + "sample: 1h, actions: [event: x], maintenance: [2027-01-09..2027-01-10, {cron: '0 23 * * SUN', for: 3h}]",
			"start: 2027-01-09T00:00:00, items: {M/A: {IPPROCS: 0x52}}",
			map[string]string{"1h": "actions: [], alerts: []", "47h": "alerts: []", "49h": "actions: [], alerts: []", "50h": "actions: [event x], " + paged},
		},
		{
			"no maintenance on one night", noReader + "sample: 1h, maintenance: [{cron: '0 2 * * *', for: 3h}, '!2027-01-05']",
			"start: 2027-01-05T02:00:00, items: {M/A: {IPPROCS: 0x5}}", map[string]string{"1h": paged},
		},
		{
			"outside office hours includes Monday morning", noReader + "sample: 1h, during: '!Mon-Fri 08:00-18:00'",
			"start: 2027-01-11T05:00:00, items: {M/A: {IPPROCS: 0x5}}", map[string]string{"2h": paged, "3h": "active: []"},
		},
		{
			"a warning returns after the critical level", "watch: {queue: A}, formula: CURDEPTH > 80, until: {situation: C}, severity: minor" + deeper,
			"items: {M/A: {CURDEPTH: 85 85 95 95 85x4}}", map[string]string{"30s": "active: [C]", "70s": "active: [R]"},
		},
		{
			"an acting rule does not", "watch: {queue: A}, formula: CURDEPTH > 80, until: {situation: C}, actions: [event: x]" + deeper,
			"items: {M/A: {CURDEPTH: 85 85 95 95 85x4}}", map[string]string{"10s": "active: [R]", "70s": "active: []"},
		},
		{
			"a disabled rule is not open", `watch: {queue: A}, formula: CURDEPTH > 80 and not SITUATION("C"), severity: minor` + deeper + ", enabled: false",
			"items: {M/A: {CURDEPTH: 95x3}}", map[string]string{"10s": "active: [R]"},
		},
		{
			"a remote queue has no GET", `watch: {queue: "*"}, formula: PUT == "DISABLED" or GET == "DISABLED", severity: minor`,
			"items: {M/A: {TYPE: QREMOTE, PUT: ENABLEDx4 DISABLEDx2 ENABLED}}",
			map[string]string{"30s": "active: [], stale: false", "50s": "active: [R]", "60s": "active: []"},
		},
	} {
		test := "rule_files: [r.yaml]\ntests:\n  - {" + c.test + ", expect: ["
		for at, want := range c.expect {
			test += "{at: " + at + ", item: M/A, " + want + "}, "
		}
		read := func(string) ([]byte, error) {
			return []byte("version: 3\ntimezone: Europe/Berlin\nsituations: [{name: R, " + c.rules + "}]"), nil
		}
		report, problems := RunTests(yamlfile.File{Name: "t.yaml", Data: []byte(test + "]}")}, TestOptions{Read: read, Actor: newPlainActor})
		if report == nil {
			t.Fatalf("%s: %s", c.name, yamlfile.FormatText(problems))
		}
		for _, f := range report.Tests[0].Failures {
			t.Errorf("%s: %s", c.name, f.String())
		}
	}
}
