package workload

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// maxShares limits the queue managers that Shares lists.
const maxShares = 8

// Shares formats shares as text, the largest first: "QM2 75 %, QM3 25 %".
func Shares(share map[string]float64) string {
	names := make([]string, 0, len(share))
	for name := range share {
		names = append(names, name)
	}
	if len(names) == 0 {
		return "nobody"
	}
	slices.SortFunc(names, func(a, b string) int { return cmp.Or(cmp.Compare(share[b], share[a]), cmp.Compare(a, b)) })
	more := len(names) - maxShares
	names = names[:min(len(names), maxShares)]
	for i, name := range names {
		names[i] = fmt.Sprintf("%s %.3g %%", name, share[name]*100)
	}
	if more > 0 {
		names = append(names, fmt.Sprintf("and %d more", more))
	}
	return strings.Join(names, ", ")
}
