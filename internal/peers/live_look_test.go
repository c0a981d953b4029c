package peers

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/situations/sample"
)

func TestDescribeLive_ReplacesThePolledState(t *testing.T) {
	t.Parallel()
	aged := func(seconds int) *apitype.PeerLook { return &apitype.PeerLook{MsgAge: &seconds} }
	for name, tt := range map[string]struct {
		report *apitype.PeerQueue // nil: the request fails
		want   sample.ServiceState
	}{
		"its reader has left too": {&apitype.PeerQueue{Service: "unserved", State: "unserved", Look: aged(0)}, sample.StateUnserved},
		"it stalls too":           {&apitype.PeerQueue{Service: "served", State: "keeps_up", IPProcs: 1, Look: aged(25)}, sample.StateBusy},
		"it has leftovers":        {&apitype.PeerQueue{Service: "served", State: "keeps_up", IPProcs: 1, Leftovers: 1, Look: aged(25)}, sample.StateKeepsUp},
		"it does not answer":      {nil, sample.StateKeepsUp},
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			if tt.report == nil {
				w.WriteHeader(http.StatusServiceUnavailable)
				return
			}
			tt.report.Queue = "Q"
			if err := json.NewEncoder(w).Encode(apitype.PeerStatus{Protocol: apitype.CurrentProtocol, QMgr: "QM3", QMID: "QM3_1", Role: apitype.PeerActs, Queues: []apitype.PeerQueue{*tt.report}}); err != nil {
				t.Error(err)
			}
		}))
		polled := sample.PeerReport{Known: true, Lowered: true, ServiceReport: sample.ServiceReport{Service: sample.ServiceServed, State: sample.StateKeepsUp}}
		instances := []sample.Instance{{QMgr: "QM2", Local: true}, {QMgr: "QM3", QMID: "QM3_1", Readers: 1, ReadersKnown: true, Peer: polled}}
		peersAt(t, config.NewEndpoint(server.URL)).DescribeLive(t.Context(), "Q", instances, time.Minute)
		server.Close()
		if other := &instances[1]; other.ServiceState() != tt.want || !other.Peer.Lowered || instances[0].Peer.Known {
			t.Errorf("%s: %+v, want %s", name, instances, tt.want)
		}
	}
}
