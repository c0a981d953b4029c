package doctor

import (
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/sampler"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/rulefile"
)

func TestToIdle_NamesTheObstacle(t *testing.T) {
	t.Parallel()
	const rule = "version: 3\nsituations:\n  - availability: {queue: Q, by: priority, redistribute: {backlog: true, early: true, to_idle: true}}\n"
	paused := apitype.Queue{Queue: "Q", Source: "own", ServiceStatus: apitype.ServiceStatus{ToIdlePaused: true}}
	for want, change := range map[string]func(*Facts){
		"ok: to_idle: Q: waiting messages can move":       func(*Facts) {},
		"because MONQ is off: set MONQ":                   func(f *Facts) { f.IdleObstacles["Q"] = sampler.IdleLacksMonQ },
		"because HSTATE does not show":                    func(f *Facts) { f.IdleObstacles["Q"] = sampler.IdleLacksStates },
		"because the quick check needs connect: mqi":      func(f *Facts) { f.Config.QueueManager.Connect = config.MQWeb },
		"because the quick check does not run: CMDEV":     func(f *Facts) { f.Pulse = &sampler.PulseStatus{Obstacle: &sampler.PulseObstacle{Reason: "CMDEV"}} },
		"every other instance is a backup instance":       func(f *Facts) { f.Sample.Rows[0].Instances[0].ClwlPrty = 9 },
		"has lowered this instance too often":             func(f *Facts) { f.Instances = []apitype.Queue{paused} },
		"for exclusive input":                             func(f *Facts) { f.Exclusive = map[string]bool{"Q": true} },
		"because no acting daemon of QM3 answers":         func(f *Facts) { f.IdlePeers = nil },
		"the daemon of QM3 does not report on this queue": func(f *Facts) { clear(f.IdlePeers["QM3"]) },
		"on QM3, no acting rule has to_idle: add to_idle": func(f *Facts) { f.IdlePeers["QM3"]["Q"] = sampler.IdleReport{Obstacle: sampler.IdleLacksKey} },
	} {
		f := facts(t, lowerByPriority, nil)
		f.Rules, _ = rulefile.Load(yamlfile.File{Name: "r.yaml", Data: []byte(rule)})
		f.IdleObstacles = map[string]string{"Q": ""}
		f.IdlePeers = sampler.IdleReports{"QM3": {"Q": {}}}
		change(f)
		j := &judge{Report: &Report{QMgr: "QM2"}, Facts: f}
		if j.toIdle(); len(j.Findings) != 1 || !strings.Contains(j.Findings[0].String(), want) {
			t.Errorf("%v, want %q", j.Findings, want)
		}
	}
}
