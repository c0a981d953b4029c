package statedb

import (
	"bytes"
	"context"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	bolt "go.etcd.io/bbolt"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// Load returns the records of all items.
func (db *DB) Load() ([]situations.ItemRecord, error) {
	var out []situations.ItemRecord
	err := db.view("read items", func(tx *bolt.Tx) error {
		return tx.Bucket(bucketItems).ForEach(func(k, v []byte) error {
			parts := strings.SplitN(string(k), "\x00", 3) // the name of a process may contain the separator
			if len(parts) != 3 {
				return fmt.Errorf("item %q: %w", k, ErrDamaged)
			}
			out = append(out, situations.ItemRecord{
				Key:  rule.Key{Situation: parts[0], QMgr: parts[1], Queue: parts[2]},
				Data: slices.Clone(v),
			})
			return nil
		})
	})
	return out, err
}

// Commit stores the changed items and the new intents of one tick.
func (db *DB) Commit(_ context.Context, changes []situations.ItemChange, intents []rule.Intent) error {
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

// putIntents appends intents to the outbox, in order. An intent that is stored already keeps its place.
func putIntents(outbox *bolt.Bucket, intents []rule.Intent) error {
	for i := range intents {
		data, err := encodeIntent(&intents[i])
		if err != nil {
			return fmt.Errorf("intent %s: %w", intents[i].ID, err)
		}
		seq, err := outbox.NextSequence()
		if err != nil {
			return err
		}
		if old := outbox.Get([]byte(intents[i].ID)); len(old) >= 8 {
			seq = binary.BigEndian.Uint64(old)
		}
		if err := outbox.Put([]byte(intents[i].ID), append(binary.BigEndian.AppendUint64(nil, seq), data...)); err != nil {
			return err
		}
	}
	return nil
}

// storedIntent is the stored form of an intent.
type storedIntent struct {
	Intent rule.Intent
	// Env contains the queue's attributes in files of the first release. Later releases store them in
	// the row.
	Env *sample.Attributes `json:",omitempty"`
}

func encodeIntent(in *rule.Intent) ([]byte, error) {
	s := storedIntent{Intent: *in}
	// Instances and readers are not stored, because decisions use the newest sample.
	s.Intent.Row.Instances, s.Intent.Row.Readers = nil, nil
	s.Intent.Row.Namesakes = nil
	return json.Marshal(s)
}

func decodeIntent(data []byte) (rule.Intent, error) {
	var s storedIntent
	if err := json.Unmarshal(data, &s); err != nil {
		return rule.Intent{}, err
	}
	if s.Env != nil {
		s.Intent.Row.Env = *s.Env
	}
	return s.Intent, nil
}

// renameStored updates the stored intents, progress and claims of items whose situation was renamed.
func renameStored(tx *bolt.Tx, changes []situations.ItemChange) error {
	renames := map[rule.Key]rule.Key{} // from old key to new key
	for _, c := range changes {
		if c.Was != "" {
			renames[rule.Key{Situation: c.Was, QMgr: c.Key.QMgr, Queue: c.Key.Queue}] = c.Key
		}
	}
	if len(renames) == 0 {
		return nil
	}
	if err := renameIntents(tx, renames); err != nil {
		return err
	}
	claims := tx.Bucket(bucketClaims)
	for from, to := range renames {
		stored := map[string][]byte{} // bbolt forbids changes during an iteration
		prefix, at := joinKey(from.QMgr, from.Queue, ""), claims.Cursor()
		for id, data := at.Seek(prefix); bytes.HasPrefix(id, prefix); id, data = at.Next() {
			stored[string(id)] = slices.Clone(data)
		}
		for id, data := range stored {
			var c decide.Claim
			if err := json.Unmarshal(data, &c); err != nil {
				return fmt.Errorf("claim %q: %w", id, ErrDamaged)
			}
			if decide.RenameHolder(&c, from.Situation, to.Situation) {
				if err := putJSON(claims, []byte(id), c); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

func renameIntents(tx *bolt.Tx, renames map[rule.Key]rule.Key) error {
	outbox, progress := tx.Bucket(bucketOutbox), tx.Bucket(bucketProgress)
	type renamed struct {
		id, data []byte
		from, to rule.Key
	}
	var list []renamed // bbolt forbids changes during an iteration
	err := outbox.ForEach(func(k, v []byte) error {
		if len(v) < 8 {
			return fmt.Errorf("intent %q: %w", k, ErrDamaged)
		}
		in, err := decodeIntent(v[8:])
		if err != nil {
			return fmt.Errorf("intent %q: %w: %w", k, ErrDamaged, err)
		}
		to, ok := renames[in.Key]
		if !ok {
			return nil
		}
		from := in.Key
		in.Key = to
		data, err := encodeIntent(&in)
		list = append(list, renamed{slices.Clone(k), append(binary.BigEndian.AppendUint64(nil, binary.BigEndian.Uint64(v)), data...), from, to})
		return err
	})
	if err != nil {
		return err
	}
	for _, r := range list {
		if err := outbox.Put(r.id, r.data); err != nil {
			return err
		}
		data := progress.Get(r.id)
		if data == nil {
			continue
		}
		var p Progress
		if err := json.Unmarshal(data, &p); err != nil {
			return fmt.Errorf("progress of %q: %w: %w", r.id, ErrDamaged, err)
		}
		if p.Flight != nil && p.Flight.Owner == r.from.Situation {
			p.Flight.Owner = r.to.Situation
			if err := putJSON(progress, r.id, p); err != nil {
				return err
			}
		}
	}
	return nil
}
