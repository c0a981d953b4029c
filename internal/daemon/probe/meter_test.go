package probe

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/actions/program"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// programs is a fake program runner. The first argument of a program determines its output or exit status.
type programs struct{}

func (programs) Allowed(_ context.Context, name string, _ time.Duration) (string, error) {
	if name == "forbidden" {
		return "", errors.New("not allowed")
	}
	return name, nil
}

func (programs) Run(_ context.Context, p program.Program, _ func(program.Process)) program.Ended {
	if p.Stdout != nil {
		_, err := io.WriteString(p.Stdout, p.Args[1])
		return program.Ended{Err: err}
	}
	if p.Args[1] == "fails" {
		return program.Ended{Exit: 3, Output: "too many"}
	}
	return program.Ended{}
}

// measured polls Measure until its result satisfies ok, and returns that result.
func measured(t *testing.T, m *Meter, ok func(*sample.Surroundings) bool) *sample.Surroundings {
	t.Helper()
	deadline := time.After(20 * time.Second)
	tick := time.NewTicker(5 * time.Millisecond)
	defer tick.Stop()
	for {
		s, _ := m.Measure(time.Now())
		if s != nil && ok(s) {
			return s
		}
		select {
		case <-deadline:
			t.Fatalf("timed out; last measurement: %+v", s)
		case <-tick.C:
		}
	}
}

func TestMeter_Probes(t *testing.T) {
	t.Parallel()
	var code atomic.Int32
	code.Store(204)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(int(code.Load())) }))
	defer server.Close()
	port, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer port.Close()
	// The port of a client has no listener, and no other test can get it meanwhile.
	client, err := net.Dial("tcp", port.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()

	m := New(Options{Folder: t.TempDir(), Programs: programs{}, Logger: hclog.NewNullLogger()})
	ctx, stop := context.WithCancel(t.Context())
	over := make(chan struct{})
	go func() { defer close(over); m.Run(ctx) }()
	probe := func(name string, p rule.Probe) rule.Probe {
		p.Name, p.Every, p.Timeout = name, 10*time.Millisecond, time.Minute
		return p
	}
	all := []rule.Probe{
		probe("http", rule.Probe{HTTP: server.URL + "/health"}),
		probe("open", rule.Probe{TCP: port.Addr().String()}), probe("closed", rule.Probe{TCP: client.LocalAddr().String()}),
		probe("good", rule.Probe{Command: []string{"check", "works"}}), probe("bad", rule.Probe{Command: []string{"check", "fails"}}),
		probe("forbidden", rule.Probe{Command: []string{"forbidden", ""}}),
	}
	m.Want(rule.Needs{}, all)
	s := measured(t, m, func(s *sample.Surroundings) bool { return len(s.Probes) == len(all) })
	for name, ok := range map[string]bool{"http": true, "open": true, "closed": false, "good": true, "bad": false} {
		if s.Probes[name].OK != ok {
			t.Errorf("%s: %+v", name, s.Probes[name])
		}
	}
	if !s.Probes["forbidden"].Unknown {
		t.Errorf("a program that may not run: %+v", s.Probes["forbidden"])
	}
	if reason := s.Probes["bad"].Reason; reason != "too many" {
		t.Errorf("a program that fails: %q", reason)
	}
	code.Store(http.StatusFound) // a redirection to a login
	s = measured(t, m, func(s *sample.Surroundings) bool { return !s.Probes["http"].OK })
	if reason := s.Probes["http"].Reason; !strings.Contains(reason, "302") {
		t.Errorf("a redirection: %q", reason)
	}
	// After the rules change, the results of probes that are no longer needed are dropped.
	m.Want(rule.Needs{}, all[1:2])
	measured(t, m, func(s *sample.Surroundings) bool { return len(s.Probes) == 1 })
	m.Want(rule.Needs{}, nil)
	stop()
	<-over
	if s, rows := m.Measure(time.Now()); s != nil || rows != nil {
		t.Error("Measure returned data although no rule needs any")
	}
}

