package daemon

import (
	"context"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/rulefile"
)

func TestGraceSampler_DailyRuleOfAReload_GetsASampleAfterTwoMinutes(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var rules atomic.Pointer[rule.Set]
		load := func(sample string) {
			text := "version: 3\nsituations: [{name: R, watch: {queue: Q}, formula: CURDEPTH > 0, severity: minor, sample: " + sample + "}]"
			set, _ := rulefile.Load(yamlfile.File{Data: []byte(text)})
			rules.Store(set)
		}
		load("10s")
		time.AfterFunc(time.Minute, func() { load("1d") })
		begin := time.Now()
		var seconds []int
		g := graceSampler{
			length: 5 * time.Minute, rules: rules.Load, newConnection: make(chan struct{}, 1),
			sampleSoon: func() { seconds = append(seconds, int(time.Since(begin).Seconds())) },
		}
		g.notifyConnected()
		ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()
		g.run(ctx)
		if want := []int{0, 20, 120}; !slices.Equal(seconds, want) {
			t.Errorf("samples after %v seconds, want %v", seconds, want)
		}
	})
}
