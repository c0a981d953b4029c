package statedb

import (
	"errors"
	"fmt"

	bolt "go.etcd.io/bbolt"
)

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

// ReadNotes returns settings that Note has saved, by name. Unlike Open, it never writes to the file.
func ReadNotes(path string, names ...string) (map[string]string, error) {
	notes := map[string]string{}
	err := catchFaults(func() error {
		if err := checkBeforeOpen(path); err != nil {
			return err
		}
		db, err := bolt.Open(path, 0, &bolt.Options{Timeout: dbLockTimeout, ReadOnly: true})
		if err != nil {
			return err
		}
		err = db.View(func(tx *bolt.Tx) error {
			meta := tx.Bucket(bucketMeta)
			if meta == nil {
				return ErrDamaged
			}
			for _, name := range names {
				notes[name] = string(meta.Get([]byte("note " + name)))
			}
			return nil
		})
		return errors.Join(err, db.Close())
	})
	if err != nil {
		return nil, fmt.Errorf("state %s: %w", path, err)
	}
	return notes, nil
}
