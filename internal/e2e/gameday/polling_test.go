package gameday

import (
	"testing"
	"time"

	"github.com/situationd/situationd/internal/e2e/slowtest"
)

func upgradeAllAfter(d time.Duration) func(*play) {
	return func(p *play) {
		p.wait(d)
		for _, in := range p.instances {
			p.upgrade(in)
		}
		p.wait(6 * time.Minute)
	}
}

// The end of a long poll looks like a death, above all to a daemon that has just started. A lowered instance then
// hides its reader, and the others cannot take its load. Each seed places the samples where that mistake is likely.
func TestPolling_BusyReadersAreNotHarmed(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	well := allIsWell(7 * time.Minute)
	var games []*game
	for _, c := range []struct {
		name    string
		seed    uint64
		site    site
		readers *behavior
		script  func(*play)
	}{
		{"an early move hides the last get", 99, site{load: 0.75, lead: 198640 * time.Millisecond}, polling(15 * time.Second), well},
		{"gets outside syncpoint", 63, site{load: 0.85}, polling(15 * time.Second).outsideSyncpoint(), well},
		{
			"threads whose polls overlap", 1,
			site{load: 0.85, threads: []int{3}, every: time.Second, randomArrivals: true, lead: 225288 * time.Millisecond},
			polling(15 * time.Second).outsideSyncpoint(), well,
		},
		{"an upgrade after a long poll", 33, site{instances: 3, load: 0.6}, polling(45 * time.Second).outsideSyncpoint(), upgradeAllAfter(177415 * time.Millisecond)},
	} {
		o := &outage{id: c.name, noneLate: true, site: c.site, readers: c.readers, script: c.script}
		games = append(games, newGame(o, c.seed, asProtect))
	}
	playAll(t, games...)
	for _, g := range games {
		for _, r := range g.rows {
			for _, m := range r.Misses {
				t.Errorf("%s: missed %v", g.id, m)
			}
		}
	}
}
