package store_test

import (
	"encoding/binary"
	"errors"
	"fmt"
	"syscall"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/situationd/situationd/mqengine/store"
)

// deepQueue is a queue depth greater than Load's read-ahead.
const deepQueue = 10_000

// withDeepQueue makes a store whose tables have a record and a deep queue.
func withDeepQueue(t *testing.T) *vfs.MemFS {
	t.Helper()
	u := &store.Unit{Sync: true}
	u.SetRecord("qmgr", []byte("QM1"))
	for seq := range uint64(deepQueue) {
		u.SetMessage(1, seq, binary.AppendUvarint(nil, seq))
	}
	fs := crashableFS()
	for _, u := range []*store.Unit{u, {}} { // the second open turns the log into tables
		s := openDir(t, "qm", store.Options{FS: fs})
		if err := errors.Join(s.Apply(u), s.Close()); err != nil {
			t.Fatal(err)
		}
	}
	return fs
}

// orderVisitor expects the headers of withDeepQueue in order. It fails at sequence number failAt.
type orderVisitor struct{ seen, failAt uint64 }

var errRefused = errors.New("refused")

func (*orderVisitor) Record(string, []byte) error { return nil }

func (v *orderVisitor) Message(_ uint32, seq uint64, header []byte) (store.BodyID, error) {
	if n, _ := binary.Uvarint(header); seq != v.seen || n != seq {
		return 0, fmt.Errorf("message %d has the header of %d, want %d", seq, n, v.seen)
	}
	if v.seen++; seq >= v.failAt {
		return 0, errRefused
	}
	return 0, nil
}

func TestLoad_VisitorFails_EndsThere(t *testing.T) {
	t.Parallel()
	fs := withDeepQueue(t)
	for _, failAt := range []uint64{0, deepQueue / 2, deepQueue - 1} {
		s, err := store.OpenPebble("qm", store.Options{FS: fs})
		if err != nil {
			t.Fatal(err)
		}
		v := &orderVisitor{failAt: failAt}
		if _, err := s.Load(v); !errors.Is(err, errRefused) || v.seen != failAt+1 {
			t.Errorf("message %d refused: %d were visited, %v", failAt, v.seen, err)
		}
		if err := s.Close(); err != nil { // an open iterator would be an error
			t.Fatal(err)
		}
	}
}

// The guard blocks a goroutine forever when its table read fails. That must not be the caller of Load.
func TestLoad_AnyReadFails_ReturnsTheError(t *testing.T) {
	t.Parallel()
	whole, failed := withDeepQueue(t), 0
	for n := int64(1); ; n++ {
		f := &faultyFS{kind: errorfs.OpIsRead}
		s, err := store.OpenPebble("qm", store.Options{FS: errorfs.Wrap(copyOf(t, whole), errorfs.InjectorFunc(f.inject))})
		if err != nil {
			t.Fatal(err)
		}
		f.at.Store(f.count.Load() + n)
		v := &orderVisitor{failAt: deepQueue}
		_, err = s.Load(v)
		hit := f.hit.Load()
		_ = s.Close() // the fault may hit Close
		switch {
		case errors.Is(err, syscall.EIO):
			failed++
		case err != nil || v.seen != deepQueue:
			t.Fatalf("read %d fails: %d messages, %v; want all or EIO", n, v.seen, err)
		}
		if !hit {
			break
		}
	}
	if failed < 3 {
		t.Errorf("only %d loads failed: the tables were not read", failed)
	}
}
