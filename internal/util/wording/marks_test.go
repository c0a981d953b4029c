package wording

import "testing"

func TestMarks_AreThoseOfEarlierReleases(t *testing.T) {
	t.Parallel()
	got := [...]string{SetByOther, CancelledBy, OnTrial, NoRuleOf, DaemonIs, TheChannel}
	if got != [...]string{"somebody else set ", "cancelled by ", "on trial", "no rule of ", "situationd is ", "the channel "} {
		t.Errorf("stored journals and earlier daemons no longer match %q", got)
	}
}
