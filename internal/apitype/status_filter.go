package apitype

// StatusFilter selects items of the status. An empty field matches all items.
type StatusFilter struct {
	Queue     string // a queue's name, CHANNEL(NAME) or QMGR(NAME)
	Situation string
	State     ItemState // one of ItemStates, or StateActive
}

// StateActive matches every state except inactive.
const StateActive ItemState = "active"

// Picks reports whether an item matches.
func (f *StatusFilter) Picks(situation, item string, state ItemState) bool {
	matchesQueue := f.Queue == "" || f.Queue == item
	matchesSituation := f.Situation == "" || f.Situation == situation
	matchesActive := f.State == StateActive && state != StateInactive
	matchesState := f.State == "" || f.State == state || matchesActive
	return matchesQueue && matchesSituation && matchesState
}
