package rule_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/rulefile"
)

func TestNeeds_ListsOnlyUsedQueuesAndAttributes(t *testing.T) {
	t.Parallel()
	rules, problems := rulefile.Load(yamlfile.File{Name: "r.yaml", Data: []byte(`version: 3
situations:
  - name: Idle
    watch: {queue: [APP.*, "!APP.X"], cluster: C1}
    formula: IPPROCS == 0 && MAXDEPTH > 10
    alert: {summary: "${QUEUE} ${DESCR}"}
    actions: [{put: DISABLED}]
  - name: Elsewhere
    distribution: [QM3]
    watch: {queue: OTHER}
    formula: QDEPTHHI > 1
  - name: Tagged
    watch: {queue: ONE}
    formula: READERS("billing*") == 0
`)})
	if rules == nil {
		t.Fatal(problems)
	}
	want := rule.Needs{
		Queues:          []string{"APP.*", "ONE"},
		ClusterPatterns: []string{"APP.*"},
		Indirect:        []string{"ONE"},
		AliasBases:      []string{"ONE"},
		Attributes:      []string{"QUEUE", "DESCR", "IPPROCS", "MAXDEPTH", "UNCOM", "DEFBIND", "MONQ"}, // UNCOM and MONQ show a reader that hangs
		Readers:         true, Clustered: true, DisablesPut: true,
		Observed: rule.ObservedNeeds{AlertQueues: []string{"ONE"}, AlertEvery: 10 * time.Second},
	}
	if diff := cmp.Diff(want, rules.Needs("QM2")); diff != "" {
		t.Error(diff)
	}
}

func TestNeeds_SuspendNeedsEveryQueue(t *testing.T) {
	t.Parallel()
	rules, problems := rulefile.Load(yamlfile.File{Name: "r.yaml", Data: []byte(`version: 3
situations:
  - name: Sick
    watch: {qmgr: QM2}
    formula: CHINIT != "RUNNING"
    actions: [{suspend: all}]
`)})
	if rules == nil {
		t.Fatal(problems)
	}
	got := rules.Needs("QM2")
	if !got.QMgr || !got.Clustered || len(got.Queues) != 1 || got.Queues[0] != "*" {
		t.Errorf("needs %+v, want the queue manager, instances and every queue", got)
	}
}
