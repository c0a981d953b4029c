package actions

import (
	"errors"
	"fmt"
	"io/fs"
	"os"

	bolt "go.etcd.io/bbolt"

	"github.com/situationd/situationd/internal/util/atomicfile"
)

// errReplaced means that the state file was replaced while it was open.
var errReplaced = errors.New("another file is in its place; restart the daemon, and replace the state file only while the daemon is down")

// Path returns the path of the file.
func (db *DB) Path() string { return db.path }

// WriteErrors returns the number of failed transactions since OpenDB.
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
