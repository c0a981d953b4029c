package daemon

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// slowConn blocks each ALTER until release is closed.
type slowConn struct {
	local.Conn
	altering, release, gone chan struct{}
}

func (c *slowConn) Command(ctx context.Context, cmd *mqsc.Command) (mqsc.Result, error) {
	if cmd.Verb == "ALTER" {
		close(c.altering)
		<-c.release
	}
	return c.Conn.Command(ctx, cmd)
}

func (c *slowConn) Disconnect(ctx context.Context) error {
	close(c.gone)
	return c.Conn.Disconnect(ctx)
}

// An offline command that is interrupted during a change keeps its connection until the change is complete.
func TestOffline_Interrupted_FinishesRunningChange(t *testing.T) {
	t.Parallel()
	w := newFixture(t, hostedFile, idleRules)
	d := w.start(Options{})
	w.eventually("put DISABLED done", func() bool { return slices.Contains(w.results(d.Daemon), "put DISABLED done") })
	if err := d.stop(); err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) { interruptRevert(t, w.dir) })
}

func interruptRevert(t *testing.T, dir string) {
	o, err := OpenOffline(dir, "QM2", hclog.NewNullLogger())
	if err != nil {
		t.Fatal(err)
	}
	// The hosted queue manager has sockets, so one in memory takes its place on virtual time.
	qm, err := mqengine.NewMemory(t.Context(), "QM2", "DEFINE QLOCAL(Q) PUT(DISABLED)")
	if err != nil {
		t.Fatal(err)
	}
	dialer, err := o.dialer(qm)
	if err != nil {
		t.Fatal(err)
	}
	journal, err := o.openJournal()
	if err != nil {
		t.Fatal(err)
	}
	slow := &slowConn{altering: make(chan struct{}), release: make(chan struct{}), gone: make(chan struct{})}
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	ended := make(chan error)
	go func() {
		_, err := o.runRevert(ctx, func(ctx context.Context) (backend.Conn, error) {
			conn, err := dialer.Dial(ctx)
			if err != nil {
				return nil, err
			}
			slow.Conn = conn.(local.Conn)
			return slow, nil
		}, journal, "anna", apitype.RevertRequest{All: true})
		ended <- err
	}()
	<-slow.altering
	interrupt()
	select {
	case <-slow.gone:
		t.Error("the connection was closed while the ALTER was still running")
	case <-time.After(time.Second): // on virtual time, so everything else has run by now
	}
	close(slow.release)
	if err := <-ended; !errors.Is(err, context.Canceled) {
		t.Errorf("runRevert returned %v, want context.Canceled", err)
	}
	<-slow.gone
	if left, err := o.Lowered(); err != nil || len(left.Lowered) != 0 {
		t.Errorf("still lowered: %+v, %v", left, err)
	}
	if err := errors.Join(journal.Close(), qm.Close(), o.Close()); err != nil {
		t.Error(err)
	}
}
