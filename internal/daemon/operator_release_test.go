package daemon

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/mqengine/mqi"
)

func TestRelease_ThatFails_NamesAnotherHostOnlyIfThatHelps(t *testing.T) {
	t.Parallel()
	const elsewhere = "on the host of the acting daemon"
	for name, c := range map[string]struct {
		observes, isBusy bool
		reason           mqi.Reason
		before           func(host, command string) bool
		want             string
	}{
		"observer": {observes: true, want: elsewhere},
		"standby":  {reason: mqi.MQRC_STANDBY_Q_MGR, want: elsewhere},
		"down":     {reason: mqi.MQRC_Q_MGR_NOT_AVAILABLE, want: "once this host reaches the queue manager"},
		"busy":     {isBusy: true, want: "a long sample; repeat the command"},
		"refused":  {before: func(string, string) bool { return false }, want: "correct that, and repeat the command"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newSharedQMgr(t, true)
				d := s.start("a", byPriority, false)
				s.hold(d, apitype.HoldRequest{Queue: "Q"})
				if c.observes {
					d = s.start("b", byPriority, true)
				}
				if c.reason != mqi.MQRC_NONE {
					s.disconnect("a", c.reason)
				}
				s.waitSamples(3)
				s.with(func() { s.before, s.isBusy = c.before, c.isBusy })
				_, err := d.Release("anna", apitype.ReleaseRequest{Queue: "Q"})
				s.with(func() { s.before, s.isBusy = nil, false })
				if !errors.Is(err, apitype.ErrRefused) || !strings.HasSuffix(err.Error(), c.want) {
					t.Errorf("got %v, want %q", err, c.want)
				}
			})
		})
	}
}
