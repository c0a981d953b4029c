package actions

import (
	"fmt"
	"slices"

	"github.com/situationd/situationd/situations"
)

// outbox has the intents that are not finished, and how far they have come. The engine's
// lock guards it.
type outbox struct {
	seq      uint64
	entries  map[string]*entry // by intent ID
	targets  map[Target]*target
	finished []string            // intents to take out of the store
	asked    []situations.Intent // a person's, to store
	changed  map[*entry]bool     // progress to store that no worker stores
	runs     *runs               // has who waits for an intent
}

func newOutbox() outbox {
	return outbox{entries: map[string]*entry{}, targets: map[Target]*target{}, changed: map[*entry]bool{}}
}

// add takes an entry in. The lock is held, or nobody else knows the engine yet.
func (b *outbox) add(en *entry) {
	b.seq++
	en.seq = b.seq
	en.target = Target{QMgr: en.in.Key.QMgr, Queue: en.in.Key.Queue}
	en.in.Row.Instances, en.in.Row.Readers = nil, nil // decisions look at the freshest sample
	b.entries[en.in.ID] = en
	tg := b.targetOf(en.target)
	tg.entries = append(tg.entries, en)
}

func (b *outbox) targetOf(t Target) *target {
	tg := b.targets[t]
	if tg == nil {
		tg = &target{Target: t}
		b.targets[t] = tg
	}
	return tg
}

// abandon ends the runs of people that the last end of the daemon cut off: what
// was wanted then is not taken up at some later time. Nobody else knows the engine yet.
func (b *outbox) abandon() {
	for _, en := range b.entries {
		if en.byHand() && en.superseded == "" {
			en.superseded = "the process that was to do it ended"
		}
	}
}

const edgeReversed = "the situation's edge reversed"

// admit takes an intent in and ends those that it replaces. A restart does it
// again with all that the outbox holds, in the same order.
func (b *outbox) admit(en *entry) {
	in := &en.in
	tg := b.targetOf(Target{QMgr: in.Key.QMgr, Queue: in.Key.Queue})
	for _, old := range tg.entries {
		if old.superseded != "" {
			continue
		}
		switch {
		case en.byHand():
			// It only moves messages, and waits for its turn.
		case givesAllBack(in):
			b.supersede(old, "given back by "+in.By)
		case old.byHand() && putsBack(in):
			b.supersede(old, in.Key.Situation+" puts the instance back into the balancing")
		case old.in.Key == in.Key && in.Edge == situations.EdgeRepeat:
			if old.busy() && en.p.untouched() {
				// The same actions are still under way: doing them again is what they do.
				b.finished = append(b.finished, in.ID)
				return
			}
			en.inherit(old)
			b.supersede(old, "repeated")
		case old.in.Key == in.Key && old.outlives(in):
			old.p.Parting, b.changed[old] = true, true
		case old.in.Key == in.Key:
			b.supersede(old, edgeReversed)
		case old.opposes(in):
			b.supersede(old, fmt.Sprintf("%s decided otherwise", in.Key.Situation))
		}
	}
	b.add(en)
}

// supersede ends an entry: at once if nothing of it runs, else when its worker
// comes back. A run of moving messages ends at its unit of work; a change or a
// program is let finish. Whoever waits for a run that has not begun is told now,
// whatever else is under way on the queue. The lock is held.
func (b *outbox) supersede(en *entry, why string) {
	en.superseded = why
	switch {
	case en.interrupt != nil:
		en.interrupt()
	case en.p.Flight == nil:
		b.runs.manual.unbegun(en)
	}
}

// remove takes an entry out of the engine and the outbox. The lock is held.
func (b *outbox) remove(en *entry) {
	tg := b.targets[en.target]
	if i := slices.Index(tg.entries, en); i >= 0 {
		tg.entries = slices.Delete(tg.entries, i, i+1)
	}
	delete(b.entries, en.in.ID)
	b.runs.manual.unbegun(en)
	b.finished = append(b.finished, en.in.ID)
	if en.over != nil {
		close(en.over)
	}
}

func (b *outbox) dirty() bool { return len(b.finished)+len(b.changed)+len(b.asked) > 0 }

// flush enters into a transaction what changed since the last, and the progress of the
// given entries. It returns the entries whose progress the transaction has.
func (b *outbox) flush(u *Update, entries []*entry) []*entry {
	u.Finished, b.finished = b.finished, nil
	u.Intents, b.asked = b.asked, nil
	for en := range b.changed {
		entries = append(entries, en)
	}
	clear(b.changed)
	for _, en := range entries {
		if b.entries[en.in.ID] != en {
			continue // over meanwhile
		}
		if u.Progress == nil {
			u.Progress = make(map[string]Progress, len(entries))
		}
		u.Progress[en.in.ID] = en.p.clone()
	}
	return entries
}

// redo marks what a transaction had as not stored after all.
func (b *outbox) redo(u *Update, entries []*entry) {
	b.finished = append(u.Finished, b.finished...)
	b.asked = append(u.Intents, b.asked...)
	for _, en := range entries {
		b.changed[en] = true
	}
}
