package rulefile

import (
	"fmt"
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/rule"
)

func fileWithAction(condition, action string) yamlfile.File {
	const text = "version: 3\nsituations:\n  - {name: S, watch: {queue: Q}, formula: '%s', actions: [{%s}]}\n"
	return yamlfile.File{Name: "r.yaml", Data: fmt.Appendf(nil, text, condition, action)}
}

func TestActionKeys_OneFindingEach(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		action, want string
	}{
		{"exec: [/bin/true], attempts: 0", "from 1 to 1000"},
		{"exec: [/bin/true], attempts: 1001", "from 1 to 1000"},
		{"redistribute: true, attempts: 3", "cannot be used with redistribute"},
		{"event: x, while_down: true", "error: while_down has no effect with event"},
		{"exec: [/bin/true], while_down: true", "error: while_down has no effect"},
	} {
		_, problems := Load(fileWithAction("CURDEPTH > 1", tc.action))
		if len(problems) != 1 || !strings.Contains(problems[0].String(), tc.want) {
			t.Errorf("%s: %v, want %q", tc.action, problems, tc.want)
		}
	}
}

func TestIntent_IgnoresTriggerOnlyWithoutReaders(t *testing.T) {
	t.Parallel()
	for condition, ignores := range map[string]bool{"CURDEPTH > 1": true, "IPPROCS == 0": false, `READERS("a*") == 0`: false} {
		set, problems := Load(fileWithAction(condition, "event: x"))
		if set == nil {
			t.Fatal(problems)
		}
		if got := set.Situations[0].IntentFor(rule.Key{}).IgnoresTrigger; got != ignores {
			t.Errorf("%s: %t", condition, got)
		}
	}
}
