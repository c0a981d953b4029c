package probe

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/actions/program"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/rulefile"
)

// fakeProgram prints one valid sample and then returns Ended. If hangs is set, it first waits for ctx to end.
type fakeProgram struct {
	program.Ended
	hangs bool
}

func (fakeProgram) Allowed(_ context.Context, name string, _ time.Duration) (string, error) {
	return name, nil
}

func (e fakeProgram) Run(ctx context.Context, p program.Program, _ func(program.Process)) program.Ended {
	if p.Stdout != nil {
		if _, err := io.WriteString(p.Stdout, `{"item":"a"}`+"\n"+`{"end":true}`+"\n"); err != nil {
			return program.Ended{Err: err}
		}
	}
	if e.hangs {
		<-ctx.Done()
	}
	return e.Ended
}

// If a program fails after it has printed a sample, the probe fails and the sample is discarded.
func TestProbe_ProgramFails_IsFailed(t *testing.T) {
	t.Parallel()
	for want, ended := range map[string]program.Ended{
		"exec format error":             {Exit: -1, Err: errors.New("exec format error")},
		"check did not end within":      {Timeout: true},
		"did not end within":            {Killed: true},
		"check ended with exit code 3":  {Exit: 3},
		"check ended with exit code -1": {Exit: -1},
	} {
		for _, items := range []string{"", "once", "stream"} {
			m := New(Options{Programs: fakeProgram{Ended: ended}, Logger: hclog.NewNullLogger()})
			r := m.make(t.Context(), &rule.Probe{Name: "p", Command: []string{"check"}, Items: items, Timeout: time.Hour})
			if r.OK || len(r.items) > 0 || !strings.Contains(r.Reason, want) {
				t.Errorf("items %q: %+v, want %q", items, r, want)
			}
		}
	}
}

// When a stream stops, its items become unknown. They are not treated as deleted.
func TestProbe_StreamStops_ItemsAreUnknown(t *testing.T) {
	t.Parallel()
	rules, problems := rulefile.Load(yamlfile.File{Name: "r.yaml", Data: []byte(`version: 3
defaults: {sample: 5m, for: 1 sample}
probes: [{name: p, command: [/opt/check], items: stream, timeout: 10s}]
situations: [{name: S, watch: {probe: p}, formula: RESULT == "FAILED", severity: minor}]
`)})
	if rules == nil {
		t.Fatal(problems)
	}
	synctest.Test(t, func(t *testing.T) {
		for want, e := range map[string]fakeProgram{"the program ended": {}, "no sample within 10s": {Ended: program.Ended{Killed: true}, hangs: true}} {
			m, p := New(Options{Programs: e, Logger: hclog.NewNullLogger()}), &rules.Probes[0]
			m.Want(rule.Needs{}, rules.Probes)
			m.note(p, m.make(t.Context(), p))
			s, rows := m.Measure(time.Now())
			if r := s.Probes["p"]; r.OK || r.Reason != want || len(rows) != 1 || rows[0].Env != nil {
				t.Errorf("%+v with the rows %+v, want %q", r, rows, want)
			}
		}
	})
}

func TestProbe_HTTPFails_IsFailed(t *testing.T) {
	t.Parallel()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/closed":
			panic(http.ErrAbortHandler)
		case "/cut":
			w.Header().Set("Content-Length", "10")
		case "/moved":
			http.Redirect(w, r, "/login", http.StatusFound)
		case "/sick":
			w.WriteHeader(http.StatusServiceUnavailable)
		case "/silent":
			<-r.Context().Done()
		}
	}))
	defer server.Close()
	m := New(Options{Logger: hclog.NewNullLogger()})
	for path, want := range map[string]string{
		"/closed": "EOF", "/cut": "unexpected EOF", "/moved": "302", "/sick": "503", "/%zz": "invalid URL", "/silent": "no answer within 1ms",
	} {
		p := &rule.Probe{Name: "p", HTTP: server.URL + path, Timeout: time.Minute}
		if path == "/silent" {
			p.Timeout = time.Millisecond
		}
		if r := m.make(t.Context(), p); r.OK || !strings.Contains(r.Reason, want) {
			t.Errorf("%s: %+v, want %q", path, r, want)
		}
	}
}

// This test is not parallel. A process that another test starts has a copy of the listener until its exec, and
// the connection would then be reset instead of refused.
func TestProbe_ServerAcceptsNoMoreClients_IsFailed(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer server.Close()
	m, p := New(Options{Logger: hclog.NewNullLogger()}), &rule.Probe{Name: "p", HTTP: server.URL + "/health?key=SECRET", Timeout: time.Minute}
	if r := m.make(t.Context(), p); !r.OK {
		t.Fatal(r.Reason)
	}
	if err := server.Listener.Close(); err != nil {
		t.Fatal(err)
	}
	if r := m.make(t.Context(), p); r.OK || !strings.Contains(r.Reason, "refused") || strings.Contains(r.Reason, "SECRET") {
		t.Errorf("%+v", r)
	}
}

// troubledProgram works until the test sets a refusal, or makes it hang beyond all limits.
type troubledProgram struct {
	fakeProgram
	isRefused, isStuck atomic.Bool
}

func (p *troubledProgram) Allowed(ctx context.Context, name string, _ time.Duration) (string, error) {
	for p.isStuck.Load() && ctx.Err() == nil {
		time.Sleep(time.Second)
	}
	if p.isRefused.Load() {
		return "", program.ErrNotExecutable
	}
	return name, nil
}

func TestProbe_CannotRun_IsUnknown(t *testing.T) {
	t.Parallel()
	for _, items := range []string{"", "once"} {
		synctest.Test(t, func(t *testing.T) {
			check := &troubledProgram{}
			m := New(Options{Programs: check, Logger: hclog.NewNullLogger()})
			m.Want(rule.Needs{}, []rule.Probe{{Name: "p", Command: []string{"check"}, Items: items, Every: 30 * time.Second, Timeout: 10 * time.Second}})
			go m.Run(t.Context())
			want := func(after time.Duration, reason string) {
				t.Helper()
				time.Sleep(after)
				around, rows := m.Measure(time.Now())
				got, isGood := around.Probes["p"], reason == ""
				if got.OK != isGood || got.Unknown == isGood || !strings.Contains(got.Reason, reason) || len(rows) != 1 || (rows[0].Env != nil) != isGood {
					t.Errorf("items %q: %+v and %+v, want the reason %q", items, got, rows, reason)
				}
			}
			want(59*time.Second, "")
			check.isRefused.Store(true)
			want(2*time.Second, "not executable")
			check.isRefused.Store(false)
			want(30*time.Second, "")
			check.isStuck.Store(true)
			want(50*time.Second, "")
			want(10*time.Second, "overdue")
			check.isStuck.Store(false)
			want(2*time.Second, "")
		})
	}
}

func TestProbe_FailsBeforeItsFirstItem_HasAnUnknownRow(t *testing.T) {
	t.Parallel()
	m, p := New(Options{Logger: hclog.NewNullLogger()}), &rule.Probe{Name: "p", Items: "once"}
	if rows := m.probeRows(p, newResult(errors.New("exit 1"), nil, 0)); len(rows) != 1 || rows[0].Env != nil {
		t.Errorf("a failure has the rows %+v", rows)
	}
	if rows := m.probeRows(p, newResult(nil, nil, 0)); len(rows) != 0 {
		t.Errorf("an empty sample has the rows %+v", rows)
	}
}
