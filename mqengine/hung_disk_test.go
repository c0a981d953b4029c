package mqengine

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/mqengine/store"
)

// stallingStore takes a minute for the next write, once it is armed.
type stallingStore struct {
	*store.Memory
	isArmed atomic.Bool
}

func (s *stallingStore) Apply(u *store.Unit) error {
	if s.isArmed.Swap(false) {
		<-time.After(time.Minute)
	}
	return s.Memory.Apply(u)
}

func TestHungDisk_DaemonIsToldAndApplicationsWait(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		ctx, disk := context.Background(), &stallingStore{Memory: newMemoryStore(t)}
		q, err := Start(ctx, Options{Name: "QM1", Store: disk, Network: noNetwork{}})
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = q.Stop(ctx) }()
		command := func(owner, text string) error {
			conn, err := q.Connect(ctx, api.Appl{Owner: owner})
			if err != nil {
				return err
			}
			t.Cleanup(func() { _ = conn.Disconnect(ctx) })
			cmd, _ := mqsc.Parse(text)
			_, err = conn.Command(ctx, cmd)
			return err
		}
		synctest.Wait()
		disk.isArmed.Store(true)
		waiting := make(chan error, 3)
		go func() { waiting <- command("", "DEFINE QLOCAL(A)") }()
		synctest.Wait()
		if err := command("daemon", "DISPLAY QMGR"); !errors.Is(err, mqi.MQRC_RESOURCE_PROBLEM) {
			t.Errorf("an inquiry from the start of the write: %v", err)
		}
		go func() { waiting <- command("", "DISPLAY QMGR") }()
		go func() { waiting <- command("daemon", "DEFINE QLOCAL(B)") }()
		if err := command("daemon", "DISPLAY QMGR"); !errors.Is(err, mqi.MQRC_RESOURCE_PROBLEM) || !strings.Contains(err.Error(), "QM1's disk hangs") {
			t.Errorf("the daemon's inquiry: %v", err)
		}
		for range cap(waiting) {
			if err := <-waiting; err != nil {
				t.Errorf("a call that must wait: %v", err)
			}
		}
		if err := command("daemon", "DISPLAY QMGR"); err != nil {
			t.Errorf("after the disk's return: %v", err)
		}
	})
}
