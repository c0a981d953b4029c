package statedb

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	bolt "go.etcd.io/bbolt"

	"github.com/situationd/situationd/actions/decide"
)

// LoadActions returns the engine's stored state. The intents are in their original order.
func (db *DB) LoadActions() (Stored, error) {
	out := Stored{Raised: map[decide.Target]time.Time{}}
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
			var c decide.Claim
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
			out.Raised[decide.Target{QMgr: qmgr, Queue: queue}] = at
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
			n.Progress.migrate()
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

func saveRaised(b *bolt.Bucket, raised map[decide.Target]time.Time) error {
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

func claimBucket(tx *bolt.Tx, c *decide.Claim) *bolt.Bucket {
	if c.Target.Observer != "" {
		return tx.Bucket(bucketSimulated)
	}
	return tx.Bucket(bucketClaims)
}

func claimID(c *decide.Claim) []byte {
	if c.Target.Observer != "" {
		return joinKey(c.Target.QMgr, c.Target.Queue, c.Attr, c.Target.Observer)
	}
	return joinKey(c.Target.QMgr, c.Target.Queue, c.Attr)
}

// loadHoldsAndLowerings reads the manual holds, the tripped breakers and the lowered values.
func loadHoldsAndLowerings(tx *bolt.Tx, out *Stored) error {
	meta := tx.Bucket(bucketMeta)
	for key, into := range map[string]any{string(keyHolds): &out.Holds, string(keyTripped): &out.Tripped} {
		if data := meta.Get([]byte(key)); data != nil {
			if err := json.Unmarshal(data, into); err != nil {
				return fmt.Errorf("%s: %w: %w", key, ErrDamaged, err)
			}
		}
	}
	return tx.Bucket(bucketLowerings).ForEach(func(k, v []byte) error {
		var o decide.Out
		if err := json.Unmarshal(v, &o); err != nil {
			return fmt.Errorf("lowering %q: %w: %w", k, ErrDamaged, err)
		}
		out.Out = append(out.Out, o)
		return nil
	})
}

func saveHoldsAndLowerings(tx *bolt.Tx, u *Update) error {
	meta, lowered := tx.Bucket(bucketMeta), tx.Bucket(bucketLowerings)
	if u.Holds != nil {
		if err := putJSON(meta, keyHolds, *u.Holds); err != nil {
			return err
		}
	}
	if u.Tripped != nil {
		if err := putJSON(meta, keyTripped, *u.Tripped); err != nil {
			return err
		}
	}
	for i := range u.Out {
		if err := putJSON(lowered, loweringID(&u.Out[i]), u.Out[i]); err != nil {
			return err
		}
	}
	for i := range u.In {
		if err := lowered.Delete(loweringID(&u.In[i])); err != nil {
			return err
		}
	}
	return nil
}

func loweringID(o *decide.Out) []byte { return joinKey(o.Target.QMgr, o.Target.Queue, o.Attr) }
