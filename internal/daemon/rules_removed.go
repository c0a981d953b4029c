package daemon

import (
	"fmt"
	"strings"

	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rule"
)

// describeSkippedClears returns a sentence for each open situation whose on_clear actions will not run under the new
// rules. It must be called before the runner uses them. before may be nil.
func describeSkippedClears(runner *situations.Runner, before, after *rule.Set) []string {
	if before == nil {
		return nil
	}
	skipped, err := runner.SkippedClears(before, after)
	if err != nil {
		return []string{"cannot determine which on_clear actions the reload will skip: " + err.Error()}
	}
	var out []string
	for _, s := range skipped[:min(len(skipped), maxNamedChanges)] {
		out = append(out, fmt.Sprintf("%s is removed while open for %s, so its on_clear will not run: %s",
			s.Situation, wording.List(s.Items, maxNamedItems), strings.Join(s.Actions, ", ")))
	}
	if omitted := len(skipped) - maxNamedChanges; omitted > 0 {
		out = append(out, "on_clear will not run for "+wording.Count(omitted, "more situation"))
	}
	return out
}

// warningLines formats sentences for the answer to a reload.
func warningLines(sentences []string) string {
	var b strings.Builder
	for _, s := range sentences {
		b.WriteString("warning: " + s + "\n")
	}
	return b.String()
}
