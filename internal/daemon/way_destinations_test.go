package daemon

import (
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/internal/alerting/notify"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

// peerAndAlerts answers for the daemon of FR while there is one, and passes the alerts on.
type peerAndAlerts struct {
	alerts *alertLog
	peer   atomic.Pointer[API]
}

func (n *peerAndAlerts) RoundTrip(req *http.Request) (*http.Response, error) {
	if req.URL.Host != "fr.example" {
		return n.alerts.RoundTrip(req)
	}
	peer := n.peer.Load()
	if peer == nil {
		return nil, errors.New("the host is lost")
	}
	status := peer.Peer(req.Context(), nil, false)
	var err error
	if req.URL.Query().Has("aliases") {
		status.Aliases, err = peer.PeerAliases(req.Context())
	}
	answer := httptest.NewRecorder()
	err = errors.Join(err, json.NewEncoder(answer).Encode(status))
	return answer.Result(), err
}

// The host with the aliases is lost, and the sender's daemon restarts, before a message waits.
func TestWay_AnotherMembersAliasesPageLikeTheirQueue(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		network := &peerAndAlerts{alerts: &alertLog{firing: map[string]bool{}}}
		s := newGatewaySite(t, "http://alerts.example", network)
		s.must(s.daemon.stop())
		s.mqsc("FR", "DEFINE CHANNEL(C2.FR) CHLTYPE(CLUSRCVR) CLUSTER(C2) CONNAME('FR')", "DEFINE QLOCAL(INNER) CLUSTER(C2)",
			"DEFINE QALIAS(ALIAS) TARGET(INNER) CLUSTER(C1)", "DEFINE QREMOTE(REMOTE) RNAME(INNER) RQMNAME(FR) CLUSTER(C1)",
			"DEFINE QREMOTE(ANY.C2) CLUSTER(C1)", "DEFINE QALIAS(UNPROTECTED) TARGET(OTHER) CLUSTER(C1)")
		sendAll := func() {
			for _, queue := range []string{"ALIAS", "REMOTE", "UNPROTECTED"} {
				s.send(queue)
			}
			s.session("GW", func(conn local.Conn) error {
				_, err := conn.Put1(t.Context(), mqi.OD{ObjectName: "INNER", ObjectQMgrName: "ANY.C2"}, &local.Message{MD: mqi.NewMD()}, mqi.PMO{})
				return err
			})
		}
		sendAll()
		host := newFixture(t, "queue_manager: {name: FR, connect: local}\nrules: [rules.yaml]\n", idleRules)
		peer := host.start(Options{Outside: &Outside{Dial: s.running["FR"].Connect}})
		network.peer.Store(peer.API())
		s.write("situationd.yaml", "queue_manager: {name: GW, connect: local}\nrules: [rules.yaml]\n"+
			"alertmanagers: [{url: 'http://alerts.example'}]\npeers: [{url: 'http://fr.example'}]\n")
		s.write("rules.yaml", "version: 3\nsituations:\n  - availability: {queue: INNER, cluster: C2, by: priority, max_wait: 1m}\n")
		time.Sleep(time.Second)
		s.startDaemon()
		time.Sleep(time.Second)

		network.peer.Store(nil)
		s.must(errors.Join(s.daemon.stop(), peer.stop(), s.running["FR"].Close()))
		s.startDaemon()
		time.Sleep(time.Second)
		sendAll()
		network.alerts.expect(t, 75*time.Second, "+"+notify.AlertLate)
		if c := s.daemon.Status().StalledChannels[0]; c.Others != 1 || !strings.HasPrefix(c.Problem, "3 messages for INNER wait") {
			t.Errorf("the status has %+v", c)
		}
	})
}

func TestWay_TheAdviceNamesASuspendedMember(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newGatewaySite(t, "http://alerts.example", &alertLog{firing: map[string]bool{}})
		s.create("SPARE", "DEFINE CHANNEL(TO.SPARE) CHLTYPE(CLUSRCVR) CLUSTER(C1) CONNAME('SPARE')",
			"DEFINE CHANNEL(TO.FR) CHLTYPE(CLUSSDR) CLUSTER(C1) CONNAME('FR')", "DEFINE QLOCAL(PAY) CLUSTER(C1)", "SUSPEND QMGR CLUSTER(C1)")
		time.Sleep(10 * time.Second)
		s.must(s.running["FR"].Close())
		time.Sleep(time.Second)
		s.send("PAY")
		time.Sleep(71 * time.Second)
		if stalled := s.daemon.Status().StalledChannels; len(stalled) != 1 || !strings.HasSuffix(stalled[0].Helps, "RESUME QMGR CLUSTER(C1) on SPARE.") {
			t.Errorf("the status has %+v", stalled)
		}
	})
}
