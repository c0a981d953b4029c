package peers

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/httpapi"
)

func TestLooks_ConvertsPeerReportsToRooms(t *testing.T) {
	t.Parallel()
	age := 7
	look := &httpapi.PeerLook{AgeS: 0.5, MsgAge: &age}
	for name, tt := range map[string]struct {
		report             httpapi.PeerQueue
		unserved, ageKnown bool
	}{
		"keeps up":              {httpapi.PeerQueue{Service: "served", State: "keeps_up", Look: look}, false, true},
		"polls, without MONQ":   {httpapi.PeerQueue{Service: "served", State: "busy", Polls: true, Look: &httpapi.PeerLook{AgeS: 0.5}}, false, false},
		"leftovers":             {httpapi.PeerQueue{Service: "served", State: "keeps_up", Leftovers: 2, Look: look}, false, false},
		"behind":                {httpapi.PeerQueue{Service: "behind", State: "behind", Look: look}, false, true},
		"behind, and no look":   {httpapi.PeerQueue{Service: "behind", State: "behind"}, true, false},
		"unserved":              {httpapi.PeerQueue{Service: "unserved", State: "unserved", Look: look}, true, true},
		"of an earlier release": {httpapi.PeerQueue{Service: "served"}, false, false},
	} {
		tt.report.Queue, tt.report.MaxDepth, tt.report.CurDepth, tt.report.IPProcs = "Q", 100, 3, 2
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.RawQuery != "queue=Q&now=true&look=true" { // an earlier release needs now=true
				t.Errorf("the request is %s", r.URL)
			}
			if err := json.NewEncoder(w).Encode(httpapi.PeerStatus{QMgr: "QM3", QMID: "QM3_1", Role: httpapi.PeerActs, Queues: []httpapi.PeerQueue{tt.report}}); err != nil {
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
