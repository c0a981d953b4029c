package actions

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/situationd/situationd/situations"
	bolt "go.etcd.io/bbolt"
	bolterrors "go.etcd.io/bbolt/errors"
)

// DB is the file state.db, which stores the data that must survive a restart: the items of situations,
// the outbox with its progress, claims, dwell times, the ledger and alerts. It implements
// situations.StateStore and Store. Each tick is one transaction.
type DB struct {
	path string

	writing  sync.Mutex  // held during a change; taken before mu
	file     os.FileInfo // the file after the last change
	txID     uint64      // the last transaction
	broken   error       // set once the file is unusable
	panicked bool        // bbolt panicked, and may still hold its locks
	failed   bool        // the last change failed

	writeErrors atomic.Uint64

	mu   sync.RWMutex // held for writing while bolt is replaced
	bolt *bolt.DB
}

// ErrInUse is wrapped when another process has the state open.
var ErrInUse = errors.New("another daemon uses it")

// ErrDamaged is wrapped when the file is not a valid state file.
var ErrDamaged = errors.New("damaged; move it away to start without a state")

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
	bucketSimulated = []byte("simulated") // the claims of observing rules, which earlier releases must not take for real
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

// OpenDB opens or creates a state file.
func OpenDB(path string) (*DB, error) {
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
		return fmt.Errorf("has format %d, this program knows %d; use the version that wrote it", n, dbVersion)
	}
	for _, name := range [][]byte{bucketItems, bucketOutbox, bucketProgress, bucketClaims, bucketSimulated, bucketRaised, bucketLedger, bucketAlerts, bucketLowerings} {
		if _, err := tx.CreateBucketIfNotExists(name); err != nil {
			return err
		}
	}
	return nil
}

// Note saves a setting of the daemon, for the commands that run while the daemon is down.
func (db *DB) Note(name, value string) error {
	return db.update("note "+name, func(tx *bolt.Tx) error {
		meta, key := tx.Bucket(bucketMeta), []byte("note "+name)
		if string(meta.Get(key)) == value {
			return nil
		}
		return meta.Put(key, []byte(value))
	})
}

