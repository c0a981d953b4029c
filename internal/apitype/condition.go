package apitype

import "slices"

// Condition is the state of an instance or a queue in the table of the site.
type Condition string

// The conditions, worst first.
const (
	ConditionLate     Condition = "late"
	ConditionNeedsYou Condition = "need-you"
	ConditionUnknown  Condition = "unknown"
	ConditionPending  Condition = "pending"
	ConditionHandled  Condition = "handled"
	ConditionObserved Condition = "observed"
	ConditionNormal   Condition = "normal"
)

var conditions = []Condition{ConditionLate, ConditionNeedsYou, ConditionUnknown, ConditionPending, ConditionHandled, ConditionObserved, ConditionNormal}

// Rank returns 0 for the worst condition, and -1 for a word that this release does not know.
func (c Condition) Rank() int { return slices.Index(conditions, c) }

// Worse returns the worse of two conditions.
func (c Condition) Worse(other Condition) Condition {
	if other.Rank() < c.Rank() {
		return other
	}
	return c
}

// Word returns the condition as tables show it.
func (c Condition) Word() string {
	if c == ConditionNeedsYou {
		return "needs you"
	}
	return string(c)
}

// Class returns the CSS class of the condition.
func (c Condition) Class() string {
	switch c {
	case ConditionLate, ConditionNeedsYou:
		return "open"
	case ConditionObserved:
		return "warn"
	default:
		return string(c)
	}
}
