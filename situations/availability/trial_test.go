package availability

import (
	"testing"
	"time"
)

func TestDoubled_TrialsComeAtLeastTwiceAnHour(t *testing.T) {
	t.Parallel()
	if short, long := doubled(time.Minute, MaxDoublings), doubled(time.Hour, 3); short != 30*time.Minute || long != time.Hour {
		t.Errorf("a minute grows to %v, and an hour to %v", short, long)
	}
}
