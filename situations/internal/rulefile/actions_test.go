package rulefile

import (
	"fmt"
	"strings"
	"testing"

	"github.com/situationd/situationd/situations/internal/rule"
	"github.com/situationd/situationd/situations/yamlfile"
)

func fileWithAction(version int, condition, action string) yamlfile.File {
	const text = "version: %d\nsituations:\n  - {name: S, watch: {queue: Q}, formula: '%s', actions: [{%s}]}\n"
	return yamlfile.File{Name: "r.yaml", Data: fmt.Appendf(nil, text, version, condition, action)}
}

func TestActionKeysOfVersion3_OneFindingEach(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		version      int
		action, want string
	}{
		{2, "exec: [/bin/true], attempts: 3", "needs version 3"},
		{2, "exec: [/bin/true], while_down: true", "needs version 3"},
		{3, "exec: [/bin/true], attempts: 0", "from 1 to 1000"},
		{3, "exec: [/bin/true], attempts: 1001", "from 1 to 1000"},
		{3, "redistribute: true, attempts: 3", "cannot be used beside redistribute"},
		{3, "event: x, while_down: true", "error: while_down has no effect beside event"},
		{3, "exec: [/bin/true], while_down: true", "warning: while_down has no effect"},
	} {
		_, problems := Load(fileWithAction(tc.version, "CURDEPTH > 1", tc.action))
		if len(problems) != 1 || !strings.Contains(problems[0].String(), tc.want) {
			t.Errorf("%s: %v, want %q", tc.action, problems, tc.want)
		}
	}
}

func TestIntent_IgnoresTriggerOnlyWithoutReaders(t *testing.T) {
	t.Parallel()
	for condition, ignores := range map[string]bool{"CURDEPTH > 1": true, "IPPROCS == 0": false, `READERS("a*") == 0`: false} {
		for _, version := range []int{2, 3} {
			set, problems := Load(fileWithAction(version, condition, "event: x"))
			if set == nil {
				t.Fatal(problems)
			}
			if got := set.Situations[0].IntentFor(rule.Key{}).IgnoresTrigger; got != (ignores && version == 3) {
				t.Errorf("version %d, %s: %t", version, condition, got)
			}
		}
	}
}
