package cli

import (
	"fmt"
	"slices"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/util/wording"
)

// maxObservedRows is the largest number of inactive items of observing rules that the table still lists.
const maxObservedRows = 20

// shortenObserved returns the items for the table. If there are many items of observing rules, it leaves out
// the inactive ones and returns a line that counts them.
func shortenObserved(items []apitype.Item) (shown []apitype.Item, note string) {
	shown = slices.DeleteFunc(slices.Clone(items), func(i apitype.Item) bool { return i.Observe && i.State == apitype.StateInactive })
	if hidden := len(items) - len(shown); hidden > maxObservedRows {
		return shown, fmt.Sprintf("%s of observing rules are left out; --queue and -o json show them\n", wording.Count(hidden, "inactive item"))
	}
	return items, ""
}

// observingRules returns the part of the first line that counts the observing situations.
func observingRules(r *apitype.Rules) string {
	if r.Observing == 0 {
		return ""
	}
	return fmt.Sprintf(" (%d observing)", r.Observing)
}
