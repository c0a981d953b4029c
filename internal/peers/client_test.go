package peers

import (
	"encoding/json"
	"encoding/pem"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	promconfig "github.com/prometheus/common/config"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/config"
)

// peerServer fakes the daemon of QM3 and records the requests.
type peerServer struct {
	mu   sync.Mutex
	seen []string
}

func (s *peerServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	s.seen = append(s.seen, r.URL.RequestURI())
	s.mu.Unlock()
	answer := apitype.PeerStatus{Protocol: apitype.CurrentProtocol, QMgr: "QM3", QMID: "QM3_1", Role: apitype.PeerActs}
	for _, name := range r.URL.Query()["queue"] {
		answer.Queues = append(answer.Queues, apitype.PeerQueue{Queue: name, IPProcs: 2, Put: "ENABLED", ClwlRank: 1, Service: "served"})
	}
	_ = json.NewEncoder(w).Encode(answer)
}

func (s *peerServer) asked() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.seen)
}

func peersOf(t *testing.T, s *peerServer, shared ...string) *Client {
	t.Helper()
	server := httptest.NewServer(s)
	t.Cleanup(server.Close)
	return peersAt(t, config.NewEndpoint(server.URL), shared...)
}

func peersAt(t *testing.T, at config.Endpoint, shared ...string) *Client {
	t.Helper()
	return peersAtAll(t, []config.Endpoint{at}, shared...)
}

func peersAtAll(t *testing.T, at []config.Endpoint, shared ...string) *Client {
	t.Helper()
	every := func() time.Duration { return time.Millisecond }
	fresh := func() time.Duration { return time.Minute }
	p, err := New(Options{
		Peers: at, PollInterval: every, MaxSampleAge: fresh,
		SharedQueues: func(qmgr, _ string) []string {
			if qmgr != "QM3" {
				return nil
			}
			return shared
		},
		Logger: hclog.NewNullLogger(),
	})
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// A peer is asked only about the shared queues. It is never asked for its whole status, which can be slow.
func TestPeers_AreAskedOnlyAboutSharedQueues(t *testing.T) {
	t.Parallel()
	s := &peerServer{}
	p := peersOf(t, s, "A", "B")
	go p.Run(t.Context())
	eventually(t, "readers of A", func() bool {
		r, ok := p.Latest("A", "QM3", "QM3_1", time.Now())
		return ok && r.IPProcs == 2 && r.instance().IsServed()
	})
	if _, ok := p.Latest("C", "QM3", "QM3_1", time.Now()); ok {
		t.Error("got a report on a queue that was not polled")
	}
	look, err := p.Look(t.Context(), "C")
	if err != nil || len(look.Instances) != 1 || look.Instances[0].Queue != "C" || !look.Instances[0].Put {
		t.Errorf("look %+v, %v", look, err)
	}
	for _, url := range s.asked() {
		if !strings.HasPrefix(url, "/api/v1/peer?") {
			t.Errorf("the peer was asked for %s", url)
		}
	}
}

// If a live request fails, the last poll is used. Otherwise the instance would count as having unlimited room.
func TestPeers_LiveReportFallsBackToThePoll(t *testing.T) {
	t.Parallel()
	s := &peerServer{}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if len(r.URL.Query()) > 1 { // only a request for current depths has a second parameter
			http.Error(w, "the queue manager is slow", http.StatusServiceUnavailable)
			return
		}
		s.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	p := peersAt(t, config.NewEndpoint(server.URL), "A")
	go p.Run(t.Context())
	eventually(t, "a report on A", func() bool { return len(p.liveReports(t.Context(), "A", nil, withDepths)) == 1 })
}

// The client can log in to a peer whose port requires a password and has a certificate from a private CA.
func TestPeers_WithPassword(t *testing.T) {
	t.Parallel()
	s := &peerServer{}
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if user, password, _ := r.BasicAuth(); user != "qm2" || password != "secret" {
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		s.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	dir := t.TempDir()
	write := func(name string, text []byte) string {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, text, 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	at := config.NewEndpoint(server.URL)
	at.HTTP.TLSConfig.CAFile = write("ca.pem", pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}))
	if look, err := peersAt(t, at).Look(t.Context(), "A"); err != nil || len(look.Absent) != 1 || !strings.Contains(look.Absent[0], "401") {
		t.Errorf("without a password: %+v, %v", look, err)
	}
	at.HTTP.BasicAuth = &promconfig.BasicAuth{Username: "qm2", PasswordFile: write("pw", []byte("secret\n"))}
	if look, err := peersAt(t, at).Look(t.Context(), "A"); err != nil || len(look.Instances) != 1 {
		t.Errorf("with a password: %+v, %v", look, err)
	}
}

// The names of thousands of queues do not fit in a URL, so the client asks for all queues.
func TestPeers_ManyQueues(t *testing.T) {
	t.Parallel()
	s := &peerServer{}
	p := peersOf(t, s)
	var names []string
	for i := range 5000 {
		names = append(names, fmt.Sprintf("QUEUE.%05d", i))
	}
	if _, err := p.peers[0].requestReports(t.Context(), names, fromSample); err != nil {
		t.Fatal(err)
	}
	if asked := s.asked(); len(asked) != 1 || asked[0] != "/api/v1/peer?queue=%2A" {
		t.Errorf("asked: %.200s", asked)
	}
}

func eventually(t *testing.T, what string, ok func() bool) {
	t.Helper()
	tick := time.NewTicker(time.Millisecond)
	defer tick.Stop()
	for end := time.Now().Add(30 * time.Second); !ok(); <-tick.C {
		if time.Now().After(end) {
			t.Fatalf("timed out waiting for %s", what)
		}
	}
}
