package console

import (
	"testing"

	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/rulefile"
)

func TestSituationRows_ListsOnlyLocalEnabledSituations(t *testing.T) {
	t.Parallel()
	rules, problems := rulefile.Load(yamlfile.File{Name: "r.yaml", Data: []byte(`version: 3
defaults: {sample: 5m, for: 1 sample}
situations:
  - {name: Here, distribution: [QM1], watch: {queue: Q}, formula: IPPROCS == 0, severity: minor}
  - {name: Elsewhere, distribution: [QM2], watch: {queue: Q}, formula: IPPROCS == 0, severity: minor}
  - {name: Disabled, enabled: false, watch: {queue: Q}, formula: IPPROCS == 0, severity: minor}
`)})
	if rules == nil {
		t.Fatal(problems)
	}
	snap := &snapshot{Judgement: &triage.Judgement{Facts: triage.Facts{QMgr: "QM1", Rules: rules}}}
	if rows := snap.situationRows(); len(rows) != 1 || rows[0].Situation != "Here" {
		t.Errorf("rows %+v", rows)
	}
}
