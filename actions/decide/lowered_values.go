package decide

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/situations/sample"
)

// Out describes a lowering in force: an attribute that the daemon changed to take an instance out of
// the balancing. It includes the previous value and the rule that made the change.
type Out struct {
	Target    Target    `json:"target"`
	Attr      string    `json:"attr"`
	Before    string    `json:"before"`
	After     string    `json:"after"`
	Situation string    `json:"situation"`
	Action    string    `json:"action"` // as in the journal
	ID        string    `json:"id"`     // the ID of the action's journal lines
	At        time.Time `json:"at"`
	// AtOpening is set if the value comes from `actions`, not from `on_clear`. Records and earlier releases lack it.
	AtOpening bool `json:"at_opening,omitempty"`
	// Repeated is Decision.IsRepeated.
	Repeated bool `json:"repeated,omitempty"`
	// Program is set if the value changed while a rule's program ran.
	Program bool `json:"program,omitempty"`
	// Restored is set if this entry was rebuilt from the journal or adopted from a record in the queue
	// manager. It does not mean that the attribute has its old value again.
	Restored bool `json:"restored,omitempty"`
	// Record is the state of the lowering's record in the queue manager.
	Record RecordState `json:"record,omitempty"`
}

// RecordState is the relation between a lowering and its record in the queue manager.
type RecordState string

// The states. The zero value means that the record is not known to have existed.
const (
	RecordWritten RecordState = "written"
	// RecordMissing means that the record vanished while this daemon did not act. Another daemon
	// may have restored the value, and a person may have lowered it since. So only a person's
	// revert restores it.
	RecordMissing RecordState = "missing"
)

// Lowerings contains all lowerings of a daemon that are in force, claimed or not.
type Lowerings struct {
	byKey map[claimKey]*Out
	dirty map[claimKey]struct{}
}

// NewLowerings returns a set with the stored lowerings.
func NewLowerings(stored []Out) *Lowerings {
	o := &Lowerings{byKey: make(map[claimKey]*Out, len(stored)), dirty: map[claimKey]struct{}{}}
	for i := range stored {
		out := stored[i]
		o.byKey[claimKey{out.Target, out.Attr}] = &out
	}
	return o
}

// Clone returns a set with the same entries. Adding to it or dropping from it leaves o unchanged.
func (o *Lowerings) Clone() *Lowerings {
	return &Lowerings{byKey: maps.Clone(o.byKey), dirty: map[claimKey]struct{}{}}
}

// All yields the lowerings, in no particular order.
func (o *Lowerings) All(yield func(*Out) bool) { maps.Values(o.byKey)(yield) }

// Dirty reports whether Flush has changes to return.
func (o *Lowerings) Dirty() bool { return len(o.dirty) > 0 }

// Get returns the lowering of an attribute, or nil.
func (o *Lowerings) Get(t Target, attr string) *Out { return o.byKey[claimKey{t, attr}] }

// RecordChange updates the lowerings after one change. The argument out identifies the action that
// made the change. A lowering stays in force until the attribute is raised to its previous value.
func (o *Lowerings) RecordChange(c Change, out Out) {
	k := claimKey{out.Target, c.Attr}
	switch old := o.byKey[k]; DirectionOf(c.Attr, c.Before, c.After) {
	case Down:
		undoesRaising := old == nil && out.Action == string(sample.VerbRevert)
		if !undoesRaising {
			o.RecordLowering(c, out)
		}
	case Up:
		if old != nil && DirectionOf(c.Attr, c.After, old.Before) != Up {
			o.Drop(out.Target, c.Attr)
		} else if old != nil {
			old.After = c.After
			if old.Situation == out.Situation {
				old.Action, old.AtOpening = out.Action, out.AtOpening
			}
			o.dirty[k] = struct{}{}
		}
	case Unchanged: // CLWLUSEQ, which is listed here only if it was read from a record or the journal
		if old != nil && c.After == old.Before {
			o.Drop(out.Target, c.Attr)
		}
	}
}

// RecordLowering adds a lowering. The argument out identifies the action that made the change.
func (o *Lowerings) RecordLowering(c Change, out Out) {
	k := claimKey{out.Target, c.Attr}
	out.Attr = c.Attr
	out.Before = c.Before
	out.After = c.After
	if old := o.byKey[k]; old != nil && old.After == c.Before {
		out.Before = old.Before // lowered further: keep the original value
	}
	o.Put(&out)
}

// Put adds or replaces a lowering, and marks it as unsaved.
func (o *Lowerings) Put(out *Out) {
	k := claimKey{out.Target, out.Attr}
	o.byKey[k] = out
	o.dirty[k] = struct{}{}
}

// SetRecordState sets the state of a lowering's record.
func (o *Lowerings) SetRecordState(t Target, attr string, state RecordState) {
	if out := o.Get(t, attr); out != nil && out.Record != state {
		out.Record = state
		o.dirty[claimKey{t, attr}] = struct{}{}
	}
}

// Drop deletes a lowering, if there is one.
func (o *Lowerings) Drop(t Target, attr string) {
	k := claimKey{t, attr}
	if _, ok := o.byKey[k]; ok {
		delete(o.byKey, k)
		o.dirty[k] = struct{}{}
	}
}

// Flush returns the lowerings to store and the lowerings to delete since the last flush.
func (o *Lowerings) Flush() (put, del []Out) {
	for k := range o.dirty {
		if out := o.byKey[k]; out != nil {
			put = append(put, *out)
		} else {
			del = append(del, Out{Target: k.target, Attr: k.attr})
		}
	}
	clear(o.dirty)
	return put, del
}

// MarkUnsaved marks the lowerings of a failed transaction as unsaved again.
func (o *Lowerings) MarkUnsaved(put, del []Out) {
	for _, list := range [][]Out{put, del} {
		for i := range list {
			o.dirty[claimKey{list[i].Target, list[i].Attr}] = struct{}{}
		}
	}
}

// Standing describes a value that the daemon changed and has not restored yet. The revert command
// would restore it.
type Standing struct {
	Out
	// Claimed is set if the rule itself restores the value when its situation clears.
	Claimed bool
	Rules   []string // the holders of the claim, or the rule that set the value
}

// MergeChangedValues merges claims and lowerings into one list.
func MergeChangedValues(claims []Claim, lowered *Lowerings) []Standing {
	var list []Standing
	done := map[claimKey]bool{}
	for i := range claims {
		c := &claims[i]
		if c.Foreign || c.Set == c.Baseline {
			continue
		}
		k := claimKey{c.Target, c.Attr}
		done[k] = true
		s := Standing{Claimed: true, Out: Out{Target: c.Target, Attr: c.Attr, Before: c.Baseline, After: c.Set}}
		if out := lowered.byKey[k]; out != nil {
			s.Out = *out
			s.Before = c.Baseline
		}
		for _, h := range c.Holders {
			s.Rules = append(s.Rules, h.Owner)
			if s.At.IsZero() {
				s.At, s.Situation = h.Since, h.Owner
			}
		}
		list = append(list, s)
	}
	for k, out := range lowered.byKey {
		if !done[k] {
			list = append(list, Standing{Out: *out, Rules: []string{out.Situation}})
		}
	}
	return SortChangedValues(list)
}

// SortChangedValues sorts a list by queue manager, queue and attribute, and returns it.
func SortChangedValues(list []Standing) []Standing {
	slices.SortFunc(list, func(a, b Standing) int {
		return cmp.Or(strings.Compare(a.Target.QMgr, b.Target.QMgr), strings.Compare(a.Target.Queue, b.Target.Queue), strings.Compare(a.Attr, b.Attr))
	})
	return list
}
