package daemon

import (
	"testing"
	"time"
)

// DISPLAY CHSTATUS shows local times of the host. channelMetrics reads them in the time zone of its argument
// now.
func TestChannelMetrics_AnyZone_AgeIsTheSame(t *testing.T) {
	t.Parallel()
	rows := []map[string]string{{"CHANNEL": "TO.QM2", "LSTMSGDA": "2026-03-14", "LSTMSGTI": "20.00.00"}}
	for _, hours := range []int{-8, 0, 9} {
		now := time.Date(2026, 3, 14, 20, 0, 30, 0, time.FixedZone("", hours*3600))
		if got := channelMetrics(rows, nil, nil, now); len(got) != 1 || got[0].SinceMessage != 30 {
			t.Errorf("at %v: %+v, want 30 seconds", now, got)
		}
	}
}
