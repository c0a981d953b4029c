package ibmmq

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

const mainRecord = "SITD.HOLD.PAY"

var (
	audit      = Hold{Pattern: "PAY", By: "anna", Reason: "audit", Since: recordedAt, AllowRestore: true}
	deployment = Hold{Pattern: "PAY", By: "bert", Reason: "deployment", Since: recordedAt, Until: recordedAt.Add(time.Minute)}
)

func (n *namelists) must(err error) {
	n.t.Helper()
	if err != nil {
		n.t.Fatal(err)
	}
}

// wantHolds checks the holds and the NAMES of the main record. Version 43831b95 reads only that record.
func (n *namelists) wantHolds(mainNames string, holds ...Hold) {
	n.t.Helper()
	if diff := cmp.Diff(sortedHolds(holds), HoldsIn(n.all())); diff != "" {
		n.t.Error(diff)
	}
	if got := n.rows[mainRecord]["NAMES"]; got != mainNames {
		n.t.Errorf("the main record is %q, want %q", got, mainNames)
	}
	for name := range n.rows {
		if strings.HasPrefix(name, holdPrefix) && name != mainRecord {
			n.t.Errorf("version 43831b95 would report %s as damaged", name)
		}
	}
	if len(HoldsToRepair(n.all()))+len(DamagedIn(n.all())) > 0 {
		n.t.Errorf("the records need repair: %v", n.rows)
	}
}

const (
	auditNames      = "AT.20260314.060001,ALLOW.RESTORE,ON.1.PAY,BY.1.anna"
	deploymentNames = "AT.20260314.060001,UNTIL.20260314.060101,ON.1.PAY,BY.1.bert"
	summaryNames    = "AT.20260314.060002,ON.1.PAY,BY.1.several%20holds"
)

func TestHolds_SamePattern_AddUp(t *testing.T) {
	t.Parallel()
	qmgr, conn := newNamelists(t)
	qmgr.must(conn.KeepHold(t.Context(), audit))
	qmgr.wantHolds(auditNames, audit)
	for range 2 {
		qmgr.must(conn.KeepHold(t.Context(), deployment))
		qmgr.wantHolds(summaryNames, audit, deployment)
	}
	qmgr.must(conn.DropOneHold(t.Context(), &audit))
	qmgr.wantHolds(deploymentNames, deployment)
	qmgr.must(conn.DropOneHold(t.Context(), &deployment))
	if len(qmgr.rows) > 0 {
		t.Errorf("left %v", qmgr.rows)
	}
}

// Version 43831b95 overwrites the main record to set a hold, and deletes it to release the hold.
func TestHolds_BesideAnEarlierVersion(t *testing.T) {
	t.Parallel()
	qmgr, conn := newNamelists(t)
	earlierHold := map[string]string{"NAMELIST": mainRecord, "NAMES": deploymentNames, "DESCR": "deployment"}
	repair := func() {
		for _, pattern := range HoldsToRepair(qmgr.all()) {
			qmgr.must(conn.RepairHolds(t.Context(), pattern))
		}
	}
	qmgr.rows[mainRecord] = earlierHold
	qmgr.wantHolds(deploymentNames, deployment)
	qmgr.must(conn.KeepHold(t.Context(), audit))
	qmgr.wantHolds(summaryNames, audit, deployment)

	delete(qmgr.rows, mainRecord)
	if holds := HoldsIn(qmgr.all()); len(holds) > 0 {
		t.Errorf("released, but still held: %v", holds)
	}
	qmgr.must(conn.KeepHold(t.Context(), audit))
	qmgr.wantHolds(auditNames, audit)

	qmgr.rows[mainRecord] = earlierHold
	repair()
	qmgr.wantHolds(summaryNames, audit, deployment)

	delete(qmgr.rows, mainRecord)
	if repair(); len(qmgr.rows) > 0 {
		t.Errorf("left %v", qmgr.rows)
	}
}
