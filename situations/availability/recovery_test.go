package availability

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// A sample is a state and a depth: away, stalled, behind, behind with a move, or keeps up. Samples are 10 s apart, and
// a capital letter means that the reader works off its backlog.
func TestRecovery(t *testing.T) {
	t.Parallel()
	for name, series := range map[string]string{
		"a reader returns":       "a9 S9 B8 B9 B9 B7 B6 B5 k0 b5",
		"it returns and hangs":   "a9 S9 S9 S9 S9 s9 s9",
		"it returns and is slow": "a5 B5 B7 B6 B8 b7 b4",
		"it leaves again":        "a9 B8 a8",
		"a stall ends":           "s9 s8 B7 B6",
		"only the daemon gets":   "a9 B9 M8 M7 B7 b7",
		"it works after a move":  "a9 B9 M8 B7 B6 B5 B4",
		"it has never left":      "b9 b8 b7",
	} {
		var c recovery
		var a Assessment
		for i, word := range strings.Fields(series) {
			var letter rune
			if _, err := fmt.Sscanf(strings.ToLower(word), "%c%d", &letter, &a.Latest.Depth); err != nil {
				t.Fatal(err)
			}
			a.State, a.Latest.Readers = behind, 1
			a.Latest.At = time.Unix(int64(10*i), 0)
			switch letter {
			case 'a':
				a.State, a.Latest.Readers = unserved, 0
			case 's':
				a.State = unserved
			case 'k':
				a.State = keepsUp
			case 'm':
				a.Latest.MovedAt = a.Latest.At.Add(-time.Second)
			}
			c.follow(&a, &Limits{MaxWait: time.Minute})
			if got := (&Tracker{recovery: c}).BacklogShrinks(); got != (word != strings.ToLower(word)) {
				t.Errorf("%s: WorksOff is %t at sample %d", name, got, i)
			}
		}
	}
}
