package store

import (
	"errors"
	"io"
	"os"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// guard wraps the database's file system. The first failed write, sync, rename or background read fails the
// store permanently. After a failed sync the kernel may have dropped the unwritten data, so a retry could
// report success for lost bytes. Nothing is written after a failure, as if the process had exited.
//
// The database never sees the error. Its error paths may panic in one of its own goroutines or unlock a mutex
// that is not locked, and either would crash the process. Instead, writes to the log, manifest and folder
// appear to succeed, so that Apply returns. A goroutine that writes or reads a table blocks forever. Callers
// still get the error, because Apply and Body check for a failure before they return.
//
// A database with a blocked goroutine is never closed; only its files are. It leaks memory but uses no CPU.
type guard struct {
	vfs.FS
	fail func(op, path string, err error) error // records the failure and returns err
	err  func() error                           // not nil once the store has failed

	opening atomic.Bool // the database is opening, in a goroutine that is safe to block
	running atomic.Bool // the database is open; errors are hidden from it
	discard *vfs.MemFS  // receives the files that are created after a failure

	mu        sync.Mutex
	open      map[io.Closer]struct{}
	abandoned bool
	frozen    chan struct{} // closed when a goroutine is blocked forever
	freeze    sync.Once
}

func newGuard(fs vfs.FS, fail func(op, path string, err error) error, err func() error) *guard {
	return &guard{
		FS: fs, fail: fail, err: err, discard: vfs.NewMem(),
		open: map[io.Closer]struct{}{}, frozen: make(chan struct{}),
	}
}

// write runs one operation that changes the file system. done is false with a nil error if the operation
// was skipped or its error is hidden.
func (g *guard) write(op, path string, f func() error) (done bool, err error) {
	if err = g.err(); err == nil {
		if err = f(); err == nil {
			return true, nil
		}
		err = g.fail(op, path, err)
	}
	switch {
	case isTable(path):
		g.blockForever() // also while opening: a failed flush is retried immediately
	case g.running.Load():
		return false, nil
	case g.opening.Load():
		g.blockForever() // on an error the database would clean up while a compaction may still be running
	}
	return false, err
}

func isTable(path string) bool {
	return strings.HasSuffix(path, ".sst") || isBlob(path)
}

func isBlob(path string) bool { return strings.HasSuffix(path, ".blob") }

// blockForever closes frozen and never returns.
func (g *guard) blockForever() {
	g.freeze.Do(func() { close(g.frozen) })
	select {}
}

// abandon closes everything that is still open.
func (g *guard) abandon() error {
	g.mu.Lock()
	left := make([]io.Closer, 0, len(g.open))
	for c := range g.open {
		left = append(left, c)
	}
	g.open, g.abandoned = nil, true
	g.mu.Unlock()
	var errs []error
	for _, c := range left {
		errs = append(errs, c.Close())
	}
	return errors.Join(errs...)
}

func (g *guard) track(c io.Closer) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.abandoned {
		return errors.Join(ErrClosed, c.Close())
	}
	g.open[c] = struct{}{}
	return nil
}

// untrack forgets c and reports whether the caller must close it.
func (g *guard) untrack(c io.Closer) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	_, ours := g.open[c]
	delete(g.open, c)
	return ours
}

func (g *guard) file(f vfs.File, path string) (vfs.File, error) {
	gf := &guardFile{handle: handle{file: f}, g: g, path: path}
	if err := g.track(&gf.handle); err != nil {
		return nil, err
	}
	return gf, nil
}

// create runs an operation that returns a new file. After a failure it returns a dummy file in memory.
func (g *guard) create(op, path string, open func() (vfs.File, error)) (vfs.File, error) {
	var f vfs.File
	done, err := g.write(op, path, func() (err error) { f, err = open(); return err })
	if err == nil && !done {
		f, err = g.discard.Create("nowhere", vfs.WriteCategoryUnspecified)
	}
	if err != nil {
		return nil, err
	}
	return g.file(f, path)
}

func (g *guard) Create(name string, c vfs.DiskWriteCategory) (vfs.File, error) {
	return g.create("create", name, func() (vfs.File, error) { return g.FS.Create(name, c) })
}

func (g *guard) ReuseForWrite(from, to string, c vfs.DiskWriteCategory) (vfs.File, error) {
	return g.create("reuse", to, func() (vfs.File, error) { return g.FS.ReuseForWrite(from, to, c) })
}

func (g *guard) OpenReadWrite(name string, c vfs.DiskWriteCategory, o ...vfs.OpenOption) (vfs.File, error) {
	return g.create("open", name, func() (vfs.File, error) { return g.FS.OpenReadWrite(name, c, o...) })
}

// Open blocks forever on a table once the store has failed. Otherwise the database would retry a damaged
// table in a busy loop for the life of the process.
func (g *guard) Open(name string, o ...vfs.OpenOption) (vfs.File, error) {
	if isTable(name) && g.running.Load() && g.err() != nil {
		g.blockForever()
	}
	f, err := g.FS.Open(name, o...)
	if err != nil {
		return nil, g.readFailed("open", name, err)
	}
	if isBlob(name) {
		if err := checkBlobFooter(f); err != nil {
			_ = g.fail("open", name, err)
			_ = f.Close()    // read-only
			g.blockForever() // also while opening: the database would panic
		}
	}
	return g.file(f, name)
}

// readFailed handles a read error. For a table of an open database, it fails the store and blocks forever.
func (g *guard) readFailed(op, path string, err error) error {
	if errors.Is(err, io.EOF) || !isTable(path) || !g.running.Load() {
		return err
	}
	_ = g.fail(op, path, err)
	g.blockForever()
	return err
}

func (g *guard) OpenDir(name string) (vfs.File, error) {
	f, err := g.FS.OpenDir(name)
	if err != nil {
		return nil, err
	}
	return g.file(f, name)
}

func (g *guard) Rename(from, to string) error {
	_, err := g.write("rename", from, func() error { return g.FS.Rename(from, to) })
	return err
}

func (g *guard) Link(from, to string) error {
	_, err := g.write("link", from, func() error { return g.FS.Link(from, to) })
	return err
}

func (g *guard) MkdirAll(dir string, perm os.FileMode) error {
	_, err := g.write("create folder", dir, func() error { return g.FS.MkdirAll(dir, perm) })
	return err
}

// Remove does not fail the store: an extra file loses no data, and the database retries at the next start.
// After a failure nothing is removed, because the database wrongly assumes that it has written the file's
// contents elsewhere.
func (g *guard) Remove(name string) error {
	if g.running.Load() && g.err() != nil {
		return nil
	}
	return g.FS.Remove(name)
}

func (g *guard) Lock(name string) (io.Closer, error) {
	l, err := g.FS.Lock(name)
	if err != nil {
		return nil, err
	}
	if err := g.track(l); err != nil {
		return nil, err
	}
	return &guardLock{g: g, lock: l}, nil
}

func (g *guard) Unwrap() vfs.FS { return g.FS }

type guardLock struct {
	g    *guard
	lock io.Closer
}

func (l *guardLock) Close() error {
	if !l.g.untrack(l.lock) {
		return nil
	}
	return l.lock.Close()
}
