package availability

import (
	"testing"
	"time"

	"github.com/situationd/situationd/situations/availability/availabilitytest"
	"github.com/situationd/situationd/situations/sample"
)

func TestDoubtsOf(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]Doubts{
		"1/0/0g":     {},
		"1/49/1guf":  {},
		"1/1/2g":     {Expiry: true},
		"1/49/14guf": {Expiry: true},
		"0/5/60":     {Peers: true},
		"2/0/90u":    {Units: true},
		"1/0/14gu":   {},
		"1/0/15gu":   {Units: true},
		"1/5/15guu":  {Expiry: true, Handles: true, Browse: true, Units: true},
		"1/0/0mu":    {Units: true},
		"0/0/90u":    {},
		"0/0/0D":     {},
		"0/5/20":     {Expiry: true},
		"1/5/15g":    {Expiry: true, Handles: true},
		"1/5/15gu":   {Expiry: true, Handles: true, Browse: true},
		"2/5/15gu":   {Expiry: true, Handles: true, Browse: true, Units: true},
		"1/5/30g":    {Expiry: true, Handles: true, Peers: true},
		"1/50/1gf":   {Peers: true},
		"0/1/1D":     {Peers: true},
	} {
		sample := new(availabilitytest.Sample).Next(text)
		if got := DoubtsOf(&sample.Row, time.Minute); got != want {
			t.Errorf("%s: %+v, want %+v", text, got, want)
		}
	}
}

func TestStateAfterLook(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		reported sample.ServiceState
		age      time.Duration
		want     sample.ServiceState
	}{{keepsUp, 14, keepsUp}, {keepsUp, 15, busy}, {behind, 0, behind}, {unserved, 20, unserved}} {
		if got := StateAfterLook(tc.reported, tc.age*time.Second, time.Minute); got != tc.want {
			t.Errorf("%s with an age of %d s is %s, want %s", tc.reported, tc.age, got, tc.want)
		}
	}
}
