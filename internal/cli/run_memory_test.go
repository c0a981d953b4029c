package cli

import "testing"

func TestWorthTrimming_OnlyWhenIdleAfterGrowth(t *testing.T) {
	t.Parallel()
	const mib = 1 << 20
	for name, c := range map[string]struct {
		held, allocated, trimmed uint64
		want                     bool
	}{
		"idle after the start": {150, 1, 0, true},
		"idle after a burst":   {150, 1, 50, true},
		"busy":                 {150, 100, 50, false},
		"little growth":        {60, 1, 50, false},
		"small heap":           {3, 0, 2, false},
	} {
		now := heapUse{held: c.held * mib, allocated: (500 + c.allocated) * mib}
		if got := now.worthTrimming(heapUse{allocated: 500 * mib}, heapUse{held: c.trimmed * mib}); got != c.want {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}
