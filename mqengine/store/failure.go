package store

import (
	"errors"
	"fmt"
	"io/fs"
	"sync"

	"github.com/cockroachdb/pebble/v2"
)

// failure holds the first error that made the store fail. It is never cleared.
type failure struct {
	log  func(string)
	mu   sync.Mutex
	err  error
	done chan struct{}
	hook func() // runs once, after err is set
}

func (f *failure) init(log func(string)) {
	if log == nil {
		log = func(string) {}
	}
	f.log, f.done = log, make(chan struct{})
}

func (f *failure) get() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.err
}

// set records reason if the store has not failed yet, and returns the first failure.
func (f *failure) set(reason error) error {
	f.mu.Lock()
	first := f.err == nil
	if first {
		f.err = fmt.Errorf("%w: %w", ErrFailed, reason)
		close(f.done)
	}
	err, hook := f.err, f.hook
	f.mu.Unlock()
	if first {
		f.log(err.Error())
		if hook != nil {
			hook()
		}
	}
	return err
}

// fileSystem records a failed file operation and returns err unchanged, for the database.
func (f *failure) fileSystem(op, path string, err error) error {
	cause := err
	if named := (*fs.PathError)(nil); errors.As(err, &named) && named.Path == path {
		cause = named.Err // avoid repeating the operation and path
	}
	_ = f.set(fmt.Errorf("%s %s: %w", op, path, cause))
	return err
}

// databaseLog is the database's logger. Unlike the default logger, its Fatalf returns and does not exit the
// process. Every caller of Fatalf then returns an error or nil, and the failure recorded here turns both
// into ErrFailed.
type databaseLog struct{ f *failure }

func (l databaseLog) Infof(string, ...any) {}

func (l databaseLog) Errorf(format string, args ...any) {
	l.f.log(fmt.Sprintf("store: "+format, args...))
}

func (l databaseLog) Fatalf(format string, args ...any) {
	_ = l.f.set(fmt.Errorf(format, args...))
}

// listener handles the database's background events. An error in a flush or compaction fails the store,
// because the database would retry forever.
func (p *Pebble) listener() *pebble.EventListener {
	return &pebble.EventListener{
		BackgroundError: func(err error) { _ = p.failure.set(markDamage(err)) },
		DataCorruption: func(info pebble.DataCorruptionInfo) {
			// The event's own text contains a stack trace.
			_ = p.failure.set(&damageError{fmt.Errorf("%s: %w", info.Path, info.Details)})
		},
		WALCreated: func(pebble.WALCreateInfo) { p.stall.changed() },
		FlushEnd: func(info pebble.FlushInfo) {
			p.space.flushed(info.InputBytes)
			p.stall.changed()
		},
		CompactionEnd: func(pebble.CompactionInfo) { p.stall.changed() },
	}
}
