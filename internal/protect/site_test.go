package protect

import (
	"slices"
	"testing"

	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/internal/protection/setup"
)

func TestSite_GivesMaxJobToNoOlderDaemon(t *testing.T) {
	t.Parallel()
	rule := setup.Rule{Queue: "Q", By: "priority", MaxWait: "1m", Move: &setup.Move{Backlog: true, Early: true, ToIdle: true, BackedOutOnce: true, MaxJob: "5s"}}
	for protocol, want := range map[httpapi.Protocol]bool{httpapi.ProtocolNumbered: false, httpapi.ProtocolReturns: false, httpapi.CurrentProtocol: true} {
		d := &inspected{Value: httpapi.Inspection{Keeps: true}}
		d.Status = &httpapi.Status{QMgr: "QM1", Protocol: protocol}
		if sent := ruleFor(d, rule); sent.LimitsJobs() != want || !sent.MovesToIdle() {
			t.Errorf("protocol %d is sent %v", protocol, sent)
		}
		instance := setup.Instance{QMgr: "QM2", Queue: "Q", Base: "Q", Type: "QLOCAL", Clusters: []string{"C1"}, KnowsFailed: true}
		instances := slices.Repeat([]setup.Instance{instance}, 2)
		instances[1].QMgr = "QM3"
		s := &Site{cmd: &Command{}, byQueue: map[string][]setup.Instance{"Q": instances}, stored: map[*inspected]map[string]*setup.Rule{d: nil}}
		on := new(true)
		plans, err := s.Plans([]string{"Q"}, &setup.Options{MaxJob: "5s", Move: on, ToIdle: on, BackedOutOnce: on}, func([]QueueText) {})
		if err != nil || plans[0].Rule.LimitsJobs() != want {
			t.Errorf("beside protocol %d: %v, %v", protocol, plans, err)
		}
	}
}
