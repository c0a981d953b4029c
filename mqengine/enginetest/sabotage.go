package enginetest

import (
	"strings"

	"github.com/situationd/situationd/mqengine/store"
)

// sabotage injects bugs into the simulated shell, to test that the checkers detect them.
type sabotage struct {
	answersEarly       bool // replies and frames leave before their unit is on disk
	delaysCommitRecord bool // a receiving channel's commit record is written one unit too late
	losesHeader        bool // a crash loses the newest message although it was synced
	keepsQMID          bool // a rebuilt member has the QMID of the lost one
	unseededDelays     bool // network delays use randomness that does not come from the seed
}

// crash calls store.Memory.Crash. With losesHeader it also deletes the newest message.
func (b sabotage) crash(disk *store.Memory, keep int) *store.Memory {
	after := disk.Crash(keep)
	if !b.losesHeader {
		return after
	}
	var seen newestMessage
	if _, err := after.Reopen().Load(&seen); err != nil || seen.seq == 0 {
		return after
	}
	u := store.Unit{Sync: true}
	u.DeleteMessage(seen.queue, seen.seq)
	if err := after.Apply(&u); err != nil {
		return disk.Crash(0)
	}
	return after
}

// unit splits ops into those to write now and those to delay until the next unit. held contains the operations
// that were delayed last time.
func (b sabotage) unit(ops, held []store.Op) (now, later []store.Op) {
	if !b.delaysCommitRecord {
		return ops, nil
	}
	now = append(now, held...)
	for _, op := range ops {
		if op.Kind == store.OpSetRecord && strings.HasPrefix(op.Key, "channel/r/") {
			op.Value = append([]byte(nil), op.Value...)
			later = append(later, op)
		} else {
			now = append(now, op)
		}
	}
	return now, later
}

// newestMessage is a store visitor that finds the message with the highest sequence number.
type newestMessage struct {
	queue uint32
	seq   uint64
}

func (*newestMessage) Record(string, []byte) error { return nil }

func (v *newestMessage) Message(queue uint32, seq uint64, _ []byte) (store.BodyID, error) {
	if seq > v.seq {
		v.queue, v.seq = queue, seq
	}
	return 0, nil
}
