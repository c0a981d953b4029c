package cli

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509/pkix"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/crypto/bcrypt"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/daemon"
	"github.com/situationd/situationd/internal/e2e/testdir"
	"github.com/situationd/situationd/mqengine/transport/tlstest"
)

// stepHook sees each step of protect before the daemon does. It may change the step, or return false to drop it.
type stepHook func(qmgr string, r *apitype.ProtectRequest) bool

// realSite has real daemons with TLS and logins, each with a hosted queue manager. A relay stands before each daemon.
type realSite struct {
	*mockSite
	dir  string
	hook atomic.Pointer[stepHook]
}

const protectConfigFile = `queue_manager: {name: %[1]s, connect: hosted, hosted: {listen: none, mqsc: [%[1]s.mqsc]}}
rules: [rules.yaml]
protect: {allow: true}
http: {listen: "127.0.0.1:0", web_config: web.yaml, operators: [alice]}
peers: [{file: members.yaml, basic_auth: {username: peer, password_file: password}}]
`

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// newRealSite starts QM1, QM2 and so on, one for each MQSC script.
func newRealSite(t *testing.T, scripts ...string) *realSite {
	t.Helper()
	dir := testdir.Short(t)
	s := &realSite{mockSite: &mockSite{t: t, file: filepath.Join(dir, "members.yaml")}, dir: dir}
	if err := must(tlstest.NewAuthority("test")).Issue(dir, pkix.Name{CommonName: "localhost"}, time.Now().Add(time.Hour)); err != nil {
		t.Fatal(err)
	}
	hash := must(bcrypt.GenerateFromPassword([]byte("secret"), bcrypt.MinCost))
	s.write("web.yaml", fmt.Sprintf("tls_server_config: {cert_file: cert.pem, key_file: key.pem}\nbasic_auth_users: {alice: %s, peer: %[1]s}\n", hash))
	s.write("password", "secret")
	s.write("alice.yaml", "basic_auth: {username: alice, password_file: password}\n")
	s.write("rules.yaml", "version: 3\nsituations:\n  - availability: {queue: RULED, by: priority}\n")
	members, urls := "", make([]atomic.Value, len(scripts))
	for i := range scripts {
		relay := httptest.NewServer(s.relay(fmt.Sprint("QM", i+1), &urls[i]))
		t.Cleanup(relay.Close)
		members += fmt.Sprintf("- {targets: [%q], labels: {__qmgr: QM%d}}\n", relay.Listener.Addr(), i+1)
	}
	s.write("members.yaml", members)
	for i, script := range scripts {
		urls[i].Store(s.start(fmt.Sprint("QM", i+1), script))
	}
	return s
}

func (s *realSite) start(qmgr, script string) (url string) {
	s.write(qmgr+".mqsc", script+"\n")
	return s.startDaemon(s.write(qmgr+".yaml", fmt.Sprintf(protectConfigFile, qmgr)), s.dir)
}

// addStandby gives QM2 a second daemon, on a host where runmqsc finds a standby instance. It returns its data folder.
func (s *realSite) addStandby() string {
	s.write("standby.sh", "cat >/dev/null; echo 'AMQ8478E: Standby queue manager.'; exit 20\n")
	_, rest, _ := strings.Cut(protectConfigFile, "\n")
	file := fmt.Sprintf("queue_manager: {name: QM2, connect: runmqsc, runmqsc: {command: [sh, %q]}}\nobserve: false\n", filepath.Join(s.dir, "standby.sh")) + rest
	var url atomic.Value
	relay, data := httptest.NewServer(s.relay("standby", &url)), filepath.Join(s.dir, "b")
	s.t.Cleanup(relay.Close)
	s.write("members.yaml", fmt.Sprintf("- {targets: [%q], labels: {__qmgr: QM2}}\n%s", relay.Listener.Addr(), must(os.ReadFile(s.file))))
	url.Store(s.startDaemon(s.write("standby.yaml", file), data))
	return filepath.Join(data, "daemon", "QM2")
}

