package sample

import (
	"regexp"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/situationd/situationd/internal/e2e/testseed"
)

// Item names survive String and ParseItem, and items of different groups never compare equal.
func TestItem(t *testing.T) {
	t.Parallel()
	testseed.Check(t, func(rt *rapid.T) {
		name := rapid.StringMatching(`[A-Za-z0-9./_%]{1,48}`).Draw(rt, "name")
		for _, g := range Groups() {
			item := Item{g, name}
			if got := ParseItem(item.String()); got != item {
				rt.Fatalf("%s is read as %s", item, got)
			}
			for _, o := range Groups() {
				if c := CompareItems(item, Item{o, name}); (c == 0) != (g == o) || c != 0 && (c < 0) != (GroupIndex(g) < GroupIndex(o)) {
					rt.Fatalf("%s against a %s: %d", item, o, c)
				}
			}
		}
		if ChannelItem(name).Queue() != "" || QueueItem(name).Channel() != "" || ChannelItem(name).Channel() != name {
			rt.Fatal("a channel item has a queue name, or a queue item has a channel name")
		}
	})
}

func patternGen() *rapid.Generator[string] {
	return rapid.StringMatching(`[ab*?]{0,6}`)
}

func TestProperty_GlobMatchesLikeRegexp(t *testing.T) {
	t.Parallel()
	testseed.Check(t, func(t *rapid.T) {
		p, name := patternGen().Draw(t, "pattern"), rapid.StringMatching(`[ab]{0,8}`).Draw(t, "name")
		re := "^" + strings.NewReplacer("*", ".*", "?", ".").Replace(p) + "$"
		if got, want := Glob(p, name), regexp.MustCompile(re).MatchString(name); got != want {
			t.Fatalf("%q and %q: %v, want %v", p, name, got, want)
		}
	})
}
