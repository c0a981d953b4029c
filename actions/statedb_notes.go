package actions

import (
	"errors"
	"fmt"

	bolt "go.etcd.io/bbolt"
)

// ReadNotes returns settings that Note has saved, by name. Unlike OpenDB, it never writes to the file.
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
