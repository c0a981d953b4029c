package decide

import (
	"errors"
	"fmt"
	"slices"

	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// Result is the next thing to do with an action: wait, skip it or act.
type Result int

// The results.
const (
	Wait     Result = iota // wait, for the reasons in Holds
	NoChange               // there is nothing to change; the next action follows
	Act
)

// Change is one attribute to alter. Before is its value in the sample.
type Change struct {
	Attr   string `json:"attr"`
	Before string `json:"before"`
	After  string `json:"after"`
	// Base is set if the attribute is altered on the base queue of a clustered alias.
	Base bool `json:"base,omitempty"`
}

// Decision is the result of deciding one action on the newest sample.
type Decision struct {
	Result  Result
	Holds   []Hold
	Reason  string
	Kind    Kind
	Changes []Change
	// IsRepeated is set if the built-in rule repeats a lowering that was undone.
	IsRepeated bool
	// The changes to claims. Claim is applied before the action. Join, Drop and Release are applied
	// after the action, or at once if there is nothing to change.
	Claim   []string // attributes to claim for Owner; for other changes see ClaimTable.BeginUnclaimedChange
	Join    []string // attributes that another rule has claimed; Owner becomes a holder, too
	Drop    []string // claims to delete, because the value was restored, or changed by others
	Release []string // attributes that Owner restores, or leaves to the other holders
	Owner   string
}

// holdDecision returns the decision to wait for the given reasons.
func holdDecision(holds ...Hold) Decision { return Decision{Result: Wait, Holds: holds} }

// unknownDecision returns the decision to wait because the sample lacks a fact.
func unknownDecision(format string, args ...any) Decision {
	return holdDecision(Hold{Code: HoldUnknown, Text: fmt.Sprintf(format, args...)})
}

// Action returns the decision on the action of an intent with the given index.
func Action(in *rule.Intent, index int, f *Facts) Decision {
	a := &in.Actions[index]
	if f.Down != "" {
		return holdDecision(Hold{Code: HoldDown, Text: f.Down})
	}
	if d, ok := restoreOnHold(in, index, f); ok {
		return d
	}
	if !f.Sampled {
		return unknownDecision("waiting for a sample")
	}
	if !f.Present {
		if !in.Row.Absent || AltersAttributes(a) || a.Verb == sample.VerbRedistribute {
			return unknownDecision("the sample has no row of %s", f.Target.Queue)
		}
		f.Row = in.Row // the situation is about the missing item
	}
	if f.Inactive != "" && a.Verb != sample.VerbEvent {
		return holdDecision(Hold{Code: HoldInactive, Text: f.Inactive})
	}
	if holds := OperatorHolds(f); len(holds) > 0 && in.By == "" && (a.Verb != sample.VerbEvent || f.Maintained) {
		return holdDecision(holds...)
	}
	if a.OnlyIf != nil {
		if d, ok := checkOnlyIf(a, f); !ok {
			return d
		}
	}
	switch a.Verb {
	case sample.VerbPut, sample.VerbRank, sample.VerbPriority:
		return unlessDrained(in, f, setOnQueue(in, a, f))
	case sample.VerbWeight, sample.VerbStartChannel, sample.VerbStopChannel, sample.VerbSuspend, sample.VerbResume:
		return setOnChannelOrQMgr(in, a, f)
	case sample.VerbRevert:
		if a.All {
			return revertAll(in, f)
		}
		return unlessDrained(in, f, revertClaims(in, a, f))
	case sample.VerbRedistribute:
		switch {
		case a.Never || f.NeverMove:
			return Decision{Result: NoChange, Reason: "a rule sets redistribute: never for this queue"}
		case f.Cancelled != "":
			return Decision{Result: NoChange, Reason: wording.CancelledBy + f.Cancelled}
		case f.Person != nil: // a hold also stops a manual run
			return holdDecision(OperatorHolds(f)...)
		}
		return byGuards(in, a, f, KindNeutral)
	case sample.VerbEvent:
		return byGuards(in, a, f, KindEvent)
	case sample.VerbExec, sample.VerbMQSC, sample.VerbWebhook:
		// An unsafe value fails the attempt, so that it raises an alert.
		if _, err := ExpandArguments(a, &f.Row); err != nil && !errors.Is(err, formula.ErrUnsafeValue) {
			return unknownDecision("%v", err)
		}
		return byGuards(in, a, f, KindNeutral)
	default:
		return byGuards(in, a, f, KindNeutral)
	}
}

// restoreOnHold decides an action under a hold with AllowRestore, and reports whether that hold permits it. The
// action must be decided first, because only the decision shows whether it raises or lowers.
func restoreOnHold(in *rule.Intent, index int, f *Facts) (Decision, bool) {
	if f.Person == nil || !f.Person.AllowRestore || !AltersAttributes(&in.Actions[index]) {
		return Decision{}, false
	}
	free := *f
	free.Person = nil
	d := Action(in, index, &free)
	restores := d.Result == Act && d.Kind == KindRaising && endsLowering(in, &in.Actions[index], &d, f)
	return d, d.Result == NoChange || restores
}

// endsLowering reports whether a raising ends a lowering. Other raisings are new changes, such as promoting a
// reserve instance or starting a channel that a person has stopped.
func endsLowering(in *rule.Intent, a *rule.Action, d *Decision, f *Facts) bool {
	isQueue := f.Target.Item().Group == sample.GroupQueue
	return a.Verb == sample.VerbRevert || in.Edge == rule.EdgeClear || slices.ContainsFunc(d.Changes, func(c Change) bool {
		isRecorded := f.Outs.Get(f.Target, c.Attr) != nil || f.Claims.get(f.Target, c.Attr) != nil
		wasLowest := c.Before == "0" || c.Before == sample.Disabled
		return isRecorded || (isQueue && wasLowest)
	})
}

// checkOnlyIf reports whether an action's only_if is true. If not, it returns the decision. The condition
// is evaluated when the action is due, and again before each further run that moves messages.
func checkOnlyIf(a *rule.Action, f *Facts) (Decision, bool) {
	switch a.OnlyIf.Eval(&f.Row) {
	case formula.True:
		return Decision{}, true
	case formula.Unknown:
		return unknownDecision("only_if %s is unknown", wording.Formula(a.OnlyIf.String())), false
	default:
		return Decision{Result: NoChange, Reason: fmt.Sprintf("only_if %s is false", wording.Formula(a.OnlyIf.String()))}, false
	}
}

// byGuards decides an action that changes no attribute, so that only the guards can stop it.
func byGuards(in *rule.Intent, a *rule.Action, f *Facts, k Kind) Decision {
	if holds := guardHolds(f, k, a, Lever{}, in); len(holds) > 0 {
		return holdDecision(holds...)
	}
	return Decision{Result: Act, Kind: k}
}

// AltersAttributes reports whether an action alters attributes, and so depends on their sampled values.
func AltersAttributes(a *rule.Action) bool {
	return a.Verb.Attr() != "" || a.Verb == sample.VerbRevert
}

// ByBuiltInRule reports whether an intent comes from an availability rule that measures waits. It is false for a
// formula, and for a person's request.
func ByBuiltInRule(in *rule.Intent) bool { return in.MaxWait > 0 }
