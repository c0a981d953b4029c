package statedb

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"runtime/debug"

	bolt "go.etcd.io/bbolt"
	bolterrors "go.etcd.io/bbolt/errors"

	"github.com/situationd/situationd/internal/util/atomicfile"
)

// errReplaced means that the state file was replaced while it was open.
var errReplaced = errors.New("the state file was replaced while the daemon ran; restart the daemon, and replace the state file only while the daemon is down")

// Path returns the path of the file.
func (db *DB) Path() string { return db.path }

// Writes returns the number of transactions that have ended since Open. It never waits for one.
func (db *DB) Writes() uint64 { return db.writes.Load() }

// WriteErrors returns the number of failed transactions since Open.
func (db *DB) WriteErrors() uint64 { return db.writeErrors.Load() }

// Check returns the reason why the file cannot be written, or nil. It tries an empty transaction only if the
// last one failed, or if the file is damaged or replaced. So it does not notice a disk that has just filled.
func (db *DB) Check() error {
	db.writing.Lock()
	defer db.writing.Unlock()
	if _, err := db.isRemoved(); err == nil && !db.failed && db.checkIntact() == nil {
		return nil
	}
	return db.change(func(*bolt.Tx) error { return nil })
}

// ensureFile makes sure that the open file is still the one at db.path. If the file was deleted, its data
// is still open, and ensureFile writes the data to a new file. If another file has replaced it,
// ensureFile returns an error. The caller holds db.writing.
func (db *DB) ensureFile() error {
	if removed, err := db.isRemoved(); err != nil || !removed {
		return err
	}
	return catchFaults(db.rewrite)
}

// isRemoved reports whether the file at db.path was deleted. The caller holds db.writing.
func (db *DB) isRemoved() (bool, error) {
	onDisk, err := os.Stat(db.path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return true, nil
	case err == nil && !os.SameFile(db.file, onDisk):
		return false, errReplaced
	}
	return false, err
}

// rewrite atomically recreates the file from the open database.
func (db *DB) rewrite() error {
	tempPath := db.path + ".new"
	if err := os.Remove(tempPath); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := db.bolt.View(func(tx *bolt.Tx) error { return tx.CopyFile(tempPath, 0o640) }); err != nil {
		return fmt.Errorf("the state file was removed and cannot be recreated: %w", err)
	}
	if _, err := checkFile(tempPath); err != nil {
		return err
	}
	b, err := bolt.Open(tempPath, 0o640, &bolt.Options{Timeout: dbLockTimeout, FreelistType: bolt.FreelistMapType})
	if err != nil {
		return err
	}
	file, err := os.Stat(tempPath)
	if err == nil {
		err = errors.Join(b.Sync(), atomicfile.Rename(tempPath, db.path))
	}
	if err != nil {
		return errors.Join(err, b.Close())
	}
	db.mu.Lock()
	defer db.mu.Unlock()
	old := db.bolt
	db.bolt, db.file = b, file
	return old.Close()
}

// checkFile checks the pages of a state file, and returns the number of its last transaction.
func checkFile(path string) (txID uint64, err error) {
	f, err := os.Open(path)
	if err != nil {
		return 0, err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return 0, err
	}
	return checkPages(f, info.Size())
}

// checkBeforeOpen checks an existing state file. It takes bbolt's lock, because a file that another
// daemon is writing would look damaged. The read-only open that takes the lock reads only the first
// two pages.
func checkBeforeOpen(path string) error {
	if info, err := os.Stat(path); err != nil || info.Size() == 0 {
		return nil //nolint:nilerr // the open that follows creates the file, or reports the error
	}
	locked, err := bolt.Open(path, 0, &bolt.Options{Timeout: dbLockTimeout, ReadOnly: true})
	if errors.Is(err, bolterrors.ErrTimeout) {
		return err
	}
	if err == nil {
		defer func() { _ = locked.Close() }() // nothing was written
	}
	_, err = checkFile(path)
	return err
}

// checkIntact checks the open file again if another program has written to it. Damage is permanent,
// because bbolt's memory and the file no longer agree. The caller holds db.writing.
func (db *DB) checkIntact() error {
	if db.broken != nil {
		return db.broken
	}
	info, err := os.Stat(db.path)
	isGone := err != nil || !os.SameFile(db.file, info)
	isUnchanged := !isGone && info.Size() == db.file.Size() && info.ModTime().Equal(db.file.ModTime())
	if isGone || isUnchanged {
		return nil //nolint:nilerr // ensureFile handles a file that was removed or replaced
	}
	txID, err := checkFile(db.path)
	if err == nil && txID != db.txID {
		err = errReplaced
	}
	if errors.Is(err, ErrDamaged) || errors.Is(err, errReplaced) {
		db.broken = err
	}
	return err
}

// write runs one transaction, and records the file's size and time afterwards. The caller holds
// db.writing.
func (db *DB) write(f func(*bolt.Tx) error) error {
	db.panicked = true // stays set if bbolt panics
	err := catchFaults(func() error {
		err := errors.Join(db.bolt.Update(f), db.bolt.View(func(tx *bolt.Tx) error {
			db.txID = uint64(tx.ID())
			return nil
		}))
		db.panicked = false
		return err
	})
	if db.panicked {
		db.broken = err
	}
	if info, err := os.Stat(db.path); err == nil && os.SameFile(db.file, info) {
		db.file = info
	}
	if errors.Is(err, bolterrors.ErrIncompatibleValue) {
		return damageError("%v", err)
	}
	return err
}

// closeFile closes the file, unless that would wait for a lock that a panic left behind.
func (db *DB) closeFile() error {
	if db.bolt == nil || db.panicked {
		return nil
	}
	return catchFaults(db.bolt.Close)
}

// catchFaults turns panics and memory faults into an error. They occur if the file is damaged during a
// transaction.
func catchFaults(f func() error) (err error) {
	old := debug.SetPanicOnFault(true)
	defer debug.SetPanicOnFault(old)
	defer func() {
		if r := recover(); r != nil {
			err = damageError("%v", r)
		}
	}()
	return f()
}
