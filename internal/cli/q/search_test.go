package q

import (
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
)

func TestSearch_FindsAMessageThatReturnsBeforeItsCursor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx := t.Context()
		check := func(err error) {
			t.Helper()
			if err != nil {
				t.Fatal(err)
			}
		}
		qm, err := mqengine.NewMemory(ctx, "QM1", "DEFINE QLOCAL(Q)")
		check(err)
		defer qm.Close()
		check(qm.Put(ctx, "Q", []byte("order")))
		check(qm.Put(ctx, "Q", []byte("other")))
		holder, err := qm.Connect(ctx, api.Appl{})
		check(err)
		h, _, err := holder.Open(ctx, mqi.OD{ObjectName: "Q"}, mqi.MQOO_INPUT_SHARED)
		check(err)
		_, err = holder.Get(ctx, h, mqi.MD{}, mqi.GMO{Options: mqi.MQGMO_SYNCPOINT, MaxLength: -1})
		check(err)
		time.AfterFunc(time.Second, func() { _ = holder.Back(ctx) })

		options, err := Parse(strings.Fields("-IQ -horder -w60"))
		check(err)
		conn, err := qm.Connect(ctx, api.Appl{})
		check(err)
		began, foundAfter := time.Now(), time.Duration(0)
		out := &fakeOutput{room: 9, onWrite: func() { foundAfter = time.Since(began) }}
		r := &qRun{qOptions: options, env: &cmdutil.Env{Stdout: out, Stderr: io.Discard}, conn: conn, to: conn}
		check(r.run(ctx))
		waited := (time.Since(began) - foundAfter).Round(time.Second)
		if out.written != 1 || foundAfter > 2*rescanInterval || waited != time.Minute {
			t.Errorf("q has written %d messages after %s, and then waited %s", out.written, foundAfter, waited)
		}
	})
}
