package peers

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/config"
)

func TestLooks_ConvertsPeerReportsToRooms(t *testing.T) {
	t.Parallel()
	age := 7
	look := &apitype.PeerLook{AgeS: 0.5, MsgAge: &age}
	for name, tt := range map[string]struct {
		report             apitype.PeerQueue
		unserved, ageKnown bool
	}{
		"keeps up":            {apitype.PeerQueue{Service: "served", State: "keeps_up", Look: look}, false, true},
		"polls, without MONQ": {apitype.PeerQueue{Service: "served", State: "busy", Polls: true, Look: &apitype.PeerLook{AgeS: 0.5}}, false, false},
		"leftovers":           {apitype.PeerQueue{Service: "served", State: "keeps_up", Leftovers: 2, Look: look}, false, false},
		"behind":              {apitype.PeerQueue{Service: "behind", State: "behind", Look: look}, false, true},
		"behind, and no look": {apitype.PeerQueue{Service: "behind", State: "behind"}, true, false},
		"unserved":            {apitype.PeerQueue{Service: "unserved", State: "unserved", Look: look}, true, true},
		"without a look":      {apitype.PeerQueue{Service: "served"}, false, false},
	} {
		tt.report.Queue, tt.report.MaxDepth, tt.report.CurDepth, tt.report.IPProcs = "Q", 100, 3, 2
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.RawQuery != "queue=Q&now=true&look=true" {
				t.Errorf("the request is %s", r.URL)
			}
			if err := json.NewEncoder(w).Encode(apitype.PeerStatus{Protocol: apitype.CurrentProtocol, QMgr: "QM3", QMID: "QM3_1", Role: apitype.PeerActs, Queues: []apitype.PeerQueue{tt.report}}); err != nil {
				t.Error(err)
			}
		}))
		rooms := peersAt(t, config.NewEndpoint(server.URL)).Looks(t.Context(), "Q", nil)
		server.Close()
		if len(rooms) != 1 || rooms[0].Unserved != tt.unserved || rooms[0].Polls != tt.report.Polls || (rooms[0].Look == nil) != (tt.report.Look == nil) {
			t.Fatalf("%s: %+v", name, rooms)
		}
		l := rooms[0].Look
		if l != nil && (l.Depth != 3 || l.Readers != 2 || time.Since(l.At) < time.Second/2 || l.AgeKnown != tt.ageKnown || (l.Oldest == 7*time.Second) != tt.ageKnown) {
			t.Errorf("%s: %+v", name, l)
		}
	}
}

// A standby host has nothing to report, so the last poll stands in for its answer. That poll must not replace the
// active host's fresh reading, without which a move is not paced.
func TestLooks_PrefersTheFreshReadingBesideAStandby(t *testing.T) {
	t.Parallel()
	host := func(answer func(*http.Request) apitype.PeerStatus) config.Endpoint {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { _ = json.NewEncoder(w).Encode(answer(r)) }))
		t.Cleanup(server.Close)
		return config.NewEndpoint(server.URL)
	}
	standby := host(func(*http.Request) apitype.PeerStatus {
		return apitype.PeerStatus{Protocol: apitype.CurrentProtocol, QMgr: "QM3", Role: apitype.PeerWaits}
	})
	active := host(func(r *http.Request) apitype.PeerStatus {
		q := apitype.PeerQueue{Queue: "Q", Service: "served", MaxDepth: 100}
		if r.URL.Query().Has("now") {
			q.AgeS, q.CurDepth, q.Look = 50, 30, &apitype.PeerLook{} // its sample seems older than the polled one
		}
		return apitype.PeerStatus{Protocol: apitype.CurrentProtocol, QMgr: "QM3", QMID: "QM3_1", Role: apitype.PeerActs, Queues: []apitype.PeerQueue{q}}
	})
	for _, hosts := range [][]config.Endpoint{{standby, active}, {active, standby}} {
		c := peersAtAll(t, hosts, "Q")
		go c.Run(t.Context())
		eventually(t, "a poll of both hosts", func() bool {
			_, ok := c.Latest("Q", "QM3", "QM3_1", time.Now())
			known := c.candidates("QM3")
			return ok && len(known) == 2 && !slices.ContainsFunc(known, func(p *peer) bool { return p.lastPoll().qmgr == "" })
		})
		if rooms := c.Looks(t.Context(), "Q", []string{"QM3"}); len(rooms) != 1 || rooms[0].Look == nil || rooms[0].Free != 70 {
			t.Errorf("rooms %+v, want one with a look and 70 free", rooms)
		}
	}
}
