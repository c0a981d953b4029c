package situations

import (
	"slices"

	"github.com/situationd/situationd/situations/sample"
)

// addRowsWhileDown gives a failed sample the rows that a daemon has without its queue manager.
func (w *testCluster) addRowsWhileDown(obs *sample.Observation) {
	obs.Others, obs.Around = nil, w.surroundings(obs.QMgr)
	for _, q := range w.queues {
		isOutsideMQ := slices.Contains([]sample.Group{sample.GroupProcess, sample.GroupProbe, sample.GroupHost}, q.item.Group)
		switch {
		case q.qmgr != obs.QMgr:
		case q.item.Group == sample.GroupQMgr:
			obs.Others = append(obs.Others, downRow(q.qmgr))
		case isOutsideMQ && !w.isAbsent(q) && !w.hasNoAnswer(q):
			obs.Others = append(obs.Others, w.nonMQRow(q))
		}
	}
}

func downRow(qmgr string) sample.Row {
	isKnown := func(name string) bool { return name == "QMGR" || name == sample.AttrStatus }
	return sample.Row{
		Queue: sample.QMgrItem(qmgr).String(), Env: sample.QMgrAttributes{QMGR: qmgr, STATUS: "DOWN"},
		Missing: slices.DeleteFunc(slices.Clone(sample.QMgrTable.Names()), isKnown),
	}
}

func (w *testCluster) hasNoAnswer(q *testQueue) bool {
	for _, s := range q.series {
		if s[w.column] == noAnswer {
			return true
		}
	}
	return false
}
