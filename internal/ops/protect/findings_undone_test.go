package protect

import (
	"testing"
	"time"

	"github.com/situationd/situationd/internal/protection/setup"
)

func TestUndoneLowerings_WarnOfALoopUntilItEnds(t *testing.T) {
	var u undoneLowerings
	now := time.Unix(1e9, 0)
	for n := range 3 * setup.Burst {
		now = now.Add(10 * time.Second)
		u.add("Q", now)
		u.add("Q", now) // for the second attribute
		if warns := len(u.tooOften(now)) > 0; warns != (n >= setup.Burst) {
			t.Errorf("after %d deployments, warns is %t", n+1, warns)
		}
	}
	if found := u.tooOften(now.Add(2 * setup.Pause)); len(found) > 0 {
		t.Errorf("after the loop: %v", found)
	}
}