// Noted returns a setting that Note saved, or "".
func (db *DB) Noted(name string) (value string, err error) {
	err = db.view("read "+name, func(tx *bolt.Tx) error {
		value = string(tx.Bucket(bucketMeta).Get([]byte("note " + name)))
		return nil
	})
	return value, err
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
	if db.failed = err != nil; db.failed {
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

// Load returns the records of all items.
func (db *DB) Load() ([]situations.ItemRecord, error) {
	var out []situations.ItemRecord
	err := db.view("read items", func(tx *bolt.Tx) error {
		return tx.Bucket(bucketItems).ForEach(func(k, v []byte) error {
			parts := strings.Split(string(k), "\x00")
			if len(parts) != 3 {
				return fmt.Errorf("item %q: %w", k, ErrDamaged)
			}
			out = append(out, situations.ItemRecord{
				Key:  situations.Key{Situation: parts[0], QMgr: parts[1], Queue: parts[2]},
				Data: slices.Clone(v),
			})
			return nil
		})
	})
	return out, err
}

// Commit stores the changed items and the new intents of one tick.
func (db *DB) Commit(_ context.Context, changes []situations.ItemChange, intents []situations.Intent) error {
	return db.update("record a tick", func(tx *bolt.Tx) error {
		items, outbox := tx.Bucket(bucketItems), tx.Bucket(bucketOutbox)
		for _, c := range changes {
			key := joinKey(c.Key.Situation, c.Key.QMgr, c.Key.Queue)
			if err := putOrDelete(items, key, c.Data); err != nil {
				return err
			}
		}
		if err := renameStored(tx, changes); err != nil {
			return err
		}
		return putIntents(outbox, intents)
	})
}

// putIntents appends intents to the outbox, in order.
func putIntents(outbox *bolt.Bucket, intents []situations.Intent) error {
	for i := range intents {
		data, err := encodeIntent(&intents[i])
		if err != nil {
			return fmt.Errorf("intent %s: %w", intents[i].ID, err)
		}
		seq, err := outbox.NextSequence()
		if err != nil {
			return err
		}
		if err := outbox.Put([]byte(intents[i].ID), append(binary.BigEndian.AppendUint64(nil, seq), data...)); err != nil {
			return err
		}
	}
	return nil
}

func putOrDelete(b *bolt.Bucket, key, data []byte) error {
	if data == nil {
		return b.Delete(key)
	}
	return b.Put(key, data)
}

func joinKey(parts ...string) []byte { return []byte(strings.Join(parts, "\x00")) }

// storedIntent is the stored form of an intent.
type storedIntent struct {
	Intent situations.Intent
	// Env contains the queue's attributes in files of the first release. Later releases store them in
	// the row.
	Env *situations.Attributes `json:",omitempty"`
}

func encodeIntent(in *situations.Intent) ([]byte, error) {
	s := storedIntent{Intent: *in}
	// Instances and readers are not stored, because decisions use the newest sample.
	s.Intent.Row.Instances, s.Intent.Row.Readers = nil, nil
	return json.Marshal(s)
}

func decodeIntent(data []byte) (situations.Intent, error) {
	var s storedIntent
	if err := json.Unmarshal(data, &s); err != nil {
		return situations.Intent{}, err
	}
	if s.Env != nil {
		s.Intent.Row.Env = *s.Env
	}
	return s.Intent, nil
}

// LoadActions returns the engine's stored state. The intents are in their original order.
func (db *DB) LoadActions() (Stored, error) {
	out := Stored{Raised: map[Target]time.Time{}}
	err := db.view("read the outbox", func(tx *bolt.Tx) error {
		if err := loadOutbox(tx, &out); err != nil {
			return err
		}
		if data := tx.Bucket(bucketMeta).Get(keyBudget); data != nil {
			if err := json.Unmarshal(data, &out.Budget); err != nil {
				return fmt.Errorf("budget: %w: %w", ErrDamaged, err)
			}
		}
		if err := loadHoldsAndLowerings(tx, &out); err != nil {
			return err
		}
		load := func(k, v []byte) error {
			var c Claim
			if err := json.Unmarshal(v, &c); err != nil {
				return fmt.Errorf("claim %q: %w", k, ErrDamaged)
			}
			out.Claims = append(out.Claims, c)
			return nil
		}
		if err := errors.Join(tx.Bucket(bucketClaims).ForEach(load), tx.Bucket(bucketSimulated).ForEach(load)); err != nil {
			return err
		}
		return tx.Bucket(bucketRaised).ForEach(func(k, v []byte) error {
			qmgr, queue, ok := strings.Cut(string(k), "\x00")
			var at time.Time
			if err := at.UnmarshalBinary(v); err != nil || !ok {
				return fmt.Errorf("dwell time %q: %w", k, ErrDamaged)
			}
			out.Raised[Target{QMgr: qmgr, Queue: queue}] = at
			return nil
		})
	})
	return out, err
}

func loadOutbox(tx *bolt.Tx, out *Stored) error {
	type numbered struct {
		seq uint64
		StoredIntent
	}
	var all []numbered
	progress := tx.Bucket(bucketProgress)
	err := tx.Bucket(bucketOutbox).ForEach(func(k, v []byte) error {
		if len(v) < 8 {
			return fmt.Errorf("intent %q: %w", k, ErrDamaged)
		}
		n := numbered{seq: binary.BigEndian.Uint64(v)}
		in, err := decodeIntent(v[8:])
		if err != nil {
			return fmt.Errorf("intent %q: %w: %w", k, ErrDamaged, err)
		}
		n.Intent = in
		if p := progress.Get(k); p != nil {
			if err := json.Unmarshal(p, &n.Progress); err != nil {
				return fmt.Errorf("progress of %q: %w: %w", k, ErrDamaged, err)
			}
		}
		all = append(all, n)
		return nil
	})
	if err != nil {
		return err
	}
	slices.SortFunc(all, func(a, b numbered) int {
		if a.seq < b.seq {
			return -1
		}
		return 1
	})
	for _, n := range all {
		out.Intents = append(out.Intents, n.StoredIntent)
	}
	return nil
}

// SaveActions stores an update in one transaction.
func (db *DB) SaveActions(u Update) error {
	return db.update("record an action", func(tx *bolt.Tx) error {
		outbox, progress := tx.Bucket(bucketOutbox), tx.Bucket(bucketProgress)
		if err := putIntents(outbox, u.Intents); err != nil {
			return err
		}
		for id, p := range u.Progress {
			if outbox.Get([]byte(id)) == nil {
				continue // without its intent, the progress would never be deleted
			}
			if err := putJSON(progress, []byte(id), p); err != nil {
				return err
			}
		}
		for _, id := range u.Finished {
			if err := errors.Join(outbox.Delete([]byte(id)), progress.Delete([]byte(id))); err != nil {
				return err
			}
		}
		for _, c := range u.Claims {
			if err := putJSON(claimBucket(tx, &c), claimID(&c), c); err != nil {
				return err
			}
		}
		for _, c := range u.Unclaimed {
			if err := claimBucket(tx, &c).Delete(claimID(&c)); err != nil {
				return err
			}
		}
		if u.Budget != nil {
			if err := putJSON(tx.Bucket(bucketMeta), keyBudget, u.Budget); err != nil {
				return err
			}
		}
		if err := saveHoldsAndLowerings(tx, &u); err != nil {
			return err
		}
		return saveRaised(tx.Bucket(bucketRaised), u.Raised)
	})
}

func saveRaised(b *bolt.Bucket, raised map[Target]time.Time) error {
	for t, at := range raised {
		var data []byte
		if !at.IsZero() {
			var err error
			if data, err = at.MarshalBinary(); err != nil {
				return err
			}
		}
		if err := putOrDelete(b, joinKey(t.QMgr, t.Queue), data); err != nil {
			return err
		}
	}
	return nil
}

func claimBucket(tx *bolt.Tx, c *Claim) *bolt.Bucket {
	if c.Target.Observer != "" {
		return tx.Bucket(bucketSimulated)
	}
	return tx.Bucket(bucketClaims)
}

func claimID(c *Claim) []byte {
	if c.Target.Observer != "" {
		return joinKey(c.Target.QMgr, c.Target.Queue, c.Attr, c.Target.Observer)
	}
	return joinKey(c.Target.QMgr, c.Target.Queue, c.Attr)
}

func putJSON(b *bolt.Bucket, key []byte, v any) error {
	data, err := json.Marshal(v)
	if err != nil {
		return err
	}
	return b.Put(key, data)
}
