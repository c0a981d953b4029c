package actions

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/situations"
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
	// Program is set if the value changed while a rule's program ran.
	Program bool `json:"program,omitempty"`
	// Restored is set if this entry was rebuilt from the journal or adopted from a record in the queue
	// manager. It does not mean that the attribute has its old value again.
	Restored bool `json:"restored,omitempty"`
	// Record is the state of the lowering's record in the queue manager.
	Record RecordState `json:"record,omitempty"`
}

// lowerings contains all lowerings of a daemon that are in force, claimed or not.
type lowerings struct {
	byKey map[claimKey]*Out
	dirty map[claimKey]struct{}
}

func newLowerings(stored []Out) lowerings {
	o := lowerings{byKey: make(map[claimKey]*Out, len(stored)), dirty: map[claimKey]struct{}{}}
	for i := range stored {
		out := stored[i]
		o.byKey[claimKey{out.Target, out.Attr}] = &out
	}
	return o
}

func (o *lowerings) get(t Target, attr string) *Out { return o.byKey[claimKey{t, attr}] }

// recordStep records the changes that a step has made.
func (o *lowerings) recordStep(s *step, now time.Time) {
	out := Out{
		Target: s.target.Target, Situation: s.entry.intent.Key.Situation,
		Action: describeAction(s.action(), &s.row), ID: s.entry.id(s.index), At: now.UTC(),
	}
	if f := s.entry.progress.Flight; f != nil {
		out.At = f.At // match the time in the record that was written before the change
	}
	for _, c := range s.decision.Changes {
		o.recordChange(c, out)
	}
}

// recordChange updates the lowerings after one change. The argument out identifies the action that
// made the change. A lowering stays in force until the attribute is raised to its previous value.
func (o *lowerings) recordChange(c change, out Out) {
	k := claimKey{out.Target, c.Attr}
	switch old := o.byKey[k]; directionOf(c.Attr, c.Before, c.After) {
	case lowering:
		o.recordLowering(c, out)
	case raising:
		if old != nil && directionOf(c.Attr, c.After, old.Before) != raising {
			o.drop(out.Target, c.Attr)
		} else if old != nil {
			old.After = c.After
			o.dirty[k] = struct{}{}
		}
	case unchanged: // CLWLUSEQ, which is listed here only if it was read from a record or the journal
		if old != nil && c.After == old.Before {
			o.drop(out.Target, c.Attr)
		}
	}
}

func (o *lowerings) recordLowering(c change, out Out) {
	k := claimKey{out.Target, c.Attr}
	out.Attr, out.Before, out.After = c.Attr, c.Before, c.After
	if old := o.byKey[k]; old != nil && old.After == c.Before {
		out.Before = old.Before // lowered further: keep the original value
	}
	o.put(k, &out)
}

func (o *lowerings) put(k claimKey, out *Out) {
	o.byKey[k] = out
	o.dirty[k] = struct{}{}
}

// setRecordState sets the state of a lowering's record.
func (o *lowerings) setRecordState(t Target, attr string, state RecordState) {
	if out := o.get(t, attr); out != nil && out.Record != state {
		out.Record = state
		o.dirty[claimKey{t, attr}] = struct{}{}
	}
}

func (o *lowerings) drop(t Target, attr string) {
	k := claimKey{t, attr}
	if _, ok := o.byKey[k]; ok {
		delete(o.byKey, k)
		o.dirty[k] = struct{}{}
	}
}

// compareWithSample compares a lowering with a sample that began while the daemon was not changing the
// target. It drops a lowering whose value has changed. If programRan is set, a rule's program has run,
// and a newly lowered value is attributed to that program.
func (o *lowerings) compareWithSample(tg *target, attr, value string, programRan bool) {
	k := claimKey{tg.Target, attr}
	previous := tg.sampledValues[attr]
	if tg.sampledValues == nil {
		tg.sampledValues = map[string]string{}
	}
	tg.sampledValues[attr] = value
	out := o.byKey[k]
	switch {
	case out != nil && out.After != value:
		o.drop(tg.Target, attr)
	case out == nil && programRan && previous != "" && directionOf(attr, previous, value) == lowering && tg.lastExternal != nil:
		attributed := *tg.lastExternal
		attributed.Target, attributed.Attr, attributed.Before, attributed.After, attributed.Program = tg.Target, attr, previous, value, true
		o.put(k, &attributed)
	}
}

