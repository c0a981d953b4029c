package store

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// salvageUnit is how many bytes go into one unit of a salvage.
const salvageUnit = 1 << 20

// Salvage copies the readable part of a damaged store to a new store. The parameter from is the folder of the
// damaged store, which is not changed, and into is the folder of the new one, which must not exist. Salvage
// calls the function more with the last unit before writing it, so that the caller can add missing data.
func Salvage(from, into string, opt Options, to Rescuer, more func(*Unit)) (*Findings, error) {
	if opt.FS == nil {
		opt.FS = vfs.Default
	}
	if _, err := opt.FS.Stat(into); err == nil {
		return nil, fmt.Errorf("salvage into %s: it exists", into)
	}
	opt.Reserve, opt.MustExist = -1, false
	p, err := OpenPebble(into, opt)
	if err != nil {
		return nil, err
	}
	s := &salvager{Rescuer: to, store: p}
	found, err := Rescue(from, opt, s)
	if err == nil {
		more(&s.unit)
		err = s.finish(found.epoch)
	}
	return found, errors.Join(err, p.Close())
}

// salvager writes the rescued data to the new store.
type salvager struct {
	Rescuer
	store *Pebble
	unit  Unit
	bytes int
}

func (s *salvager) Record(key string, value []byte) error {
	if err := s.Rescuer.Record(key, value); err != nil {
		return err
	}
	s.unit.SetRecord(key, value)
	return s.applyIfFull(len(key) + len(value))
}

func (s *salvager) Message(queue uint32, seq uint64, header []byte, id BodyID, body []byte) error {
	if err := s.Rescuer.Message(queue, seq, header, id, body); err != nil {
		return err
	}
	s.unit.SetMessage(queue, seq, header)
	if id != 0 {
		s.unit.SetBody(id)
		s.unit.Ops[len(s.unit.Ops)-1].Value = body
	}
	return s.applyIfFull(len(header) + len(body))
}

func (s *salvager) applyIfFull(bytes int) error {
	s.bytes += bytes
	if s.bytes < salvageUnit {
		return nil
	}
	s.bytes = 0
	err := s.store.Apply(&s.unit)
	s.unit.Reset()
	return err
}

// finish writes the last unit and the old store's epoch, so that body numbers stay unique.
func (s *salvager) finish(epoch uint64) error {
	if err := s.store.db.Set(epochKey, binary.AppendUvarint(nil, epoch), pebble.NoSync); err != nil {
		return err
	}
	s.unit.Sync = true
	return s.store.Apply(&s.unit)
}
