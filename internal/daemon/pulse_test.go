package daemon

import (
	"path/filepath"
	"reflect"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/ops/replay"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rulefile"
)

func (s *sharedQMgr) putOne() {
	_, err := s.admin.Put1(s.t.Context(), mqi.OD{ObjectName: "Q"}, &local.Message{MD: mqi.NewMD()}, mqi.PMO{Options: mqi.MQPMO_NO_SYNCPOINT})
	s.must(err)
}

// The daemon samples at whole tens of seconds. The reader leaves and returns between two samples.
func TestPulse_LowersAndRestoresBetweenTwoSamples_AndReplays(t *testing.T) {
	severalDaemons(t, func(s *sharedQMgr) {
		const rules = byPriority + "  - {name: custom, watch: {queue: Q}, sample: 10s, for: 1 sample, formula: IPPROCS == 0, alert: {severity: warning}}\n"
		s.samples = filepath.Join(s.dir, "samples")
		began, stop := time.Now(), s.read("app")
		d := s.start("a", rules, false)
		time.Sleep(time.Until(began.Add(61 * time.Second)))
		synctest.Wait()
		if pulse := d.Status().Pulse; pulse == nil || !pulse.Running || !slices.Equal(pulse.Names, []string{"Q"}) {
			s.t.Errorf("status of the pulse: %+v", pulse)
		}
		stop()
		s.putOne()
		time.Sleep(2500 * time.Millisecond)
		s.wantAfter(0, lowered, 1)
		s.read("app")
		time.Sleep(1500 * time.Millisecond)
		s.wantAfter(0, restored, 0)
		s.wantAfter(2, restored, 0)
		s.wantLines(d, "Q.idle", "priority 0 done, revert done")
		d.stop()

		set, _ := rulefile.Load(yamlfile.File{Name: "rules.yaml", Data: []byte(rules)})
		replayer := situations.NewReplay("QM1", set)
		var edges []string
		s.must(replay.Read(s.samples, "QM1", began, time.Now(), func(r *replay.Record) error {
			decisions, err := replayer.Step(&r.Sampled)
			if len(decisions)+len(r.Decisions) > 0 && !reflect.DeepEqual(decisions, r.Decisions) {
				s.t.Errorf("at %v: replayed %+v, live %+v", r.Now, decisions, r.Decisions)
			}
			for _, decision := range r.Decisions {
				if edges = append(edges, decision.Key.Situation+" "+string(decision.Edge)); r.Kind != situations.WokenSample {
					s.t.Errorf("%+v in a sample of kind %d", decision, r.Kind)
				}
			}
			return err
		}))
		if want := []string{"Q.idle open", "Q.idle clear"}; !slices.Equal(edges, want) {
			s.t.Errorf("edges %q, want %q", edges, want)
		}
	})
}

func TestPulse_WithCommandEvents_OneWarningAndTheSamplesAct(t *testing.T) {
	severalDaemons(t, func(s *sharedQMgr) {
		s.mqsc("ALTER QMGR CMDEV(ENABLED)")
		stop := s.read("app")
		d := s.start("a", byPriority, false)
		s.waitSamples(6)
		status := d.Status()
		warnings := slices.DeleteFunc(status.Warnings, func(w apitype.Warning) bool { return w.Code != catalog.NoPulse })
		if len(warnings) != 1 || status.Pulse.Running {
			s.t.Errorf("warnings %+v, pulse %+v", warnings, status.Pulse)
		}
		stop()
		s.putOne()
		s.wantAfter(1, restored, 0)
		s.wantAfter(1, lowered, 1)
	})
}
