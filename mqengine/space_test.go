package mqengine

import (
	"bytes"
	"errors"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/store"
)

// fillingStore is a store that reaches its reserve after limit bytes of bodies.
type fillingStore struct {
	*store.Memory
	written atomic.Int64
	limit   atomic.Int64
}

func (f *fillingStore) Apply(u *store.Unit) error {
	for i := range u.Ops {
		if op := &u.Ops[i]; op.Kind == store.OpSetBody {
			f.written.Add(int64(len(op.Value)))
		}
	}
	return f.Memory.Apply(u)
}

func (f *fillingStore) Space() error {
	if f.written.Load() > f.limit.Load() {
		return store.ErrLowSpace
	}
	return nil
}

// Fast puts must not use up the reserve between two periodic checks. Puts are refused soon after the reserve is
// reached, gets still work, and puts resume when there is room.
func TestQueueManager_DiskFillsUpFast_PutsAreRefusedWithinTheReserve(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	s := &fillingStore{Memory: newMemoryStore(t)}
	s.limit.Store(20 << 20)
	q, err := Start(testContext(t), Options{Name: "QM1", Store: s, Network: noNetwork{}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = q.Stop(testContext(t)) })
	c := connectTo(t, q)
	run(t, c, "DEFINE QLOCAL(Q) MAXDEPTH(1000000)")
	h := open(t, c, "Q", mqi.MQOO_OUTPUT|mqi.MQOO_INPUT_SHARED)
	body := strings.Repeat("x", 256<<10)
	for err == nil && s.written.Load() < 500<<20 {
		_, err = c.Put(testContext(t), h, message(body), mqi.PMO{})
	}
	if !errors.Is(err, mqi.MQRC_Q_SPACE_NOT_AVAILABLE) {
		t.Fatalf("after %d bytes: %v, want 2056", s.written.Load(), err)
	}
	// Allow for the bytes between two checks, and for the turns in flight.
	if over := s.written.Load() - s.limit.Load(); over > spaceBytes+4*turnBytes {
		t.Errorf("%d bytes were written beyond the reserve", over)
	}
	wantGet(t, c, h, body, 0)
	s.limit.Store(1 << 40)
	eventually(t, "puts are accepted again", func() bool {
		_, err := c.Put(testContext(t), h, message(body), mqi.PMO{})
		return err == nil
	})
}

// Room returns the bytes left above the reserve.
func (f *fillingStore) Room() int64 { return f.limit.Load() - f.written.Load() }

// If a unit of work outgrows the free space, its puts are refused, and the commit of the accepted puts
// succeeds.
func TestQueueManager_UnitLargerThanTheDisk_PutsAreRefused(t *testing.T) {
	t.Parallel()
	s := &fillingStore{Memory: newMemoryStore(t)}
	s.limit.Store(20 << 20)
	q, err := Start(testContext(t), Options{Name: "QM1", Store: s, Network: noNetwork{}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = q.Stop(testContext(t)) })
	c := connectTo(t, q)
	run(t, c, "DEFINE QLOCAL(Q)")
	h := open(t, c, "Q", outputAndInput)
	eventually(t, "the disk was checked", func() bool { return q.actor.space.room.Load() > 0 })
	n := 0
	for ; err == nil && n < 100; n++ {
		_, err = c.Put(testContext(t), h, message(strings.Repeat("x", 1<<20)), mqi.PMO{Options: mqi.MQPMO_SYNCPOINT})
	}
	if !errors.Is(err, mqi.MQRC_Q_SPACE_NOT_AVAILABLE) || n > 11 {
		t.Errorf("after %d MiB: %v, want 2056 after 10", n, err)
	}
	if err := c.Commit(testContext(t)); err != nil {
		t.Error(err)
	}
	if st, _ := statusOf(t, c, "Q"); st.CurDepth != n-1 {
		t.Errorf("depth %d, %d were taken", st.CurDepth, n-1)
	}
}

// spaceErrorStore is a store whose Space returns err.
type spaceErrorStore struct {
	*store.Memory
	err error
}

func (u *spaceErrorStore) Space() error { return u.err }

// A failed check of the disk does not clear the low-space state.
func TestQueueManager_SpaceCheckFails_StateIsKept(t *testing.T) {
	t.Parallel()
	var logged bytes.Buffer
	s := &spaceErrorStore{Memory: newMemoryStore(t)}
	q := &QueueManager{store: s, mailbox: newMailbox(), actor: &actor{space: newSpaceGauge()}}
	q.errorLog = openErrorLog("", hclog.New(&hclog.LoggerOptions{Output: &logged}))
	for _, err := range []error{store.ErrLowSpace, errors.New("statfs: input/output error")} {
		s.err = err
		q.checkDisk()
	}
	if !q.actor.space.low.Load() || !strings.Contains(logged.String(), "input/output error") || strings.Contains(logged.String(), "enough") {
		t.Errorf("low is %v, and the log says\n%s", q.actor.space.low.Load(), logged.String())
	}
	s.err = nil
	if q.checkDisk(); q.actor.space.low.Load() || !strings.Contains(logged.String(), "enough") {
		t.Errorf("with room again low is %v, and the log says\n%s", q.actor.space.low.Load(), logged.String())
	}
}

// fullStore fails like a store whose reserve another program has taken.
type fullStore struct {
	*store.Memory
	isFull atomic.Bool
}

func (f *fullStore) Apply(u *store.Unit) error {
	if f.isFull.Load() {
		return syscall.ENOSPC
	}
	return f.Memory.Apply(u)
}

func TestQueueManager_ReserveIsGone_SaysHowToStartAgain(t *testing.T) {
	t.Parallel()
	s := &fullStore{Memory: newMemoryStore(t)}
	q, err := Start(testContext(t), Options{Name: "QM1", Store: s, Network: noNetwork{}})
	if err != nil {
		t.Fatal(err)
	}
	run(t, connectTo(t, q), "DEFINE QLOCAL(Q) DEFPSIST(YES)")
	if err := q.Put(testContext(t), "Q", []byte("kept")); err != nil {
		t.Fatal(err)
	}
	s.isFull.Store(true)
	if q.Put(testContext(t), "Q", []byte("refused")) == nil {
		t.Error("a put has succeeded on a full disk")
	}
	if err := q.Close(); err == nil || !strings.Contains(err.Error(), "free more than 64 MiB") {
		t.Errorf("it ends with: %v", err)
	}
	if q, err = Start(testContext(t), Options{Name: "QM1", Store: s.Reopen(), Network: noNetwork{}}); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = q.Close() })
	c := connectTo(t, q)
	wantGet(t, c, open(t, c, "Q", mqi.MQOO_INPUT_SHARED), "kept", 0)
}
