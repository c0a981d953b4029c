package rulefile

import (
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/util/yamlfile"
)

func TestHours_Findings(t *testing.T) {
	t.Parallel()
	for keys, want := range map[string]string{
		`during: ["Mon-Fri 08:00-18:00", "!2027-03-26"]`:          "",
		`during: ["!Mon-Fri 08:00-18:00", "2027-03-26"]`:          "",
		`during: ["!Sat-Sun", "Sat 08:00-12:00"]`:                 "",
		`during: ["!Sat-Sun", "08:00-18:00"]`:                     "hours-order",
		`served: ["!2027-03-26", "Mon-Fri 08:00-18:00"]`:          "hours-order",
		`served: ["Mon 08:00-18:00", "!Mon-Fri"]`:                 "never-true!",
		"during: [08:00-12:00, '!09:00-11:00']\n    for: 90m":     "never-true!",
		"during: [Mon 22:00-24:00, Tue]\n    for: 25h":            "",
		"during: 2027-03-26\n    sample: 0 6 * * *":               "",
		`maintenance: "!Mon-Fri 08:00-18:00"`:                     "",
		`maintenance: [Mon-Fri, Sat-Sun]`:                         "constant!",
		`maintenance: [{cron: "@daily", for: 1h}, "!2027-03-26"]`: "",
		`during: ["Mon-Fri 18:00-08:00", "Sat-Sun"]`:              "missed-morning",
		`during: ["Sun-Fri 18:00-08:00", "Sat-Sun"]`:              "",
		`during: "Mon-Fri 22:00-06:00"`:                           "",
		`maintenance: []`:                                         "",
	} {
		wantWarnings(t, alertOn+"CURDEPTH > 1\n    "+keys, want)
	}
}

func TestHours_AgeAtOpening(t *testing.T) {
	t.Parallel()
	const office = "\n    during: Mon-Fri 08:00-18:00"
	for text, want := range map[string]string{
		"LPUTAGE > 15 * 60" + office:                            "age-at-opening!",
		"LPUTAGE > 900\n    served: '!02:00-04:00'":             "age-at-opening!",
		"(LGETAGE ?? 0) >= 900" + office:                        "age-at-opening!",
		"IPPROCS == 0 or LPUTAGE > 900" + office:                "age-at-opening!",
		"LPUTAGE > 900 and CURDEPTH == 0" + office:              "age-at-opening!",
		"LPUTAGE > 900\n    for: 1m" + office:                   "age-at-opening",
		"LPUTAGE > 60\n    for: 14m" + office:                   "",
		"LPUTAGE > 900":                                         "",
		"LPUTAGE < 900" + office:                                "",
		"LGETAGE > 900 and CURDEPTH > 0" + office:               "",
		"LPUTAGE > 6 * 3600\n    during: 06:00-07:00":           "",
		"LPUTAGE > 3 * 3600\n    during: '!02:00-04:00'":        "",
		"LPUTAGE > 3600\n    sample: 0 12 * * MON-FRI" + office: "",
	} {
		wantWarnings(t, alertOn+text, want)
	}
	_, problems := Load(yamlfile.File{Name: "r.yaml", Data: []byte("version: 3\n" + alertOn + "LPUTAGE > 15 * 60" + office)})
	if text := string(yamlfile.FormatText(problems)); !strings.Contains(text, "LPUTAGE > 60, and for: 14m") {
		t.Errorf("the cure is missing:\n%s", text)
	}
}
