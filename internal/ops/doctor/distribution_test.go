package doctor

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/situationd/situationd/situations/sample"
)

// A situation that runs on another queue manager changes no finding, although it would if it ran here.
func TestJudge_SituationElsewhere_ChangesNothing(t *testing.T) {
	t.Parallel()
	const here = "{name: Here, watch: {queue: 'OTHER.*'}, formula: CURDEPTH > 5, severity: minor}"
	findings := func(rules string) []Finding {
		f := facts(t, rules, func(_ *sample.Row, a *sample.Attributes) { a.DEFBIND, a.CLWLUSEQ = "OPEN", "LOCAL" })
		f.Rights[Object{"QUEUE", "Q"}], f.QMgr["CMDEV"] = []string{"DSP"}, "ENABLED"
		r := &Report{QMgr: "QM2"}
		Judge(r, f)
		return r.Findings
	}
	alone := findings(here)
	for _, rule := range []string{lowerByPut, lowerByPriority, moveAway} {
		for where, runs := range map[string]bool{"distribution: [QM2]": true, "distribution: [QM3]": false, "enabled: false": false} {
			got := findings(here + "\n  - " + strings.Replace(rule, "{", "{sample: 1m, "+where+", ", 1))
			if diff := cmp.Diff(alone, got); (diff != "") != runs {
				t.Errorf("%s with %s:\n%s", rule, where, diff)
			}
		}
	}
}
