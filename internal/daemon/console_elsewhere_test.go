package daemon

import (
	"slices"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/peers"
)

func TestAbsentPeers(t *testing.T) {
	t.Parallel()
	early, late := time.Unix(1, 0), time.Unix(2, 0)
	works, standby := peers.State{QMgr: "QM3"}, peers.State{QMgr: "QM3", Stale: true}
	silent := func(qmgr string, since time.Time) peers.State {
		return peers.State{QMgr: qmgr, Err: "refused", Since: since}
	}
	silentSince := func(since time.Time) []triage.Peer {
		return []triage.Peer{{QMgr: "QM3", State: triage.PeerSilent, Fault: triage.Fault{Text: "refused", Since: since}}}
	}
	for name, c := range map[string]struct {
		states []peers.State
		want   []triage.Peer
	}{
		"no peer":                       {[]peers.State{silent("QM4", early)}, nil},
		"it watches other queues":       {[]peers.State{works}, nil},
		"only the standby is silent":    {[]peers.State{silent("QM3", early), works}, nil},
		"only the standby answers":      {[]peers.State{standby, silent("QM3", early)}, silentSince(early)},
		"both are silent":               {[]peers.State{silent("QM3", late), silent("QM3", early)}, silentSince(late)},
		"a url that has never answered": {[]peers.State{silent("", early)}, silentSince(early)},
		"its queue manager is down":     {[]peers.State{standby}, []triage.Peer{{QMgr: "QM3", State: triage.PeerBlind}}},
	} {
		if got := absentPeers([]string{"QM3"}, c.states); !slices.Equal(got, c.want) {
			t.Errorf("%s: %+v, want %+v", name, got, c.want)
		}
	}
}