func (o *lowerings) flush() (put, del []Out) {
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

func (o *lowerings) markUnsaved(put, del []Out) {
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

// Lowered lists the values that this daemon changed and would restore, by queue and attribute.
func (e *Engine) Lowered() []Standing {
	e.mu.Lock()
	defer e.mu.Unlock()
	return sortChangedValues(append(mergeChangedValues(e.own.claims.All(), e.own.lowerings.byKey), e.recordedByOthers()...))
}

// Touched returns when the daemon's last action or program on a queue ended, or zero if a sample was
// taken since.
func (e *Engine) Touched(queue string) time.Time {
	e.mu.Lock()
	defer e.mu.Unlock()
	tg := e.outbox.targets[Target{QMgr: e.opt.QMgr, Queue: queue}]
	switch {
	case tg == nil:
		return time.Time{}
	case tg.programEndedAt.After(tg.changedAt):
		return tg.programEndedAt
	}
	return tg.changedAt
}

// Lowered lists the values that a stopped daemon changed and would restore. It includes lowerings that
// were under way when the daemon died, which may or may not have been made.
func (s *Stored) Lowered() []Standing {
	acting, _ := s.splitObserved()
	lowerings := newLowerings(acting.Out)
	for i := range acting.Intents {
		in := &acting.Intents[i].Intent
		lowerings.addInFlight(targetOfIntent(in), in, acting.Intents[i].Progress.Flight)
	}
	return mergeChangedValues(acting.Claims, lowerings.byKey)
}

// revertibleValues lists the values that revert restores. With Options.Manual it includes the
// lowerings of interrupted attempts, which a running daemon would resolve itself. The lock is held.
func (st *state) revertibleValues() []Standing {
	if !st.opt.Manual {
		return mergeChangedValues(st.own.claims.All(), st.own.lowerings.byKey)
	}
	lowerings := lowerings{byKey: maps.Clone(st.own.lowerings.byKey), dirty: map[claimKey]struct{}{}}
	for _, en := range st.outbox.entries {
		lowerings.addInFlight(en.target, &en.intent, en.progress.Flight)
	}
	return mergeChangedValues(st.own.claims.All(), lowerings.byKey)
}

// addInFlight adds the lowerings of an unfinished attempt.
func (o *lowerings) addInFlight(t Target, in *situations.Intent, f *Flight) {
	if f == nil || f.Index >= len(in.Actions) {
		return
	}
	for _, c := range f.Changes {
		if directionOf(c.Attr, c.Before, c.After) == lowering && o.get(t, c.Attr) == nil {
			o.put(claimKey{t, c.Attr}, &Out{
				Target: t, Attr: c.Attr, Before: c.Before, After: c.After, Situation: in.Key.Situation,
				Action: describeAction(&in.Actions[f.Index], &in.Row), ID: fmt.Sprintf("%s.%d", in.ID, f.Index), At: f.At,
			})
		}
	}
}

// mergeChangedValues merges claims and lowerings into one list.
func mergeChangedValues(claims []Claim, lowerings map[claimKey]*Out) []Standing {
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
		if out := lowerings[k]; out != nil {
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
	for k, out := range lowerings {
		if !done[k] {
			list = append(list, Standing{Out: *out, Rules: []string{out.Situation}})
		}
	}
	return sortChangedValues(list)
}

func sortChangedValues(list []Standing) []Standing {
	slices.SortFunc(list, func(a, b Standing) int {
		return cmp.Or(strings.Compare(a.Target.QMgr, b.Target.QMgr), strings.Compare(a.Target.Queue, b.Target.Queue), strings.Compare(a.Attr, b.Attr))
	})
	return list
}
