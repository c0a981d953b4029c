package triage

import "github.com/situationd/situationd/situations/sample"

// IsBehind reports whether the readers of the item's instance get messages, but too slowly.
func (it *Item) IsBehind() bool { return it.Service.State == sample.StateBehind }

// isSpared reports whether the item is open, and its rule leaves the instance in the balancing.
func (it *Item) isSpared() bool { return it.Service.Spared != "" && !it.observes() }

// hasNoBetterInstance reports whether the instance is spared because lowering it would not help. Such an item
// needs a person.
func (it *Item) hasNoBetterInstance() bool { return it.isSpared() && !it.Service.OnTrial }
