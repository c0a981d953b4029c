package wording

import "testing"

func TestMarks_AreThoseOfEarlierReleases(t *testing.T) {
	t.Parallel()
	got := [...]string{SetByOther, CancelledBy, DaemonIs, TheChannel}
	if got != [...]string{"somebody else set ", "cancelled by ", "situationd is ", "the channel "} {
		t.Errorf("stored journals and earlier daemons no longer match %q", got)
	}
}
