package actions

import (
	"testing"
	"time"

	"github.com/situationd/situationd/actions/internal/decide"
	"github.com/situationd/situationd/situations"
)

// Only a sample that began after a failed attempt to undo a lowering shows that the attempt had no effect.
func TestPruneLowered_ForgetsAFailedAttemptOnlyAfterIt(t *testing.T) {
	t.Parallel()
	now := time.Now()
	row := situations.Row{Env: situations.Attributes{PUT: disabled}}
	for name, c := range map[string]struct {
		back, want time.Time
	}{
		"no attempt":        {},
		"an earlier sample": {back: now.Add(time.Second), want: now.Add(time.Second)},
		"a later sample":    {back: now.Add(-time.Second)},
	} {
		en := &entry{progress: Progress{Lowered: []Lowered{{Changes: []decide.Change{{Attr: attrPut, Before: enabled, After: disabled}}, Back: c.back}}}}
		changed := en.pruneLowered(&row, now)
		if got := en.progress.Lowered[0].Back; !got.Equal(c.want) || changed == c.back.Equal(c.want) {
			t.Errorf("%s: Back is %s; must be stored: %v", name, got, changed)
		}
	}
}
