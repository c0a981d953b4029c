package situations

import (
	"strings"
	"testing"
)

// The status and the alert's texts describe the same state.
func TestAvailability_StatusAndAlertNameTheState(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		other            ServiceState
		samples, summary string
		want             ServiceStatus
	}{
		{StateKeepsUp, "1/9/30g", "is behind", ServiceStatus{State: StateBehind}},
		{StateKeepsUp, "1/9/30g 1/5/20g", "is catching up", ServiceStatus{State: StateBusy, CatchingUp: true}},
		{StateKeepsUp, "1/9/30g 1/0/0g", "is served again", ServiceStatus{State: StateKeepsUp}},
		{StateBusy, "1/5/50g 1/9/60g", "is behind", ServiceStatus{State: StateBehind, Spared: sparedNoneKeepsUp}},
		{StateUnserved, "1/0 0/1x3", "is not served", ServiceStatus{State: StateUnserved, Spared: sparedNoneServed}},
		{
			StateKeepsUp, "1/0/0g 1/1/10 1/1/20 1/1/30 1/1/40 1/1/50 1/1/60 1/1/70 1/1/80 1/1/90 1/1/100", "is not served",
			ServiceStatus{State: StateUnserved, OnTrial: true, Spared: sparedOnTrial},
		},
	} {
		b := newOutageBench(t, 2, "")
		b.other.Peer = reporting(tc.other)
		b.play(tc.samples)
		if got := b.evaluator.serviceStatus("Q"); got != tc.want {
			t.Errorf("%s: the status is %+v, want %+v", tc.samples, got, tc.want)
		}
		texts := b.evaluator.alerts()[0].Annotations
		if !strings.HasPrefix(texts["summary"], "Q on QM2 "+tc.summary+";") || !strings.HasPrefix(texts["description"], "the instance "+tc.summary+":") {
			t.Errorf("%s: the alert has %q, want %q", tc.samples, texts, tc.summary)
		}
	}
}

func TestAvailability_StatusHasThePollingPeriod(t *testing.T) {
	t.Parallel()
	for samples, tooSeldom := range map[string]bool{
		"0/0/0 0/0/0g 0/1/5 0/2/15 0/0/0g":                      false,
		"0/0/0 0/0/0g 0/1/5 0/2/15 0/3/25 0/4/35 0/5/45 0/0/0g": true,
	} {
		b := newOutageBench(t, 2, "")
		b.play(samples)
		if got := b.evaluator.serviceStatus("Q"); !got.Polls || got.Period == 0 || got.PollsTooSeldom != tooSeldom {
			t.Errorf("%s: %+v", samples, got)
		}
	}
}
