package statedb

import "github.com/situationd/situationd/actions/decide"

// Edited relates an intent to its rule, once their lists of actions may differ. It is never modified.
type Edited struct {
	// Text is the rule's list, as the intent last saw it.
	Text []decide.Listed `json:"text"`
	// Origins has one element for each action of the intent.
	Origins []Origin `json:"origins"`
	// NextNumber is the lowest Origin.Number that the intent has never used.
	NextNumber int `json:"next_number"`
	// Ran maps the number of each finished action to the effect that it had. It outlasts the action's deletion.
	Ran map[int]string `json:"ran,omitempty"`
}

// Origin is the identity of an action through the edits of its rule.
type Origin struct {
	// Number is the last part of the action's ID in the journal.
	Number int `json:"number"`
	// Replaces is set if the action takes the place of a value that the rule had set, or is an added value change.
	Replaces bool `json:"replaces,omitempty"`
}

// OriginOf returns the origin of the intent's action with this index.
func (p *Progress) OriginOf(index int) Origin {
	if p.Edited == nil || index >= len(p.Edited.Origins) {
		return Origin{Number: index}
	}
	return p.Edited.Origins[index]
}