func TestMeter_Host(t *testing.T) {
	t.Parallel()
	if _, err := os.Stat("/proc/self/stat"); err != nil {
		t.Skip("this system has no /proc")
	}
	m := New(Options{Folder: t.TempDir(), Logger: hclog.NewNullLogger()})
	m.host.ownPID = -1 // the program below is a child of this test
	m.Want(rule.Needs{Host: true, Processes: true}, nil)
	name := filepath.Join(t.TempDir(), "orders-reader")
	sleep, err := exec.LookPath("sleep")
	if err != nil {
		t.Skip(err)
	}
	if err := os.Symlink(sleep, name); err != nil {
		t.Fatal(err)
	}
	app := exec.Command(name, "1000")
	if err := app.Start(); err != nil {
		t.Fatal(err)
	}
	count := func(s *sample.Surroundings) (n int) {
		for _, p := range s.Processes {
			if p.Name == "orders-reader" && p.Command == name+" 1000" {
				n++
			}
		}
		return n
	}
	s := measured(t, m, func(s *sample.Surroundings) bool { return s.Host != nil && count(s) == 1 })
	if h := s.Host; h.CPU < 0 || h.CPU > 100 || h.Memory <= 0 || h.Memory >= 100 || h.Disk < 0 || h.Disk > 100 {
		t.Errorf("host %+v", h)
	}
	if err := app.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	measured(t, m, func(s *sample.Surroundings) bool { return count(s) == 0 }) // a zombie process does not count
	_ = app.Wait()
}

func TestItems(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		`{"item":"a","DEPTH":5}` + "\n" + `{"item":"b"}`: "a[5] b[]",
		`{"item":"a","DEPTH":5}` + "\n{\"end\":true}\n":  "a[5]",
		"\n  \n":                               "",
		"DEPTH 5\n":                            "a line is not a JSON object",
		`{"DEPTH":5}`:                          "a line names no item",
		`{"item":"a b"}`:                       "a line names no item, or the item's name has a blank",
		`{"error":"broker is gone"}`:           "broker is gone",
		`{"item":"a"}` + "\n" + `{"item":"a"}`: "the item a appears twice in one sample",
		`{"item":"` + strings.Repeat("x", maxLine) + "\"}\n": "a line is longer than 65536 bytes",
	} {
		m := New(Options{Programs: programs{}, Logger: hclog.NewNullLogger()})
		items, err := m.once(t.Context(), &rule.Probe{Name: "p", Command: []string{"print", text}, Timeout: time.Second})
		got := []string{}
		for _, i := range items {
			depth := ""
			if v := i.values["DEPTH"]; v != nil {
				depth = fmt.Sprint(v)
			}
			got = append(got, i.name+"["+depth+"]")
		}
		if err != nil {
			got = []string{err.Error()}
		}
		if text := strings.Join(got, " "); !strings.HasPrefix(text, want) || want == "" && text != "" {
			t.Errorf("%.60q: %s, want %s", text, text, want)
		}
	}
}

// An error line counts at once: rules must not act on the last good sample until the timeout.
func TestItems_ErrorWithoutEnd(t *testing.T) {
	t.Parallel()
	var got string
	r := &itemReader{sample: func(items []item, err error) { got = fmt.Sprint(len(items), err) }}
	for _, step := range [][2]string{
		{`{"item":"a"}`, ""}, {`{"end":true}`, "1 <nil>"},
		{`{"error":"down"}`, "0 down"}, {`{"end":true}`, "0 down"},
		{`{"item":"a"}`, "0 down"}, {`{"end":true}`, "1 <nil>"},
	} {
		if fmt.Fprintln(r, step[0]); got != step[1] {
			t.Fatalf("after %s: %q, want %q", step[0], got, step[1])
		}
	}
}
