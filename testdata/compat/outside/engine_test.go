package outside

import (
	"context"
	"testing"

	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/mqengine/qmgr"
)

// A program that embeds a queue manager through the recorded version's API can still put and get a message.
func TestEngine_PutAndGet(t *testing.T) {
	data := t.TempDir()
	if err := mqengine.Create(t.Context(), mqengine.CreateOptions{Data: data, Name: "QM1"}); err != nil {
		t.Fatal(err)
	}
	folder, err := mqengine.Folder(data, "QM1")
	if err != nil {
		t.Fatal(err)
	}
	qm, err := mqengine.Start(t.Context(), mqengine.Options{Name: "QM1", Folder: folder})
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := qm.Stop(context.Background()); err != nil {
			t.Error(err)
		}
	}()
	conn, err := qm.Connect(t.Context(), qmgr.Appl{Tag: "outside"})
	if err != nil {
		t.Fatal(err)
	}
	command, refusal := mqsc.Parse("DEFINE QLOCAL(ORDERS)")
	if refusal != nil {
		t.Fatal(refusal)
	}
	if _, err := conn.Command(t.Context(), command); err != nil {
		t.Fatal(err)
	}
	od := mqi.OD{ObjectName: "ORDERS"}
	if _, err := conn.Put1(t.Context(), od, &mqengine.Message{MD: mqi.NewMD(), Body: []byte("hello")}, mqi.PMO{}); err != nil {
		t.Fatal(err)
	}
	queue, _, err := conn.Open(t.Context(), od, mqi.MQOO_INPUT_SHARED)
	if err != nil {
		t.Fatal(err)
	}
	got, err := conn.Get(t.Context(), queue, mqi.NewMD(), mqi.GMO{MaxLength: -1})
	if err != nil {
		t.Fatal(err)
	}
	if string(got.Body) != "hello" {
		t.Errorf("got %q", got.Body)
	}
	if err := conn.Disconnect(t.Context()); err != nil {
		t.Error(err)
	}
}
