package actions

import (
	"encoding/json"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"
	_ "time/tzdata" // for hosts without a zone database
)

// testZone is five and a half hours ahead of UTC all year.
const testZone = "Asia/Kolkata"

// inTestZone reports whether time.Local is testZone. If not, it runs the test again in a
// process with that zone, because other tests of this process read time.Local.
func inTestZone(t *testing.T) bool {
	t.Helper()
	if os.Getenv("TZ") == testZone {
		return true
	}
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$", "-test.timeout=1m")
	cmd.Env = append(os.Environ(), "TZ="+testZone, "GORACE=atexit_sleep_ms=0")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("with TZ=%s: %v\n%s", testZone, err, out)
	}
	return false
}

// The journal and the texts for people have UTC on every host, so that those of a cluster can be compared.
func TestTimes_AnyZone_AreUTC(t *testing.T) {
	if !inTestZone(t) {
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
