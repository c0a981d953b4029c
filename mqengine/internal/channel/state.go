package channel

import (
	"fmt"

	"github.com/situationd/situationd/mqengine/internal/wire"
)

// state is a sender's durable state, mainly the sequence numbers of its unconfirmed messages. It is written
// before those messages are sent. After a crash, the receiver's last committed number then shows which of
// them to delete.
type state struct {
	partner   string // QMID at the other end, blank before the first Accept
	next      uint64 // next sequence number
	confirmed uint64 // the receiver has confirmed all numbers up to this
	reset     bool   // the next hello resets the receiver's sequence number
	stopped   bool   // STOP CHANNEL; survives a restart
	active    bool   // the channel was in use, so it starts again after a restart
	renumber  bool   // REFRESH CLUSTER ran, so begin a new numbering on the next link
	inDoubt   []entry
}

// entry is one message in doubt, with its sequence number and its position on the transmission queue. The
// position of a nonpersistent message is invalid after a restart.
type entry struct {
	seq, pos   uint64
	persistent bool
}

// Version 2 of the record adds renumber at the end. It is written only while that flag is set, which is rare.
const (
	stateVersion         = 1
	stateVersionRenumber = 2
)

func (s *state) encode() []byte {
	b := make([]byte, 0, 64+6*len(s.inDoubt))
	version := uint64(stateVersion)
	if s.renumber {
		version = stateVersionRenumber
	}
	b = wire.AppendUint(b, version)
	b = wire.AppendString(b, s.partner)
	b = wire.AppendUint(b, s.next)
	b = wire.AppendUint(b, s.confirmed)
	b = wire.AppendBool(b, s.reset)
	b = wire.AppendBool(b, s.stopped)
	b = wire.AppendBool(b, s.active)
	b = wire.AppendUint(b, uint64(len(s.inDoubt)))
	for _, e := range s.inDoubt {
		b = wire.AppendUint(b, e.seq)
		b = wire.AppendUint(b, e.pos)
		b = wire.AppendBool(b, e.persistent)
	}
	if s.renumber {
		b = wire.AppendBool(b, true)
	}
	return b
}

func decodeState(b []byte) (state, error) {
	r := wire.NewReader(b)
	version := r.Uint()
	if r.Err() == nil && version != stateVersion && version != stateVersionRenumber {
		return state{}, fmt.Errorf("channel: record of version %d, this program reads %d and %d", version, stateVersion, stateVersionRenumber)
	}
	s := state{
		partner: r.String(), next: r.Uint(), confirmed: r.Uint(),
		reset: r.Bool(), stopped: r.Bool(), active: r.Bool(),
	}
	n := r.Count(3)
	for range n {
		s.inDoubt = append(s.inDoubt, entry{seq: r.Uint(), pos: r.Uint(), persistent: r.Bool()})
	}
	if version == stateVersionRenumber {
		s.renumber = r.Bool()
	}
	if err := r.Done(); err != nil {
		return state{}, fmt.Errorf("channel: damaged record: %w", err)
	}
	return s, nil
}
