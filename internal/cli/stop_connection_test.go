package cli

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/apitype"
)

// The daemon compares exact times, so the table must too. Otherwise --yes ends a reader that it shows as not chosen.
func TestStopConnection_ChoosesAsTheDaemonDoes(t *testing.T) {
	t.Parallel()
	for answer, want := range map[string]bool{
		`{"idle_s": 1, "idle_ms": 1499}`:                  false,
		`{"idle_s": 1, "idle_ms": 1500}`:                  true,
		`{"idle_s": 2, "idle_ms": 2000, "waiting": true}`: false,
		`{"idle_s": null, "idle_ms": null}`:               false, // IBM MQ
	} {
		var reader apitype.QueueReader
		if err := json.Unmarshal([]byte(answer), &reader); err != nil {
			t.Fatal(err)
		}
		if got := new(stopFlags).chooses(&reader, 1500*time.Millisecond); got != want {
			t.Errorf("%s: chosen is %t, want %t", answer, got, want)
		}
	}
}
