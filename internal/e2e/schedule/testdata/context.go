// .ci/overlay adds this file to Go's package context, for tests only.

package context

import (
	"cmp"
	"maps"
	"slices"
	"sync/atomic"
)

var childrenMade atomic.Uint64

// byAge sorts the children of a context. Their order in the map depends on their addresses.
func byAge(children map[canceler]uint64) []canceler {
	return slices.SortedFunc(maps.Keys(children), func(a, b canceler) int { return cmp.Compare(children[a], children[b]) })
}
