package console

import (
	"context"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/internal/ops/report"
)

// Report returns a report with one gap each for DCQ1 and for a queue whose name contains markup. If the period is
// two days, the report stays unfinished. If it is three days, Report returns ErrBusy.
func (w *fakeDaemon) Report(_ context.Context, r report.Request) (*report.Part, error) {
	part := &report.Part{Version: report.Version, QMgr: w.facts.QMgr, Period: r.Period}
	switch r.To.Sub(r.From) {
	case 48 * time.Hour:
		part.Progress = new(41)
		return part, nil
	case 72 * time.Hour:
		return nil, report.ErrBusy
	}
	from := r.From.UnixMilli()
	part.Sampled = []report.Span{{From: from, To: r.To.UnixMilli()}}
	for name, priority := range map[string]int{"DCQ1": 5, "=<b>&'": 0} {
		local := report.PartInstance{QMgr: part.QMgr, Definition: report.Definition{Priority: priority}, Unserved: []report.Span{{From: from, To: from + 70_000, Depth: 1204}}}
		part.Queues = append(part.Queues, report.PartQueue{
			Name: name, Type: "QLOCAL", Clusters: []string{"C1"}, Rule: "survey", InstancesKnown: true,
			Waits:     &report.PartWaits{Longest: 70_000, Late: []report.Span{{From: from + 60_000, To: from + 70_000}}},
			Instances: []report.PartInstance{local, {QMgr: "QM3", Definition: local.Definition}},
		})
	}
	for _, p := range w.facts.Protection {
		part.Queues = append(part.Queues, report.PartQueue{Name: p.Queue, Rule: p.Queue, Acts: true, Instances: []report.PartInstance{{QMgr: part.QMgr}}})
	}
	return part, nil
}

func TestReport(t *testing.T) {
	t.Parallel()
	w := lowered(t)
	for _, c := range []struct {
		path         string
		code         int
		want, absent string
	}{
		{"/report", 200, `data-l="Stranded">1,204</td>`, "<b>&'"},
		{"/report", 200, `"Wait">70s</td><td class="n" data-l="Late">10s</td><td class="n" data-l="Outages">0<`, "Incomplete"},
		{"/report?advice=prepare", 200, "=&lt;b&gt;&amp;&#39;", `href="queue/`},
		{"/report?q=dcq", 200, `href="queue/DCQ1"`, "CLWLPRTY is 0"},
		{"/report?since=2d", 200, "41&nbsp;% done", "<table"},
		{"/report?since=soon", 400, "is neither a duration", "<table"},
		{"/report?format=csv&q=dcq", 200, "\n'=<b>&',2,survey,1,70,1204,", "<html"},
		{"/report?format=rules", 200, "      name: DCQ1\n", "redistribute"},
		{"/report?format=mqsc", 200, "not a valid", "ALTER"},
		{"/report?format=json", 200, `"advice":"protect"`, `"unserved"`},
		{"/report?format=csv&since=2d", 503, "not finished", "queue,"},
		{"/api/v1/report", 200, `"depth":1204`, "progress"},
		{"/api/v1/report?since=2d&wait=1s", 200, `"progress":41`, "DCQ1"},
		{"/api/v1/report?since=3d", 503, "too many requests", "DCQ1"},
		{"/api/v1/report?since=1h&until=2h", 400, "is not before", "DCQ1"},
	} {
		code, body := w.get(t, c.path)
		if code != c.code || !strings.Contains(body, c.want) || strings.Contains(body, c.absent) {
			t.Errorf("%s: status %d, want %d with %q and without %q:\n%s", c.path, code, c.code, c.want, c.absent, body)
		}
		if strings.HasPrefix(body, "<!doctype") {
			checkMarkup(t, c.path, body)
		}
	}
}

// slowReport takes longer than the server allows for a response.
type slowReport struct {
	*fakeDaemon
	takes time.Duration
}

func (s slowReport) Report(ctx context.Context, r report.Request) (*report.Part, error) {
	work, cancel := context.WithTimeout(ctx, s.takes)
	defer cancel()
	<-work.Done()
	return s.fakeDaemon.Report(ctx, r)
}

// pipeListener connects a client to a server in memory, so that their deadlines run on virtual time.
type pipeListener chan net.Conn

func (l pipeListener) dial(context.Context, string, string) (net.Conn, error) {
	near, far := net.Pipe()
	l <- far
	return near, nil
}

func (l pipeListener) Accept() (net.Conn, error) {
	if conn, open := <-l; open {
		return conn, nil
	}
	return nil, net.ErrClosed
}

func (l pipeListener) Close() error   { close(l); return nil }
func (l pipeListener) Addr() net.Addr { return &net.UnixAddr{} }

func TestReport_ExtendsTheServersWriteTimeout(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := lowered(t)
		c := New(slowReport{w, 4 * time.Second}, w, "", hclog.NewNullLogger())
		handler := c.Layer(http.NewServeMux(), func(*http.Request) (string, bool) { return "", false })
		server, listener := &http.Server{Handler: handler, WriteTimeout: 2 * time.Second}, make(pipeListener)
		go func() { _ = server.Serve(listener) }()
		defer server.Close()
		client := &http.Client{Transport: &http.Transport{DialContext: listener.dial}}
		answer, err := client.Get("http://127.0.0.1/api/v1/report")
		if err != nil {
			t.Fatal(err)
		}
		defer answer.Body.Close()
		if body, err := io.ReadAll(answer.Body); err != nil || !strings.Contains(string(body), "DCQ1") {
			t.Errorf("%s, %v", body, err)
		}
	})
}
