package store

import (
	"bytes"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// lockName is the database's lock file. It makes a second open fail cleanly, in any process. The process
// that hosts the queue manager holds a separate lock.
const lockName = "LOCK"

// These sizes keep an empty queue manager small. Memory tables start at 256 KiB and grow to memTable only
// under load. Two of them stay in memory afterwards. Each has a log file. A sync is cheaper once log files
// are reused, and small tables reach that point sooner.
const (
	memTable   = 4 << 20
	blockCache = 2 << 20
	openFiles  = 256
	unflushed  = 4  // unflushed data, in memory tables, at which Apply blocks
	sublevels  = 24 // overlapping files per read at which Apply blocks
	closeWait  = 5 * time.Second
	blobAge    = time.Minute // minimum age at which a blob file is rewritten without its deleted bodies
)

// DefaultReserve is the disk space kept free for gets and for a clean shutdown.
const DefaultReserve = 64 << 20

// Options configure a Pebble. The zero value is valid.
type Options struct {
	// FS is the file system; nil means the operating system's. Tests use it to inject faults.
	FS vfs.FS
	// Reserve is the number of bytes to keep free. Below it, Space returns ErrLowSpace. 0 means
	// DefaultReserve, and a negative value means no reserve.
	Reserve int64
	// MustExist refuses to create a store.
	MustExist bool
	// Log receives lines that an operator should read. Optional.
	Log func(line string)

	// Tests set small values, so that a little data exercises every part of the database.
	memTable uint64
	blobAge  time.Duration
}

// Pebble is the durable Store: one pebble database in one folder.
//
// The database must never exit the process, which may host other queue managers and the daemon. A fatal
// database error therefore fails only this store: Apply returns ErrFailed, the Failed channel is closed,
// and the caller must close the store.
type Pebble struct {
	dir     string
	opt     Options
	guard   *guard
	db      *pebble.DB
	lock    *pebble.Lock
	cache   *pebble.Cache
	stall   stall
	failure failure

	reading  sync.RWMutex // held shared by Body; Close waits for it
	applying sync.Mutex   // one Apply at a time; Close waits for it
	closed   bool         // written with both locks held
	loaded   bool         // guarded by applying
	space    space
}

var _ Store = (*Pebble)(nil)

// OpenPebble opens the store in dir, or creates it. Errors name the folder.
func OpenPebble(dir string, opt Options) (*Pebble, error) {
	if opt.FS == nil {
		opt.FS = vfs.Default
	}
	if opt.Reserve == 0 {
		opt.Reserve = DefaultReserve
	}
	if opt.memTable == 0 {
		opt.memTable = memTable
	}
	if opt.blobAge == 0 {
		opt.blobAge = blobAge
	}
	p := &Pebble{dir: dir, opt: opt}
	p.failure.init(opt.Log)
	p.stall.init(&p.failure)
	p.guard = newGuard(opt.FS, p.failure.fileSystem, p.failure.get)
	if err := p.open(); err != nil {
		if failed := p.failure.get(); failed != nil && !errors.Is(err, ErrFailed) {
			err = failed // report the original cause
		}
		return nil, fmt.Errorf("open store %s: %w", dir, errors.Join(err, p.guard.abandon()))
	}
	return p, nil
}

func (p *Pebble) open() (err error) {
	if err := makeDir(p.guard, p.dir); err != nil {
		return err
	}
	if p.lock, err = pebble.LockDirectory(p.dir, p.guard); err != nil {
		return fmt.Errorf("it is open already: %w", err)
	}
	state, err := readFormat(p.guard, p.dir)
	if err != nil {
		return err
	}
	if state != formatCurrent {
		if p.opt.MustExist {
			return ErrMissing
		}
		if err := clearUnfinished(p.guard, p.dir); err != nil {
			return err
		}
		if err := beginFormat(p.guard, p.dir); err != nil {
			return err
		}
	}
	if state == formatCurrent {
		if err := verifyFiles(p.guard, p.dir); err != nil {
			return err
		}
	}
	if err := p.openDB(state == formatCurrent); err != nil {
		if state == formatCurrent {
			err = markDamage(err)
		}
		return err
	}
	if state != formatCurrent {
		return finishFormat(p.opt.FS, p.dir)
	}
	return nil
}

// openDB opens the database in a separate goroutine, because opening may never return. The database retries
// a failed flush until it succeeds, and on a full disk it never does.
func (p *Pebble) openDB(exists bool) error {
	p.cache = pebble.NewCache(blockCache)
	defer p.cache.Unref() // the database keeps its own reference
	type answer struct {
		db  *pebble.DB
		err error
	}
	opened := make(chan answer, 1)
	o := p.options(exists)
	p.guard.opening.Store(true)
	go func() {
		var a answer
		defer func() {
			if r := recover(); r != nil {
				a.err = p.failure.set(fmt.Errorf("database panicked while opening: %v", r))
			}
			opened <- a
		}()
		a.db, a.err = pebble.Open(p.dir, o)
	}()
	select {
	case a := <-opened:
		if a.err != nil {
			return a.err
		}
		p.db = a.db
	case <-p.guard.frozen:
		return p.failure.get()
	}
	p.guard.running.Store(true)
	if err := p.failure.get(); err != nil {
		return err
	}
	return p.checkBlobCount()
}

// checkBlobCount fails the store if blob files are missing. The database checks only for missing tables.
func (p *Pebble) checkBlobCount() error {
	names, err := p.opt.FS.List(p.dir)
	if err != nil {
		return err
	}
	found := uint64(0)
	for _, name := range names {
		if isBlob(name) {
			found++
		}
	}
	if live := p.db.Metrics().BlobFiles.LiveCount; live > found {
		return p.failure.set(&damageError{fmt.Errorf("%d of %d files of message bodies are missing", live-found, live)})
	}
	return nil
}

func (p *Pebble) options(exists bool) *pebble.Options {
	o := &pebble.Options{
		FS:                 bufferedTables{p.guard},
		Lock:               p.lock,
		Cache:              p.cache,
		ErrorIfNotExists:   exists,
		FormatMajorVersion: pebble.FormatValueSeparation,
		MaxOpenFiles:       openFiles,
		MemTableSize:       p.opt.memTable,
		// The database's own write stall cannot be interrupted when the disk fails. p.stall blocks earlier, so
		// these limits are never reached.
		MemTableStopWritesThreshold: 16 * unflushed,
		L0StopWritesThreshold:       1 << 20,
		// The statistics collector retries a damaged table in a busy loop, and panics in its own goroutine if
		// the database is closed meanwhile.
		DisableTableStats: true,
		Logger:            databaseLog{&p.failure},
		EventListener:     p.listener(),
	}
	o.Experimental.FileCacheShards = 1
	// Do not split flushes: each file costs a sync, which delays the log's syncs.
	o.TargetFileSizes[0], o.TargetFileSizes[1] = unflushed*memTable, memTable
	o.FlushSplitBytes = 1 << 30
	// Merge any two files that overlap. A chain of files in which each overlaps only the next also counts
	// towards sublevels, so with a higher threshold Apply could wait forever for a merge.
	o.L0CompactionThreshold = 4
	// A flush writes bodies to separate blob files. Compaction then moves only their keys, and a key scan does
	// not read them.
	o.Experimental.ValueSeparationPolicy = func() pebble.ValueSeparationPolicy {
		return pebble.ValueSeparationPolicy{
			Enabled: true, MinimumSize: 512, MaxBlobReferenceDepth: 10,
			RewriteMinimumAge: p.opt.blobAge, TargetGarbageRatio: 0.5,
		}
	}
	o.Experimental.SpanPolicyFunc = spanPolicy
	o.CompactionConcurrencyRange = func() (int, int) {
		if p.failure.get() != nil {
			// Stop compacting: a compaction that hits a damaged table is retried immediately and forever.
			// 0 is not possible, because the database divides by this value.
			return -1, -1
		}
		return 1, 1
	}
	return o
}

// spanPolicy stores all values except bodies next to their keys, because a restart reads them all. It also
// gives each space its own tables. A table with a few headers and a channel's record would overlap all
// headers between them, and merging it would rewrite those headers.
func spanPolicy(key []byte) (policy pebble.SpanPolicy, end []byte, err error) {
	if len(key) == 0 || Space(key[0]) != SpaceBody {
		policy.ValueStoragePolicy = pebble.ValueStorageLowReadLatency
	}
	for _, s := range [...]Space{SpaceBody, SpaceMessage, SpaceRecord} {
		if lower, _ := s.bounds(); bytes.Compare(key, lower) < 0 {
			return policy, lower, nil
		}
	}
	return policy, nil, nil
}

// Failed returns a channel that is closed when the store has failed and accepts no more units.
func (p *Pebble) Failed() <-chan struct{} { return p.failure.done }

// Err returns the reason why the store failed, or nil.
func (p *Pebble) Err() error { return p.failure.get() }

// failIfDamaged fails the store if err indicates damage. The database is then never used or closed again.
// Closing it would take the files away from a compaction that is retrying the damaged one, which would panic.
func (p *Pebble) failIfDamaged(err error) error {
	if err = markDamage(err); errors.Is(err, ErrDamaged) {
		return p.failure.set(err)
	}
	return err
}

// Close closes the store and unlocks its folder. If the database has failed, or does not close within five
// seconds, Close closes its files and abandons it.
func (p *Pebble) Close() error {
	p.applying.Lock()
	defer p.applying.Unlock()
	p.reading.Lock()
	defer p.reading.Unlock()
	if p.closed {
		return nil
	}
	p.closed = true
	if p.failure.get() != nil {
		return p.guard.abandon() // the failure was already reported
	}
	ended := make(chan error, 1)
	go func() {
		p.endReclaim()
		ended <- p.closeDB()
	}()
	timer := time.NewTimer(closeWait)
	defer timer.Stop()
	var err error
	select {
	case err = <-ended:
	case <-p.failure.done:
	case <-timer.C:
		_ = p.failure.set(errors.New("the database did not end in time"))
	}
	if failed := p.failure.get(); failed != nil {
		err = failed // unsynced data may be lost
	}
	if err == nil {
		p.listFiles()
		err = p.lock.Close()
	}
	if err = errors.Join(err, p.guard.abandon()); err != nil {
		return fmt.Errorf("close store %s: %w", p.dir, err)
	}
	return nil
}

// listFiles writes the clean file, so that the next start detects damage done in the meantime. An error is
// only logged: the next start then skips that check.
func (p *Pebble) listFiles() {
	if err := writeClean(p.opt.FS, p.dir); err != nil {
		p.failure.log(fmt.Sprintf("store %s: the list of its files cannot be written, the next start cannot check them: %v", p.dir, err))
	}
}

func (p *Pebble) closeDB() (err error) {
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("database panicked while closing: %v", r)
		}
	}()
	return p.db.Close()
}
