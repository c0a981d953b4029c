package actions

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/situationd/situationd/actions/internal/decide"
	"github.com/situationd/situationd/situations"
)

// Causes is an optional interface of Items. It reports whether the rules still want a value that a
// rule once set. It is called with the engine's lock held.
type Causes interface {
	// Cause reports whether the reason for a value is gone. See situations.Runner.Cause.
	Cause(rule, item, attr, value string) situations.Cause
}

// reasonCauseGone is the Reason in the intents that restoreIfCauseGone makes.
const reasonCauseGone = "the cause of the recorded lowering is gone"

// causeOf returns whether the given rule's reason for a lowering still exists. The lock is held.
func (st *state) causeOf(out *Out, rule string) situations.Cause {
	if c, ok := st.opt.Items.(Causes); ok {
		return c.Cause(rule, out.Target.Queue, out.Attr, out.After)
	}
	return situations.Cause{}
}

// restoreIfCauseGone restores the recorded values of a target whose cause is gone. Usually a rule's
// clear edge does that first. But that edge never comes after a takeover, a loss of the state, or a
// change of the rules, so this check runs on every sample. Without records it restores only the values of rules
// that have begun to observe. The lock is held.
func (e *reconciler) restoreIfCauseGone(tg *target, obs *situations.Observation) {
	k := &e.own.cache
	if !e.ownsRecords() || e.opt.Observe || e.opt.Manual || !tg.comparedAt.Equal(obs.At) || !e.own.owns(tg.Target) {
		return
	}
	var due []Out
	claims, lowered := e.own.copyOf(tg.Target)
	for _, s := range decide.MergeChangedValues(claims, lowered) {
		applies := k.role.Acting && !s.Program || e.causeOf(&s.Out, s.Situation).Observes
		if applies && s.Record != RecordMissing && e.causeIsGone(&s) {
			due = append(due, s.Out)
		}
	}
	for _, en := range tg.entries {
		if en.intent.Reason == reasonCauseGone && len(due) == 0 && en.live() && en.busy() {
			e.outbox.supersede(en, "a rule wants the lowering again")
		}
	}
	if len(due) == 0 || slices.ContainsFunc(tg.entries, (*entry).willChange) || decide.HoldBlocks(e.guards.holdOn(tg.Queue, time.Now()), decide.KindRaising) {
		return
	}
	cause := e.causeOf(&due[0], due[0].Situation)
	owner := cmp.Or(cause.Claim, due[0].Situation)
	for i := range due {
		e.own.claims.Drop(tg.Target, due[i].Attr)
		e.own.claimExisting(&due[i], owner)
	}
	in := situations.Intent{
		ID:   fmt.Sprintf("%s:%s:restore:%d.1", tg.QMgr, tg.Queue, obs.At.UnixNano()),
		Key:  situations.Key{Situation: due[0].Situation, QMgr: tg.QMgr, Queue: tg.Queue},
		Edge: situations.EdgeClear, At: obs.At.UTC(), Reason: reasonCauseGone, Row: situations.Row{Queue: tg.Queue},
		Actions: []situations.Action{{Verb: situations.VerbRevert, ClaimName: owner}},
		// This intent has no rule to take an interval from. This value makes the current sample count
		// as fresh, however long it took.
		Interval: time.Since(obs.At),
	}
	if cause.Observes {
		in.Reason = situations.ReasonObserves
	}
	e.outbox.unsavedIntents = append(e.outbox.unsavedIntents, in)
	e.outbox.add(&entry{intent: in, afterSample: e.guards.view.sampleCount - 1})
}

// causeIsGone reports whether a value is no longer wanted by the rule that lowered it, nor by any
// holder of its claim. Open rules that want an adopted value become its holders, because a record
// names only one rule.
func (e *reconciler) causeIsGone(s *Standing) bool {
	cause := e.causeOf(&s.Out, s.Situation)
	if s.Restored {
		for _, holder := range cause.Holders {
			e.own.claimExisting(&s.Out, holder)
		}
	}
	return cause.Gone && !slices.ContainsFunc(s.Rules, func(rule string) bool { return !e.causeOf(&s.Out, rule).Gone })
}

// willChange reports whether the intent still has to set or restore an attribute.
func (en *entry) willChange() bool {
	if en.progress.Flight != nil && len(en.progress.Flight.Changes) > 0 {
		return true
	}
	rest := en.intent.Actions[min(en.progress.Next, len(en.intent.Actions)):]
	return en.live() && slices.ContainsFunc(rest, func(a situations.Action) bool { return decide.AltersAttributes(&a) })
}
