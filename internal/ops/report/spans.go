package report

import (
	"cmp"
	"slices"
	"sort"
)

// Span is the half-open interval [From, To), in Unix milliseconds.
type Span struct {
	From int64 `json:"from"`
	To   int64 `json:"to"`
	// Depth is the greatest depth of an unserved instance in that time.
	Depth int `json:"depth,omitempty"`
}

func (s Span) length() int64 { return s.To - s.From }

// spans is a set of moments: sorted spans that neither overlap nor touch. Its depths are 0 until withDepths sets them.
type spans []Span

// union joins lists whose spans may overlap and have any order, as they do after a clock was set back.
func union(lists ...[]Span) spans {
	all := slices.Concat(lists...)
	slices.SortFunc(all, func(a, b Span) int { return cmp.Compare(a.From, b.From) })
	out := all[:0]
	for _, s := range all {
		switch last := len(out) - 1; {
		case s.To <= s.From:
		case last >= 0 && s.From <= out[last].To:
			out[last].To = max(out[last].To, s.To)
		default:
			out = append(out, Span{From: s.From, To: s.To})
		}
	}
	return out
}

// join is union for two sets. It makes no copy if a is empty, because most instances share the sampled time of their daemon.
func join(a, b spans) spans {
	if len(a) == 0 {
		return b
	}
	return union(a, b)
}

// bridged joins consecutive spans unless a span of breaks lies between them. This keeps a hole in the samples
// from splitting one outage into two.
func (a spans) bridged(breaks spans) (out spans) {
	for _, s := range a {
		if last := len(out) - 1; last >= 0 && len(breaks.overlapping(Span{From: out[last].To, To: s.From})) == 0 {
			out[last].To = s.To
		} else {
			out = append(out, Span{From: s.From, To: s.To})
		}
	}
	return out
}

// overlapping returns the spans that share a moment with s. The result is a part of a, not a copy.
func (a spans) overlapping(s Span) spans {
	a = a[sort.Search(len(a), func(i int) bool { return a[i].To > s.From }):]
	return a[:sort.Search(len(a), func(i int) bool { return a[i].From >= s.To })]
}

// and returns the moments that are in both sets.
func (a spans) and(b spans) (out spans) {
	for _, s := range a {
		for _, o := range b.overlapping(s) {
			out = append(out, Span{From: max(s.From, o.From), To: min(s.To, o.To)})
		}
	}
	return out
}

// without returns the moments of a that are not in b.
func (a spans) without(b spans) (out spans) {
	if len(b) == 0 {
		return a // most instances share the sampled time of their daemon
	}
	for _, s := range a {
		for _, o := range b.overlapping(s) {
			if o.From > s.From {
				out = append(out, Span{From: s.From, To: o.From})
			}
			s.From = o.To
		}
		if s.From < s.To {
			out = append(out, s)
		}
	}
	return out
}

// withDepths gives each span the greatest depth of the pieces that overlap it. It changes a.
func (a spans) withDepths(pieces []Span) spans {
	for _, piece := range pieces {
		within := a.overlapping(piece)
		for i := range within {
			within[i].Depth = max(within[i].Depth, piece.Depth)
		}
	}
	return a
}

// longest returns the longest span, or an empty one.
func (a spans) longest() (longest Span) {
	for _, s := range a {
		if s.length() > longest.length() {
			longest = s
		}
	}
	return longest
}

func (a spans) length() (sum int64) {
	for _, s := range a {
		sum += s.length()
	}
	return sum
}

// percent returns a share with one decimal. It rounds down, so that 89.99 does not read as 90.
func percent(part, whole int64) float64 {
	if whole <= 0 {
		return 0
	}
	return float64(part*1000/whole) / 10
}
