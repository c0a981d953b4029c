package decide

import (
	"slices"
	"time"

	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// PersonHold is a person's order to leave some queues alone. The actions of all situations on these
// queues wait, and the status shows the hold. Holds add up: a hold never changes another.
type PersonHold struct {
	Queue  string    `json:"queue"` // a name or pattern; * for all
	By     string    `json:"by"`
	Reason string    `json:"reason,omitempty"`
	Since  time.Time `json:"since"`
	Until  time.Time `json:"until,omitzero"` // zero: until it is released
	// AllowRestore permits the changes that end a lowering, so that instances can return to the balancing.
	AllowRestore bool `json:"allow_restore,omitempty"`
	// Shared is set once the hold has a record in the queue manager, where every daemon sees it.
	Shared bool `json:"shared,omitempty"`
}

// HoldExpired reports whether the end of a hold has passed.
func HoldExpired(h *PersonHold, now time.Time) bool { return !h.Until.IsZero() && !now.Before(h.Until) }

// HoldBlocks reports whether a hold stops an action of this kind. h may be nil.
func HoldBlocks(h *PersonHold, k Kind) bool { return h != nil && (k != KindRaising || !h.AllowRestore) }

// Sentence describes the hold.
func (h *PersonHold) Sentence() string {
	s := "on hold by " + h.By + " since " + h.Since.UTC().Format(time.RFC3339)
	if !h.Until.IsZero() {
		s += " until " + h.Until.UTC().Format(time.RFC3339)
	}
	if h.AllowRestore {
		s += ", restoring is allowed"
	}
	if h.Reason != "" {
		s += ": " + h.Reason
	}
	return s
}

// SentenceFor describes the hold on an item. It names the hold if that applies through another name of the queue.
func (h *PersonHold) SentenceFor(item string) string {
	if h.Covers(item, nil) {
		return h.Sentence()
	}
	return "under the name " + h.Queue + " it is " + h.Sentence()
}

// Covers reports whether the hold's name or pattern matches an item under any of its names. row may be nil.
func (h *PersonHold) Covers(item string, row *sample.Row) bool {
	names := rule.NewNames(h.Queue)
	return names.Match(item) || (row != nil && row.AnyName(names.Match))
}

// Same reports whether two holds are equal, apart from Shared.
func (h *PersonHold) Same(o *PersonHold) bool {
	return h.Queue == o.Queue && h.By == o.By && h.Reason == o.Reason && h.Since.Equal(o.Since) && h.Until.Equal(o.Until) && h.AllowRestore == o.AllowRestore
}

// EndedBy reports whether a release ends the hold. A blank reason selects all holds with the name. The name *
// omits the hold of a drain, which must outlast the end of a freeze.
func (h *PersonHold) EndedBy(queue, reason string) bool {
	matchesQueue := h.Queue == queue || (queue == "*" && !IsDrainHold(h))
	matchesReason := reason == "" || h.Reason == reason
	return matchesQueue && matchesReason
}

// HoldsOn returns the holds in force on an item, the strictest first. A hold protects the local queue, so it
// applies under the name of the base queue and of every alias. row is the item's row in the newest sample. If it is
// nil, only the item's own name is known. HoldsOn is pure, and the guards decide by its result.
func HoldsOn(list []PersonHold, item string, row *sample.Row, now time.Time) []PersonHold {
	var found []PersonHold
	for i := range list {
		if h := &list[i]; !HoldExpired(h, now) && h.Covers(item, row) {
			found = append(found, *h)
		}
	}
	slices.SortStableFunc(found, compareStrictness)
	return found
}

// StrictestHold returns the first result of HoldsOn, or nil.
func StrictestHold(list []PersonHold, item string, row *sample.Row, now time.Time) *PersonHold {
	if found := HoldsOn(list, item, row, now); len(found) > 0 {
		return &found[0]
	}
	return nil
}

// compareStrictness sorts holds that forbid restoring first, and then by their end, the latest first.
func compareStrictness(a, b PersonHold) int {
	switch {
	case a.AllowRestore != b.AllowRestore && b.AllowRestore:
		return -1
	case a.AllowRestore != b.AllowRestore:
		return 1
	case a.Until.IsZero() || b.Until.IsZero():
		return a.Until.Compare(b.Until) // the zero time is the earliest, and means no end
	}
	return b.Until.Compare(a.Until)
}