func (s *realSite) startDaemon(file, data string) (url string) {
	cfg, problems, err := config.Load(file)
	if cfg == nil {
		s.t.Fatal(err, problems)
	}
	d := must(daemon.New(context.Background(), daemon.Options{Config: cfg, Data: data}))
	done := make(chan error, 1)
	go func() { done <- d.Run(s.t.Context()) }()
	s.t.Cleanup(func() {
		if err := errors.Join(<-done, d.Close()); err != nil {
			s.t.Error(err)
		}
	})
	s.eventually(file+" is ready", func() bool { return d.API().Ready() == nil })
	return strings.TrimSuffix(d.ConsoleURL(), "/")
}

func (s *realSite) relay(qmgr string, url *atomic.Value) http.HandlerFunc {
	transport := &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}} //nolint:gosec // the test's certificate names no host
	s.t.Cleanup(transport.CloseIdleConnections)
	return func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		root, started := url.Load().(string)
		var step apitype.ProtectRequest
		if hook := s.hook.Load(); hook != nil && r.URL.Path == "/api/v1/protect" && json.Unmarshal(body, &step) == nil {
			started = (*hook)(qmgr, &step)
			body = must(json.Marshal(step))
		}
		if !started {
			panic(http.ErrAbortHandler)
		}
		request := must(http.NewRequestWithContext(r.Context(), r.Method, root+r.RequestURI, bytes.NewReader(body)))
		request.Header.Set("Authorization", r.Header.Get("Authorization"))
		request.Header.Set("Accept", r.Header.Get("Accept"))
		response, err := transport.RoundTrip(request)
		if err != nil {
			panic(http.ErrAbortHandler)
		}
		defer response.Body.Close()
		w.WriteHeader(response.StatusCode)
		_, _ = io.Copy(w, response.Body) // the client reports a short answer
	}
}

func (s *realSite) onStep(hook stepHook) { s.hook.Store(&hook) }

// dropAfter passes n steps and drops all later ones, as if the command had been killed. The daemons wait for within seconds.
func (s *realSite) dropAfter(n, within int) {
	var mu sync.Mutex
	s.onStep(func(_ string, r *apitype.ProtectRequest) bool {
		mu.Lock()
		defer mu.Unlock()
		n, r.WithinS = n-1, within
		return n >= 0
	})
}

func (s *realSite) eventually(what string, ok func() bool) {
	s.t.Helper()
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	for deadline := time.Now().Add(30 * time.Second); !ok(); <-tick.C {
		if time.Now().After(deadline) {
			s.t.Fatalf("timed out waiting for: %s", what)
		}
	}
}

// run runs a command with the given input.
func (s *realSite) run(stdin io.Reader, line ...string) (code int, output string) {
	var out bytes.Buffer
	env := &cmdutil.Env{Stdin: stdin, Stdout: &out, Stderr: &out, UID: os.Getuid(), Environ: []string{"SITUATIOND_DATA=" + s.dir}}
	return Run(s.t.Context(), line, env), out.String()
}

func (s *realSite) login() string {
	return " --timeout 30s --http-config " + filepath.Join(s.dir, "alice.yaml")
}

// as is like want, with the operator's login.
func (s *realSite) as(command string, code int, patterns ...string) string {
	s.t.Helper()
	return s.want(command+s.login(), code, patterns...)
}

func (s *realSite) mqsc(qmgr, script string) string {
	s.t.Helper()
	code, output := s.run(strings.NewReader(script+"\n"), "runmqsc", qmgr)
	if code != 0 {
		s.t.Errorf("%s on %s: exit code %d\n%s", script, qmgr, code, output)
	}
	return output
}

// priorities returns the CLWLPRTY of a queue on QM1 and QM2, such as "5 5".
func (s *realSite) priorities(queue string) string {
	s.t.Helper()
	var list []string
	for _, qmgr := range []string{"QM1", "QM2"} {
		list = append(list, regexp.MustCompile(`CLWLPRTY\((\d)\)|$`).FindStringSubmatch(s.mqsc(qmgr, "DISPLAY QUEUE('"+queue+"') CLWLPRTY"))[1])
	}
	return strings.Join(list, " ")
}

func (s *realSite) wantPriorities(queue, want string) {
	s.t.Helper()
	if got := s.priorities(queue); got != want {
		s.t.Errorf("the priorities of %s are %s, want %s", queue, got, want)
	}
}
