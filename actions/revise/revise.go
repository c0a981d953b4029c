package revise

import (
	"bytes"
	"cmp"
	"encoding/json"
	"maps"
	"slices"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/statedb"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// Fate is the effect of an edit on one action.
type Fate int

// The fates.
const (
	Dropped   Fate = iota // it was deleted while it had work left
	Changed               // its new form takes its place
	Spent                 // it was changed, but has finished or has no attempt left
	Added                 // it waits for the next edge
	Replacing             // it runs at once, in place of a value that the rule had set, or because it was gained
	Following             // it was gained, and runs once the actions before it have succeeded
)

// Note is the fate of one action.
type Note struct {
	Fate   Fate
	Action rule.Action // the new form, unless it is dropped
	From   int         // its index in the old intent, or decide.None
}

// Result is a revised intent.
type Result struct {
	statedb.StoredIntent
	Notes []Note
	// Differs is set if the intent or its rule's list has changed.
	Differs bool
	// KeepsCurrent is set if the next action is the same as before, in the same form.
	KeepsCurrent bool
}

// stage orders the actions of a revised intent.
type stage int

const (
	finished stage = iota
	replacing
	rewound // it has had its turn, and then the last-instance guard has undone a lowering before it
	waiting
)

// member is an action of the revised intent.
type member struct {
	action rule.Action
	stage  stage
	from   int // index in the old intent, or decide.None
	place  int // index in the new text, or decide.None
}

// revision is the state of one call of To.
type revision struct {
	old     *statedb.StoredIntent
	history statedb.Edited
	members []member
	notes   []Note
	matched []bool // by index in the old intent
}

// To revises an intent. text is the intent that the edited rule would have made at the same edge. replacements are
// the indexes of its actions that must run even though they were added. gained are such indexes too, but their actions
// replace no value, and so keep the rule's order.
func To(old *statedb.StoredIntent, text *rule.Intent, replacements []int, gained ...int) Result {
	r := revision{old: old, history: historyOf(old), matched: make([]bool, len(old.Intent.Actions))}
	listed := decide.List(text, text.Actions)
	for place, before := range decide.Predecessors(r.history.Text, listed) {
		m := member{action: text.Actions[place], from: decide.None, place: place}
		if before != decide.None {
			m.from = r.history.Text[before].Index
		}
		switch mustRun := slices.Contains(replacements, place); {
		case !mustRun && slices.Contains(gained, place) && !r.isUnderWay(m.from):
			r.gain(m)
		case m.from != decide.None:
			r.succeed(m, mustRun, text.Origin)
		case mustRun:
			r.replace(m)
		case before == decide.None:
			r.note(Added, &m)
		}
	}
	r.dropUnmatched()
	slices.SortStableFunc(r.members, func(a, b member) int {
		if a.stage == finished && b.stage == finished {
			return cmp.Compare(a.from, b.from) // a failure rules out only the actions that came after it
		}
		return cmp.Compare(a.stage, b.stage)
	})
	return r.result(text, listed)
}

// historyOf returns a copy of an intent's history, with the actions that have finished since the last edit.
func historyOf(old *statedb.StoredIntent) statedb.Edited {
	in, p := &old.Intent, &old.Progress
	h := statedb.Edited{Text: decide.List(in, in.Actions), NextNumber: len(in.Actions), Ran: map[int]string{}}
	for i := range min(max(p.Next, p.Reached), len(in.Actions)) {
		h.Ran[p.OriginOf(i).Number] = decide.EffectOf(&in.Actions[i])
	}
	if p.Edited != nil {
		h.Text, h.NextNumber = p.Edited.Text, p.Edited.NextNumber
		maps.Copy(h.Ran, p.Edited.Ran)
	}
	return h
}

func (r *revision) note(fate Fate, m *member) {
	r.notes = append(r.notes, Note{Fate: fate, Action: m.action, From: m.from})
}

// replace adds an action that runs ahead of the waiting ones, with new attempts.
func (r *revision) replace(m member) {
	m.stage, m.from = replacing, decide.None
	r.members = append(r.members, m)
	r.note(Replacing, &m)
}

// isUnderWay reports whether an index is that of an old action with work left.
func (r *revision) isUnderWay(index int) bool { return index != decide.None && r.hasWorkLeft(index) }

// gain adds an action that runs in this outage. It may rely on the actions before it in the rule, so it waits for
// them, and is skipped if one has failed. The actions after it have no such effect on a value change.
func (r *revision) gain(m member) {
	hasFailed := func(earlier member) bool {
		f, _ := storedFailure(&r.old.Progress, earlier.from)
		return f.Final
	}
	alters := decide.AltersAttributes(&m.action)
	m.stage, m.from = waiting, decide.None
	switch {
	case slices.ContainsFunc(r.members, hasFailed) && (!alters || decide.Lowers(&m.action, &r.old.Intent.Row)):
		r.note(Added, &m)
	case slices.ContainsFunc(r.members, func(earlier member) bool { return earlier.stage > replacing }):
		r.note(Following, &m)
	case alters:
		r.replace(m)
		return
	default:
		r.note(Replacing, &m)
	}
	r.members = append(r.members, m)
}

// succeed gives an action of the new text the progress of its predecessor.
func (r *revision) succeed(m member, mustRun bool, by rule.Origin) {
	p, before := &r.old.Progress, &r.old.Intent.Actions[m.from]
	effect := decide.EffectOf(&m.action)
	hasOtherEffect := effect != decide.EffectOf(before)
	alters := decide.AltersAttributes(&m.action)
	m.stage = stageOf(p, m.from)
	switch {
	case !hasOtherEffect:
	case m.stage == finished && alters:
		isLowered := slices.ContainsFunc(p.Lowered, func(l statedb.Lowered) bool { return l.Action == m.from })
		if mustRun || isLowered {
			r.replace(m)
		} else {
			r.note(Added, &m)
		}
		return
	case m.stage != finished && !alters && slices.Contains(slices.Collect(maps.Values(r.history.Ran)), effect):
		r.note(Spent, &m)
		return
	}
	r.matched[m.from] = true
	r.members = append(r.members, m)
	switch {
	case isSame(before, &m.action):
	case r.hasWorkLeft(m.from) && !isUsedUp(&m.action, by, usedAttempts(r.old, m.from)):
		r.note(Changed, &m)
	default:
		r.note(Spent, &m)
	}
}

func stageOf(p *statedb.Progress, index int) stage {
	switch {
	case index < p.Next:
		return finished
	case p.OriginOf(index).Replaces:
		return replacing
	case index < p.Reached:
		return rewound
	}
	return waiting
}

// hasWorkLeft reports whether an action of the old intent is still to run. A move runs again for new messages.
func (r *revision) hasWorkLeft(index int) bool {
	a := &r.old.Intent.Actions[index]
	return index >= r.old.Progress.Next || (a.Verb == sample.VerbRedistribute && !a.Never)
}

// dropUnmatched handles the old actions without a successor. A move with messages in transit stays in the intent,
// switched off, because the journal still has to report their arrival.
func (r *revision) dropUnmatched() {
	for i, isMatched := range r.matched {
		if isMatched {
			continue
		}
		m := member{action: r.old.Intent.Actions[i], stage: finished, from: i, place: decide.None}
		if r.hasWorkLeft(i) {
			r.note(Dropped, &m)
		}
		if slices.ContainsFunc(r.old.Progress.Landings, func(l statedb.Landing) bool { return l.Index == i }) {
			m.action.Never = true
			r.members = append(r.members, m)
		}
	}
}

// result builds the intent from the sorted members.
func (r *revision) result(text *rule.Intent, listed []decide.Listed) Result {
	edited := r.history
	edited.Text = listed
	for i := range listed {
		listed[i].Index = slices.IndexFunc(r.members, func(m member) bool { return m.place == i })
	}
	out := Result{Notes: r.notes}
	out.Intent = *text
	out.Intent.Actions = nil
	for i := range r.members {
		m := &r.members[i]
		origin := statedb.Origin{Number: edited.NextNumber, Replaces: m.stage == replacing}
		if m.from == decide.None {
			edited.NextNumber++
		} else {
			origin = r.old.Progress.OriginOf(m.from)
		}
		edited.Origins = append(edited.Origins, origin)
		out.Intent.Actions = append(out.Intent.Actions, m.action)
	}
	out.Progress = r.progress(&out.Intent)
	out.Progress.Edited = &edited
	out.Differs = !slices.Equal(listed, r.history.Text) || !isSame(&out.Intent, &r.old.Intent)
	if next := out.Progress.Next; next < len(r.members) && r.members[next].from == r.old.Progress.Next {
		out.KeepsCurrent = isSame(&r.members[next].action, &r.old.Intent.Actions[r.old.Progress.Next])
	}
	return out
}

// isSame compares the stored forms, because a compiled formula differs after each load.
func isSame[T any](a, b *T) bool {
	x, errA := json.Marshal(a)
	y, errB := json.Marshal(b)
	return errA == nil && errB == nil && bytes.Equal(x, y)
}

// Subset returns the history for a new intent that takes over the actions with these indexes.
func Subset(whole *statedb.StoredIntent, indexes []int) *statedb.Edited {
	h := historyOf(whole)
	h.Text = slices.Clone(h.Text)
	for i := range h.Text {
		h.Text[i].Index = slices.Index(indexes, h.Text[i].Index)
	}
	for _, index := range indexes {
		h.Origins = append(h.Origins, whole.Progress.OriginOf(index))
	}
	return &h
}
