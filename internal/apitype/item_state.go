package apitype

import (
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/formula"
)

// ItemState is the name of a situations.Phase.
type ItemState string

// The states of an item.
const (
	StateInactive   ItemState = "inactive"
	StatePending    ItemState = "pending"
	StateOpen       ItemState = "open"
	StateRecovering ItemState = "recovering"
)

// ItemStates lists the states of an item in display order.
var ItemStates = []ItemState{StateInactive, StatePending, StateOpen, StateRecovering}

// ItemStateOf converts a phase.
func ItemStateOf(p situations.Phase) ItemState { return ItemState(p.String()) }

// Verdict is the name of a formula.Verdict.
type Verdict string

// The verdicts.
const (
	VerdictTrue    Verdict = "true"
	VerdictFalse   Verdict = "false"
	VerdictHold    Verdict = "hold" // neither the formula nor its recovery condition is true
	VerdictUnknown Verdict = "unknown"
	VerdictGone    Verdict = "gone"
)

// VerdictOf converts the result of a formula.
func VerdictOf(v formula.Verdict) Verdict { return Verdict(v.String()) }

// Describe is Word for an item that may warm up.
func (v Verdict) Describe(warmsUp bool) string {
	if warmsUp {
		return "warming up"
	}
	return v.Word()
}

// Word returns the display name of a verdict. VerdictHold keeps its name only in JSON, to avoid confusion with the
// holds that operators set.
func (v Verdict) Word() string {
	if v == VerdictHold {
		return "unchanged"
	}
	return string(v)
}
