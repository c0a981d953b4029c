package simtest

import (
	"encoding/binary"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"time"

	bolt "go.etcd.io/bbolt"
)

// maybeJumpClock sets the clock of a daemon that is down forward or back. A bubble has only one clock, so the daemon's
// stored times move the other way instead.
func (h *host) maybeJumpClock(data string) {
	w := h.w
	file := filepath.Join(data, "daemon", h.name, "state.db")
	if _, err := os.Stat(file); err != nil || w.faultsOff || w.params.every.clock == 0 || w.clockRNG.IntN(2) == 0 {
		return
	}
	jump := pick(w.clockRNG, -3*time.Hour, -10*time.Minute, -5*time.Second, 5*time.Second, 3*time.Hour)
	w.note("the clock of daemon %s jumps by %s", h.name, jump)
	if err := shiftStoredTimes(file, -jump); err != nil {
		w.fail("shift the times of %s: %v", h.name, err)
	}
	if jump < 0 {
		w.counts.DaemonClocksBack++
		return
	}
	w.counts.DaemonClocksForward++
	h.taken = nil // the budget and the dwell times seem to be over
	for _, in := range h.queues {
		in.raised = time.Time{}
	}
}

func shiftStoredTimes(file string, by time.Duration) error {
	db, err := bolt.Open(file, 0o600, nil)
	if err != nil {
		return err
	}
	err = db.Update(func(tx *bolt.Tx) error {
		return tx.ForEach(func(name []byte, b *bolt.Bucket) error { return shiftBucket(string(name), b, by) })
	})
	return errors.Join(err, db.Close())
}

// shiftBucket shifts the times in a bucket and in those below it. name is that of the top one.
func shiftBucket(name string, b *bolt.Bucket, by time.Duration) error {
	var keys [][]byte
	err := b.ForEach(func(k, _ []byte) error {
		keys = append(keys, slices.Clone(k))
		return nil
	})
	for _, k := range keys {
		if inner := b.Bucket(k); inner != nil {
			err = errors.Join(err, shiftBucket(name, inner, by))
			continue
		}
		value, shiftErr := shiftValue(name, b.Get(k), by)
		err = errors.Join(err, shiftErr, b.Put(k, value))
	}
	return err
}

var (
	timeAsText  = regexp.MustCompile(`"[12]\d{3}-\d\d-\d\dT[\d:.]+(Z|[+-]\d\d:\d\d)"`) // not the zero time
	timeAsNanos = regexp.MustCompile(`("(?:good|opened|acted_at|restored|restarted|served|stranded|since|ended)":)(\d{18,})`)
)

func shiftValue(bucket string, value []byte, by time.Duration) ([]byte, error) {
	var at time.Time
	switch bucket {
	case "raised":
		if err := at.UnmarshalBinary(value); err != nil {
			return nil, err
		}
		return at.Add(by).MarshalBinary()
	case "ledger":
		millis := int64(binary.BigEndian.Uint64(value))
		return binary.BigEndian.AppendUint64(nil, uint64(max(millis+by.Milliseconds(), 0))), nil
	}
	var err error
	value = timeAsText.ReplaceAllFunc(value, func(text []byte) []byte {
		err = errors.Join(err, at.UnmarshalJSON(text))
		return strconv.AppendQuote(nil, at.Add(by).Format(time.RFC3339Nano))
	})
	return timeAsNanos.ReplaceAllFunc(value, func(field []byte) []byte {
		parts := timeAsNanos.FindSubmatch(field)
		nanos, _ := strconv.ParseInt(string(parts[2]), 10, 64)
		return strconv.AppendInt(slices.Clone(parts[1]), nanos+int64(by), 10)
	}), err
}
