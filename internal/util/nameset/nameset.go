package nameset

import (
	"sort"
	"strings"
)

// Set has exact names, and prefixes followed by *. They are sorted without the *, and none covers another, as in a
// result of ibmmq.Generic.
type Set []string

// Covers reports whether the set covers an exact or generic name.
func (s Set) Covers(name string) bool {
	after := sort.Search(len(s), func(i int) bool { return Stem(s[i]) > Stem(name) })
	if after == 0 {
		return false
	}
	stem, isGeneric := strings.CutSuffix(s[after-1], "*")
	return stem == name || (isGeneric && strings.HasPrefix(name, stem))
}

// Stem returns a name without its final *.
func Stem(name string) string { return strings.TrimSuffix(name, "*") }
