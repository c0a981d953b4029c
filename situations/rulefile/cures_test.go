package rulefile

import (
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/util/yamlfile"
)

func TestHabitsFromOtherProducts_LeadToTheirCure(t *testing.T) {
	t.Parallel()
	for keys, cure := range map[string]string{
		"formula: CURDEPTH > 0, alert: {after: 5m}":                                       "a second rule with the same formula and a longer \"for\"",
		`formula: CURDEPTH > 0, actions: [{webhook: "https://chat.example/x", body: hi}]`: "text is the alert's summary",
		`formula: CURDEPTH > 0, actions: [{webhook: {url: "https://a/", body: hi}}]`:      "text is the alert's summary",
		`formula: 'QUEUE("X").CURDEPTH > 0'`:                                              `SITUATION("Name")`,
		`formula: 'CURDEPTH > 0 and channel("X").STATUS == "RETRYING"'`:                   `SITUATION("Name")`,
		"formula: RATE(CURDEPTH) > 0":                                                     `CHANGE(CURDEPTH, "10m")`,
		`formula: 'increase(UNCOM, "5m") > 0'`:                                            `CHANGE(UNCOM, "10m")`,
	} {
		rules, problems := loadOne("watch: {queue: A}, " + keys)
		if text := string(yamlfile.FormatText(problems)); rules != nil || len(problems) != 1 || !strings.Contains(text, cure) {
			t.Errorf("%s gives\n%s", keys, text)
		}
	}
}
