package situations

import (
	"testing"
	"time"

	"github.com/situationd/situationd/situations/sample"
)

// See availabilitytest for the notation of the samples, and outageBench.play for that of the results.
func TestAvailability_Expiry(t *testing.T) {
	t.Parallel()
	const backlog, behind = "redistribute: {backlog: true}", "1/9/8/7g~10/20 "
	for _, tc := range []struct {
		name, keys    string
		other         sample.ServiceState
		samples, want string
	}{
		{"a rescue does not warn", backlog, sample.StateKeepsUp, behind + "1/0/0gx2", "LM . R"},
		{"the third in a row warns, and each lasts longer", backlog, sample.StateKeepsUp, behind + "1/0/0gx2 " + behind + "1/0/0gx4 " + behind, "LM . R LM .x3 R LM!"},
		{"no other instance keeps up", backlog, sample.StateBusy, behind + "1/9/7h~10/30 " + behind, ".x3"},
		{"ages are ignored", "behind: ignore", sample.StateKeepsUp, behind + behind, ".x2"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			t.Parallel()
			b := newOutageBench(t, tc.keys)
			b.other.Peer = reporting(tc.other)
			b.want(tc.samples, tc.want)
		})
	}
}

func TestAvailability_Expiry_LossIsStored(t *testing.T) {
	t.Parallel()
	b := newOutageBench(t, "")
	b.other.Peer = reporting(sample.StateBusy)
	b.play("1/9/9/9g~10/2x2")
	since := b.last.At
	b.restart()
	b.play("1/0/0g")
	if got := b.evaluator.serviceStatus("Q"); !got.ExpiringSince.Equal(since) || got.ExpiringAfter != 10*time.Second {
		t.Errorf("after a restart: %+v", got)
	}
	b.play("1/0/0gx5")
	if got := b.evaluator.serviceStatus("Q"); !got.ExpiringSince.IsZero() {
		t.Errorf("after max_wait: %+v", got)
	}
}
