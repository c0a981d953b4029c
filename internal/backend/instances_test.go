package backend

import (
	"strings"
	"testing"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/situations/sample"
)

func TestToInstances_SetsNamesakesApart(t *testing.T) {
	t.Parallel()
	names := func(list []sample.Instance) (text string) {
		for i := range list {
			text += " " + list[i].QMgr + "/" + list[i].Cluster
		}
		return strings.TrimSpace(text)
	}
	for receiver, want := range map[string][2]string{
		"TO.QM2": {"QM2/C1 QM3/C1 QM3/C2", "QM5/C2"},
		"":       {"QM2/C1 QM3/C1 QM3/C1 QM5/C1", ""}, // the queue manager has no cluster receiver
	} {
		instances, namesakes := ToInstances([]api.Instance{
			{QMgr: "QM2", QMID: "2", Cluster: "C1", Local: true, Channel: receiver},
			{QMgr: "QM3", QMID: "3", Cluster: "C1"}, {QMgr: "QM3", QMID: "3", Cluster: "C2"}, {QMgr: "QM5", QMID: "5", Cluster: "C2"},
		})
		if got := [2]string{names(instances), names(namesakes)}; got != want {
			t.Errorf("with the receiver %q: %q, want %q", receiver, got, want)
		}
	}
}
