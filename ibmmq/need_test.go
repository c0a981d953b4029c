package ibmmq

import (
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/situationd/situationd/internal/e2e/testseed"
)

// Every name is covered exactly once, even if one name is a prefix of another, such as Q1 and Q10.
func TestGeneric_CoversEveryName(t *testing.T) {
	t.Parallel()
	testseed.Check(t, func(t *rapid.T) {
		patterns := rapid.SliceOfN(rapid.StringMatching(`[AB%.]{1,4}\*?`), 1, 30).Draw(t, "patterns")
		most := rapid.IntRange(1, 12).Draw(t, "most")
		got := Generic(patterns, most)
		if len(got) > most {
			t.Fatalf("%d names, want %d at most: %q", len(got), most, got)
		}
		for _, pattern := range patterns {
			name := strings.Replace(pattern, "*", "X", 1)
			covering := slices.DeleteFunc(slices.Clone(got), func(generic string) bool { return !Covers(generic, name) })
			if len(covering) != 1 {
				t.Fatalf("%q covers %s %d times, want once", got, name, len(covering))
			}
		}
	})
}
