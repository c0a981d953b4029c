package peers

import (
	"crypto/x509"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"os"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/situations/sample"
)

// behaviour is how a host treats a poll.
type behaviour func(*http.Request) (*http.Response, error)

func (b behaviour) RoundTrip(req *http.Request) (*http.Response, error) { return b(req) }

func replies(code int, body string) behaviour {
	return func(*http.Request) (*http.Response, error) {
		return &http.Response{StatusCode: code, Body: io.NopCloser(strings.NewReader(body))}, nil
	}
}

func failsWith(err error) behaviour {
	return func(*http.Request) (*http.Response, error) { return nil, err }
}

func dialFails(errno syscall.Errno) behaviour {
	return failsWith(&net.OpError{Op: "dial", Err: os.NewSyscallError("connect", errno)})
}

func timesOut(req *http.Request) (*http.Response, error) {
	<-req.Context().Done()
	return nil, req.Context().Err()
}

func lookUpHangs(req *http.Request) (*http.Response, error) {
	if trace := httptrace.ContextClientTrace(req.Context()); trace != nil {
		trace.DNSStart(httptrace.DNSStartInfo{Host: req.URL.Hostname()})
	}
	return timesOut(req)
}

func TestGet_NamesAHangingLookUp(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		p := &peer{url: "http://a", address: "a", http: &http.Client{Transport: behaviour(lookUpHangs)}, slots: make(chan struct{}, 1)}
		err := p.get(t.Context(), "/", time.Second, nil)
		if want := "a: timeout: cannot look up the host a: the name server does not answer"; err == nil || err.Error() != want {
			t.Errorf("got %v, want %s", err, want)
		}
	})
}

func TestDescribe_MayBeLost(t *testing.T) {
	t.Parallel()
	var (
		works        = replies(http.StatusOK, current(apitype.PeerActs, "served", 0, 5))
		lacksQueue   = replies(http.StatusOK, `{"protocol":6,"qmgr":"QM3","qmid":"`+qm3ID+`","role":"acts"}`)
		disconnected = replies(http.StatusOK, `{"protocol":6,"qmgr":"QM3","qmid":"`+qm3ID+`","role":"acts","stale":true}`)
		standsBy     = replies(http.StatusOK, `{"protocol":6,"qmgr":"QM3","role":"waits"}`)
		otherQMgr    = replies(http.StatusOK, `{"protocol":6,"qmgr":"QM4","qmid":"QM4_1","role":"acts"}`)
		refuses      = dialFails(syscall.ECONNREFUSED)
	)
	// A phase is a number of polls of the hosts a and b.
	type phase struct {
		polls int
		a, b  behaviour
	}
	const long = 8
	healthy := phase{1, works, otherQMgr}
	then := func(a behaviour) []phase { return []phase{healthy, {long, a, otherQMgr}} }
	for name, c := range map[string]struct {
		phases []phase
		want   bool
	}{
		"a timeout":                         {then(timesOut), true},
		"a name server that hangs":          {then(lookUpHangs), true},
		"the kernel's timeout":              {then(dialFails(syscall.ETIMEDOUT)), true},
		"no route to the host":              {then(dialFails(syscall.EHOSTUNREACH)), true},
		"the host is down":                  {then(dialFails(syscall.EHOSTDOWN)), true},
		"no route to the network":           {then(dialFails(syscall.ENETUNREACH)), true},
		"the queue manager does not answer": {then(disconnected), true},

		"a refused connection":      {then(refuses), false},
		"a reset connection":        {then(dialFails(syscall.ECONNRESET)), false},
		"too many open files here":  {then(dialFails(syscall.EMFILE)), false},
		"an unknown name":           {then(failsWith(&net.DNSError{Err: "no such host"})), false},
		"a bad certificate":         {then(failsWith(x509.UnknownAuthorityError{})), false},
		"a refused login":           {then(replies(http.StatusUnauthorized, "")), false},
		"no report on this queue":   {then(lacksQueue), false},
		"another member is silent":  {[]phase{{1, otherQMgr, otherQMgr}, {long, timesOut, timesOut}}, false},
		"one slow poll":             {[]phase{{1, lacksQueue, otherQMgr}, {1, timesOut, otherQMgr}}, false},
		"slow polls now and then":   {[]phase{{1, timesOut, otherQMgr}, {long, lacksQueue, otherQMgr}, {1, timesOut, otherQMgr}}, false},
		"one failed sample":         {[]phase{healthy, {2, disconnected, otherQMgr}}, false},
		"the host is back":          {append(then(timesOut), phase{1, refuses, otherQMgr}), false},
		"silent after three polls":  {[]phase{healthy, {3, timesOut, otherQMgr}}, true},
		"silent before our restart": {[]phase{{long, timesOut, otherQMgr}}, true},

		"the standby host is silent":              {[]phase{{1, lacksQueue, standsBy}, {long, lacksQueue, timesOut}}, false},
		"and the active daemon has ended":         {[]phase{{1, works, standsBy}, {long, refuses, timesOut}}, false},
		"only the standby's daemon runs":          {[]phase{{1, works, disconnected}, {long, refuses, disconnected}}, false},
		"the active host is silent":               {[]phase{{1, works, standsBy}, {long, timesOut, standsBy}}, true},
		"and the standby's daemon has ended":      {[]phase{{1, works, standsBy}, {long, timesOut, refuses}}, true},
		"the standby has taken over":              {[]phase{{1, works, standsBy}, {long, timesOut, lacksQueue}}, false},
		"a silent host and a standby, at a start": {[]phase{{long, timesOut, standsBy}}, true},
		"no daemon and a standby, at a start":     {[]phase{{long, refuses, standsBy}}, false},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var now phase
				network := func(req *http.Request) (*http.Response, error) {
					return map[string]behaviour{"a": now.a, "b": now.b}[req.URL.Host](req)
				}
				client, err := New(Options{
					Peers:        []config.Endpoint{{URL: "http://a"}, {URL: "http://b"}},
					PollInterval: func() time.Duration { return 5 * time.Second }, MaxSampleAge: func() time.Duration { return 20 * time.Second },
					SharedQueues: func(string, string) []string { return []string{"PAY"} }, Transport: behaviour(network), Logger: hclog.NewNullLogger(),
				})
				if err != nil {
					t.Fatal(err)
				}
				for _, now = range c.phases {
					for range now.polls {
						client.PollNow(t.Context())
						time.Sleep(client.opt.PollInterval())
					}
				}
				in := sample.Instance{QMgr: "QM3", QMID: qm3ID}
				client.Describe("PAY", &in, time.Now())
				if in.Peer.MayBeLost != c.want {
					t.Errorf("may be lost: %v, want %v; %+v", in.Peer.MayBeLost, c.want, in.Peer)
				}
			})
		})
	}
}

// The kernel completes connections to a listener that accepts none, as it does for a frozen process.
func TestIsHostSilent_OnRealConnections(t *testing.T) {
	t.Parallel()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	for _, scheme := range []string{"http://", "https://"} {
		p := peersAt(t, config.NewEndpoint(scheme+listener.Addr().String())).peers[0]
		if _, err := fetchWithin[apitype.PeerStatus](t.Context(), p, "/", 50*time.Millisecond); !isHostSilent(err) {
			t.Errorf("%s: the host does not count as silent: %v", scheme, err)
		}
	}
}
