package actions

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/e2e/testzone"
)

// The journal and the texts for people have UTC on every host, so that those of a cluster can be compared.
func TestTimes_AnyZone_AreUTC(t *testing.T) {
	if !testzone.Entered(t) {
		return
	}
	bubble(t, func(w *world) { w.depth = 10 }, func(t *testing.T, w *world) {
		w.tick(w.intent("S", open, put(disabled), moving))
		w.pass(3)
		lowered := w.engine.Lowered()
		revertNow(t, w, "anna")
		hold := PersonHold{Since: time.Now(), Until: time.Now()}
		for _, value := range []any{w.journal.all(), lowered, hold.Sentence()} {
			text, err := json.Marshal(value)
			must(t, err)
			if strings.Contains(string(text), "+05:30") || !strings.Contains(string(text), "2000-01-01T00:") {
				t.Errorf("not in UTC: %s", text)
			}
		}
	})
}
