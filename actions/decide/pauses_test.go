package decide

import (
	"slices"
	"testing"
	"time"
)

func TestPauses_QuietTime(t *testing.T) {
	t.Parallel()
	var p Pauses
	now := time.Unix(1e9, 0)
	// quietAfter lets a channel pause for some seconds after a gap, and returns the seconds until PUT may be disabled.
	quietAfter := func(gap time.Duration, seconds int) (quiet int) {
		now = now.Add(gap)
		for range seconds {
			now = now.Add(time.Second)
			p.Add("TO.QM2", now)
		}
		for ; p.Channel != ""; quiet++ {
			now = now.Add(time.Second)
			p.Add("", now)
		}
		return quiet
	}
	var got []int
	for seconds := range 9 {
		got = append(got, quietAfter(time.Minute, 1+seconds))
	}
	got = append(got, quietAfter(longestQuietTime, 1))
	if want := []int{5, 10, 20, 40, 80, 160, 320, 600, 600, 5}; !slices.Equal(got, want) {
		t.Errorf("the quiet times are %v, want %v", got, want)
	}
}
