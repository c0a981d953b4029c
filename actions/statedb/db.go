package statedb

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	bolt "go.etcd.io/bbolt"
	bolterrors "go.etcd.io/bbolt/errors"
)

// DB is the file state.db, which stores the data that must survive a restart: the items of situations,
// the outbox with its progress, claims, dwell times, the ledger and alerts. It implements
// situations.StateStore and actions.Store. Each tick is one transaction.
type DB struct {
	path string

	writing  sync.Mutex  // held during a change; taken before mu
	file     os.FileInfo // the file after the last change
	txID     uint64      // the last transaction
	broken   error       // set once the file is unusable
	panicked bool        // bbolt panicked, and may still hold its locks
	failed   bool        // the last change failed

	writes, writeErrors atomic.Uint64

	mu   sync.RWMutex // held for writing while bolt is replaced
	bolt *bolt.DB
}

// ErrInUse is wrapped when another process has the state open.
var ErrInUse = errors.New("another daemon uses it")

// ErrDamaged is wrapped when the file is not a valid state file.
var ErrDamaged = errors.New("damaged; move the file away to start with an empty state")

const (
	dbVersion     = 1
	dbLockTimeout = 300 * time.Millisecond
)

var (
	bucketMeta      = []byte("meta")
	bucketItems     = []byte("items")
	bucketOutbox    = []byte("outbox")
	bucketProgress  = []byte("progress")
	bucketClaims    = []byte("claims")
	bucketSimulated = []byte("simulated") // the claims of observing rules; separate, so that earlier releases ignore them
	bucketRaised    = []byte("raised")
	bucketLedger    = []byte("ledger")
	bucketAlerts    = []byte("alerts")
	bucketLowerings = []byte("out")
	keyVersion      = []byte("version")
	keyFresh        = []byte("fresh") // set in a new file until Restore has run
	keyBudget       = []byte("budget")
	keyHolds        = []byte("holds")
	keyTripped      = []byte("tripped")
	keyAlerts       = []byte("sent")
)

// Open opens or creates a state file.
func Open(path string) (*DB, error) {
	db := &DB{path: path}
	err := catchFaults(func() error {
		if err := checkBeforeOpen(path); err != nil {
			return err
		}
		b, err := bolt.Open(path, 0o640, &bolt.Options{Timeout: dbLockTimeout, FreelistType: bolt.FreelistMapType})
		if err != nil {
			return err
		}
		db.bolt = b
		if db.file, err = os.Stat(path); err != nil {
			return err
		}
		return db.write(db.prepare)
	})
	if err == nil {
		return db, nil
	}
	db.closeFile() //nolint:errcheck // the first error is the one to report
	switch {
	case errors.Is(err, bolterrors.ErrTimeout):
		err = ErrInUse
	case errors.Is(err, bolterrors.ErrInvalid), errors.Is(err, bolterrors.ErrVersionMismatch), errors.Is(err, bolterrors.ErrChecksum):
		err = ErrDamaged
	}
	return nil, fmt.Errorf("state %s: %w", path, err)
}

func (db *DB) prepare(tx *bolt.Tx) error {
	meta, err := tx.CreateBucketIfNotExists(bucketMeta)
	if err != nil {
		return err
	}
	if v := meta.Get(keyVersion); v == nil {
		err := errors.Join(meta.Put(keyVersion, binary.BigEndian.AppendUint32(nil, dbVersion)), meta.Put(keyFresh, []byte{1}))
		if err != nil {
			return err
		}
	} else if len(v) != 4 {
		return ErrDamaged
	} else if n := binary.BigEndian.Uint32(v); n != dbVersion {
		return fmt.Errorf("has format %d, but this release reads format %d; use the release that wrote the file", n, dbVersion)
	}
	for _, name := range [][]byte{bucketItems, bucketOutbox, bucketProgress, bucketClaims, bucketSimulated, bucketRaised, bucketLedger, bucketAlerts, bucketLowerings} {
		if _, err := tx.CreateBucketIfNotExists(name); err != nil {
			return err
		}
	}
	return nil
}

// Close closes the file.
func (db *DB) Close() error {
	db.writing.Lock()
	defer db.writing.Unlock()
	if db.broken != nil {
		return db.closeFile()
	}
	err := db.ensureFile() // recreates the file if it was deleted
	return errors.Join(err, db.closeFile())
}

func (db *DB) update(operation string, f func(*bolt.Tx) error) error {
	db.writing.Lock()
	defer db.writing.Unlock()
	if err := db.change(f); err != nil {
		return fmt.Errorf("state %s: %s: %w", db.path, operation, err)
	}
	return nil
}

// change runs one transaction on the file at db.path. The caller holds db.writing.
func (db *DB) change(f func(*bolt.Tx) error) error {
	err := db.checkIntact()
	if err == nil {
		err = db.ensureFile()
	}
	if err == nil {
		err = db.write(f)
	}
	db.writes.Add(1)
	db.failed = err != nil
	if db.failed {
		db.writeErrors.Add(1)
	}
	return err
}

func (db *DB) view(operation string, f func(*bolt.Tx) error) error {
	db.writing.Lock()
	err := db.checkIntact()
	db.writing.Unlock()
	if err == nil {
		db.mu.RLock()
		err = catchFaults(func() error { return db.bolt.View(f) })
		db.mu.RUnlock()
	}
	if err != nil {
		return fmt.Errorf("state %s: %s: %w", db.path, operation, err)
	}
	return nil
}

func putOrDelete(b *bolt.Bucket, key, data []byte) error {
	if data == nil {
		return b.Delete(key)
	}
	return b.Put(key, data)
}

func putJSON(b *bolt.Bucket, key []byte, v any) error {
	data, err := json.Marshal(v)
	if err != nil {
		return err
	}
	return b.Put(key, data)
}

func joinKey(parts ...string) []byte { return []byte(strings.Join(parts, "\x00")) }
