package rulefile

import (
	"maps"
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/rule"
)

func TestVersion2_MeansTheSameAs3(t *testing.T) {
	t.Parallel()
	const rules = `
situations:
  - availability: {queue: Q, by: priority, redistribute: true}
  - name: Old
    watch: {queue: "*", type: local}
    sample: "0 6 * * *"
    during: "05:00-07:00"
    formula: CURDEPTH > 8 or MSGAGE > 60
    actions: [{exec: [/bin/true], attempts: 3}]
`
	two, three := mustLoad(t, "version: 2"+rules), mustLoad(t, "version: 3"+rules)
	if !maps.Equal(two.Digests(), three.Digests()) || !strings.HasPrefix(string(rule.Print(two)), "version: 3\n") {
		t.Errorf("version 2:\n%s\nversion 3:\n%s", rule.Print(two), rule.Print(three))
	}
}

func TestVersion1_IsRefusedWithItsDefaults(t *testing.T) {
	t.Parallel()
	rules, problems := Load(availabilityFile("version: 1", ""))
	if rules != nil || len(problems) != 1 || problems[0].Code != "version" {
		t.Fatalf("got the rules %v and:\n%s", rules, yamlfile.FormatText(problems))
	}
	for _, key := range []string{"redistribute", "sample", "for", "backed_out", "rate", "limit"} {
		if !strings.Contains(problems[0].Message, key) || !strings.Contains(strings.Join(problems[0].Help, " "), key+": ") {
			t.Errorf("the error does not name %s:\n%s", key, yamlfile.FormatText(problems))
		}
	}
}
