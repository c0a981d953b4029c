package estate

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httptrace"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
)

// network is an in-memory http.RoundTripper, with a handler for each host name.
type network map[string]http.HandlerFunc

func (n network) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	n[r.URL.Hostname()](w, r)
	return w.Result(), r.Context().Err()
}

func (n network) member(qmgr string, hosts ...string) Member {
	m := Member{QMgr: qmgr}
	for _, host := range hosts {
		m.Endpoints = append(m.Endpoints, Endpoint{URL: "http://" + host + ":9420", HTTP: &http.Client{Transport: n}})
	}
	return m
}

func hang(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }

func hangInLookUp(w http.ResponseWriter, r *http.Request) {
	if trace := httptrace.ContextClientTrace(r.Context()); trace != nil {
		trace.DNSStart(httptrace.DNSStartInfo{Host: r.URL.Hostname()})
	}
	hang(w, r)
}

func serve(code int, body string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(code)
		fmt.Fprint(w, body)
	}
}

// daemon returns a handler that answers every route with the same JSON: that of a healthy daemon, overridden by
// the keys in more.
func daemon(qmgr, more string) http.HandlerFunc {
	return serve(http.StatusOK, fmt.Sprintf(`{"protocol":6,"qmgr":%q,"ready":true,"rules":{"revision":"aaaaaaaaaaaaaaaa"},"attention":{},"lowered":[]%s}`, qmgr, more))
}

func TestAsk_200MembersOfWhich20Hang(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var (
			members    []Member
			hanging    []string
			busy, most atomic.Int32
			net        = network{}
		)
		for i := range 200 {
			name := fmt.Sprintf("QM%03d", i)
			net[name] = func(w http.ResponseWriter, r *http.Request) {
				if n := busy.Add(1); n > defaultParallel {
					most.Store(n)
				}
				defer busy.Add(-1)
				if i%20 == 0 || i%20 == 10 && r.URL.Path == "/api/v1/lowered" {
					hang(w, r)
				}
				time.Sleep(100 * time.Millisecond)
				daemon(name, "")(w, r)
			}
			if members = append(members, net.member(name, name)); i%10 == 0 {
				hanging = append(hanging, name)
			}
		}
		begin, last := time.Now(), 0
		table := NewTable(Ask(t.Context(), members, Options{Progress: func(done, _ int) { last = done }}, ReadFacts))
		if took := time.Since(begin); took > 15*time.Second || most.Load() > 0 || last != 200 {
			t.Errorf("took %v, %d requests at a time, progress ended at %d", took, most.Load(), last)
		}
		if diff := cmp.Diff(hanging, table.Silent()); diff != "" {
			t.Error(diff)
		}
	})
}

func TestAsk_OnlyTheRightDaemonGetsTheRequest(t *testing.T) {
	for want, handler := range map[string]http.HandlerFunc{
		"the daemon answers as QM9, not as QM1":        daemon("QM9", ""),
		"the answer is a web page":                     serve(200, "\ufeff\n<!doctype html><title>Login</title>"),
		"502 Bad Gateway, with a web page":             serve(502, "<html>"),
		"the server is not a daemon: 404 Not Found":    http.NotFound,
		"it names no queue manager":                    serve(200, `{"status":"success"}`),
		"the answer is not that of a daemon":           serve(200, `[]`),
		"the login is missing or wrong":                serve(401, "Unauthorized"),
		"the daemon uses https":                        serve(400, "Client sent an HTTP request to an HTTPS server.\n"),
		"the answer is longer than 1 MiB":              daemon("QM1", strings.Repeat(" ", 1<<20)),
		"no answer within 5s":                          hang,
		"cannot look up the host mq1: the name server": hangInLookUp,
		"answers as " + strings.Repeat("X", 300) + "…": daemon(strings.Repeat("X", 5000), ""),
	} {
		synctest.Test(t, func(t *testing.T) {
			members := []Member{network{"mq1": handler}.member("QM1", "mq1")}
			a := Ask(t.Context(), members, Options{MaxBytes: 1 << 20}, func(context.Context, *Daemon) (int, error) {
				t.Errorf("%s: the request was sent", want)
				return 0, nil
			})[0]
			if got := a.Silence(); !strings.HasPrefix(got, "mq1:9420: ") || !strings.Contains(got, want) {
				t.Errorf("got %q, want %q", got, want)
			}
		})
	}
}

// stallingDaemon sends the beginning of an answer, and then nothing until the request ends.
type stallingDaemon struct{}

func (stallingDaemon) RoundTrip(r *http.Request) (*http.Response, error) {
	rest, end := io.Pipe()
	context.AfterFunc(r.Context(), func() { end.CloseWithError(r.Context().Err()) })
	body := io.MultiReader(strings.NewReader(`{"qmgr":`), rest)
	return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(body)}, nil
}

func TestAsk_AnAnswerThatStallsTimesOut(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		members := []Member{{QMgr: "QM1", Endpoints: []Endpoint{{URL: "http://mq1:9420", HTTP: &http.Client{Transport: stallingDaemon{}}}}}}
		if got := Ask(t.Context(), members, Options{Timeout: 5 * time.Second}, ReadFacts)[0].Silence(); !strings.HasSuffix(got, "no answer within 5s") {
			t.Error(got)
		}
	})
}
