package situations

import (
	"slices"

	"github.com/situationd/situationd/situations/formula"
)

// addRowsWhileDown gives a failed sample the rows that a daemon has without its queue manager.
func (w *testCluster) addRowsWhileDown(obs *formula.Observation) {
	obs.Others, obs.Around = nil, w.surroundings(obs.QMgr)
	for _, q := range w.queues {
		isOutsideMQ := slices.Contains([]formula.Group{formula.GroupProcess, formula.GroupProbe, formula.GroupHost}, q.item.Group)
		switch {
		case q.qmgr != obs.QMgr:
		case q.item.Group == formula.GroupQMgr:
			obs.Others = append(obs.Others, downRow(q.qmgr))
		case isOutsideMQ && !w.isAbsent(q) && !w.hasNoAnswer(q):
			obs.Others = append(obs.Others, w.nonMQRow(q))
		}
	}
}

func downRow(qmgr string) formula.Row {
	isKnown := func(name string) bool { return name == "QMGR" || name == formula.AttrStatus }
	return formula.Row{
		Queue: formula.QMgrItem(qmgr).String(), Env: formula.QMgrAttributes{QMGR: qmgr, STATUS: "DOWN"},
		Missing: slices.DeleteFunc(slices.Clone(formula.QMgrTable.Names()), isKnown),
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
