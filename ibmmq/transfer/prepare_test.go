package transfer

import (
	"testing"

	"github.com/situationd/situationd/mqengine/api"
)

func TestTransfer_PreparedUnitMovesOnlyByItsCommit(t *testing.T) {
	t.Parallel()
	step := func(s api.TransferStep) func(*Mover) error {
		return func(m *Mover) error {
			_, err := m.Transfer(&api.TransferReq{From: "Q", DryRun: s == api.TransferWhole, Step: s})
			return err
		}
	}
	for name, tt := range map[string]struct {
		next  func(*Mover) error
		moved bool
	}{
		"commit":       {step(api.TransferCommit), true},
		"back out":     {step(api.TransferBackOut), false},
		"another unit": {step(api.TransferWhole), false},
		"disconnect":   {(*Mover).Abandon, false},
	} {
		conn := newFakeConn(3)
		m, last := NewMover(conn, "QM1"), conn.messages[2]
		res, err := m.Transfer(&api.TransferReq{From: "Q", To: "Q", Max: 50, Start: true, Step: api.TransferPrepare})
		if err != nil || len(res.Moved) != 3 || res.Moved[2].QMgr != "QM2" || !last.taken || last.moved {
			t.Fatalf("prepared: %+v, %v; the last message: %+v", res, err, last)
		}
		if err := tt.next(m); err != nil || last.taken || last.moved != tt.moved {
			t.Errorf("%s: %v; the last message: %+v", name, err, last)
		}
		if step(api.TransferCommit)(m) == nil {
			t.Errorf("%s: a commit without a prepared unit succeeds", name)
		}
	}
}
