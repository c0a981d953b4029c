package mover

import (
	"context"
	"testing"

	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/internal/backend/backendtest"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

func TestReadConnections_FindsAMoveUntilItsCommit(t *testing.T) {
	t.Parallel()
	for _, environ := range [][]string{nil, {"MQSTANDIN_NO_FILTERS=1"}} {
		p := backendtest.NewPair(t, "").UseLibrary(t, environ...)
		md := mqi.NewMD()
		md.Persistence = mqi.MQPER_PERSISTENT
		p.PutCopies(t, []*local.Message{{MD: md}})
		p.Lower(t)
		backendtest.Open(t, backendtest.ConnectApp(t, p.QM2, ""), "DCQ1", mqi.MQOO_INPUT_SHARED|mqi.MQOO_SAVE_ALL_CONTEXT|mqi.MQOO_BROWSE|mqi.MQOO_INQUIRE)
		conn, _, _ := p.Link.Conn()
		carrier, err := conn.(*ibmmq.Conn).Library().Carrier(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = carrier.Disconnect(context.Background()) })
		after := func(step api.TransferStep) []Connection {
			res, err := carrier.Transfer(t.Context(), api.TransferReq{From: "DCQ1", To: "DCQ1", Max: 1, BesideReaders: true, Step: step})
			if err != nil || len(res.Moved) != 1 {
				t.Fatalf("step %v: %+v, %v", step, res, err)
			}
			found, err := New(p.Link, p.Ledger, Options{}).ReadConnections(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			return found
		}
		if found := after(api.TransferPrepare); len(found) != 1 || found[0].Queue != "DCQ1" || found[0].Unit == "" {
			t.Errorf("%v: before the commit: %+v", environ, found)
		}
		if found := after(api.TransferCommit); len(found) != 0 {
			t.Errorf("%v: after the commit: %+v", environ, found)
		}
	}
}
