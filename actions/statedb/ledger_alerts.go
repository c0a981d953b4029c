package statedb

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	bolt "go.etcd.io/bbolt"

	"github.com/situationd/situationd/internal/alerting/notify"
	"github.com/situationd/situationd/redistribute"
)

// LoadLedger returns the entries of a queue that are not older than since, and deletes the others.
func (db *DB) LoadLedger(queue string, since time.Time) ([]redistribute.LedgerEntry, error) {
	exists := false
	err := db.view("read the ledger", func(tx *bolt.Tx) error {
		exists = tx.Bucket(bucketLedger).Bucket([]byte(queue)) != nil
		return nil
	})
	if err != nil || !exists { // an update costs two syncs, even if it changes nothing
		return nil, err
	}
	var out []redistribute.LedgerEntry
	err = db.update("read the ledger", func(tx *bolt.Tx) error {
		b := tx.Bucket(bucketLedger).Bucket([]byte(queue))
		if b == nil {
			return nil
		}
		var old [][]byte
		err := b.ForEach(func(k, v []byte) error {
			if len(v) != 8 {
				return fmt.Errorf("ledger of %s: %w", queue, ErrDamaged)
			}
			at := time.UnixMilli(int64(binary.BigEndian.Uint64(v)))
			if at.Before(since) {
				old = append(old, slices.Clone(k))
			} else {
				out = append(out, redistribute.LedgerEntry{Key: slices.Clone(k), At: at})
			}
			return nil
		})
		if err != nil {
			return err
		}
		if len(out) == 0 {
			return tx.Bucket(bucketLedger).DeleteBucket([]byte(queue))
		}
		for _, k := range old {
			if err := b.Delete(k); err != nil {
				return err
			}
		}
		return nil
	})
	return out, err
}

// AppendLedger adds entries to the ledger of a queue.
func (db *DB) AppendLedger(queue string, entries []redistribute.LedgerEntry) error {
	if len(entries) == 0 {
		return nil
	}
	return db.update("write the ledger", func(tx *bolt.Tx) error {
		b, err := tx.Bucket(bucketLedger).CreateBucketIfNotExists([]byte(queue))
		if err != nil {
			return err
		}
		for _, e := range entries {
			if err := b.Put(e.Key, binary.BigEndian.AppendUint64(nil, uint64(e.At.UnixMilli()))); err != nil {
				return err
			}
		}
		return nil
	})
}

// LoadAlerts returns the alerts from the last call of SaveAlerts.
func (db *DB) LoadAlerts() ([]notify.SentAlert, error) {
	var out []notify.SentAlert
	err := db.view("read alerts", func(tx *bolt.Tx) error {
		data := tx.Bucket(bucketAlerts).Get(keyAlerts)
		if data == nil {
			return nil
		}
		if err := json.Unmarshal(data, &out); err != nil {
			return fmt.Errorf("%w: %w", ErrDamaged, err)
		}
		return nil
	})
	return out, err
}

// SaveAlerts stores the open and the recently resolved alerts.
func (db *DB) SaveAlerts(alerts []notify.SentAlert) error {
	return db.update("write alerts", func(tx *bolt.Tx) error {
		return putJSON(tx.Bucket(bucketAlerts), keyAlerts, alerts)
	})
}
