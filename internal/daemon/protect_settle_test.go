package daemon

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/internal/protection/setup"
)

// The decider QM1 never answers. QM3 answers with the outcome that it knows.
func TestProtect_DeciderIsLost(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		known          string
		waited         time.Duration
		want, priority string
	}{
		"another member has confirmed": {httpapi.Confirmed, httpapi.DeciderWait, httpapi.Confirmed, "5"},
		"another member has put back":  {httpapi.Abandoned, 0, httpapi.Abandoned, "0"},
		"nobody knows yet":             {httpapi.Pending, httpapi.DeciderWait / 2, httpapi.Pending, "5"},
		"nobody knows in time":         {httpapi.Pending, httpapi.DeciderWait, httpapi.Abandoned, "0"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var known atomic.Value
			known.Store(httpapi.Pending)
			lost := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }))
			t.Cleanup(lost.Close)
			other := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				fmt.Fprintf(w, `{"qmgr":"QM3","ready":true,"outcome":%q}`, known.Load())
			}))
			t.Cleanup(other.Close)
			w := newFixture(t, hostedFile+"peers: [{file: members.yaml}]\n", "version: 1\nsituations: [{name: S, watch: {queue: Q}, formula: IPPROCS == 0, severity: minor}]\n")
			w.write("members.yaml", fmt.Sprintf("- {targets: [%q], labels: {__qmgr: QM1}}\n- {targets: [%q], labels: {__qmgr: QM3}}\n", lost.Listener.Addr(), other.Listener.Addr()))
			d := w.start(Options{})
			w.eventually("a sample", func() bool { return d.Ready() == nil })
			p, change := d.server.api.preparer, setup.Change{Name: "Q", Type: "QLOCAL", Attr: "CLWLPRTY", To: "5"}
			var err error
			if change.From, err = p.read(t.Context(), &change); err != nil || change.From != "0" {
				t.Fatal(change.From, err)
			}
			rules := []setup.Rule{{Queue: "A", By: "priority", MaxWait: "1m"}}
			p.work.Lock()
			err = p.alter(t.Context(), openChange{ID: "a", By: "alice", Decider: "QM1", Outcome: httpapi.Pending, Rules: rules, Changes: []setup.Change{change}})
			p.work.Unlock()
			if err != nil || !p.settle(t.Context()) {
				t.Fatalf("the change is not open: %v", err)
			}
			const wait = "by alice waits for the daemon of QM1"
			if err := p.busyError(); !strings.Contains(err.Error(), wait) {
				t.Errorf("the refusal is %v", err)
			}
			d.checks.warnings.requestUpdate()
			w.eventually("the warning", func() bool {
				return slices.ContainsFunc(d.Status().Warnings, func(w httpapi.Warning) bool { return strings.Contains(w.Text, wait) })
			})

			p.work.Lock()
			known.Store(c.known)
			p.firstAsked, p.deadline = time.Now().Add(-c.waited), time.Time{}
			p.work.Unlock()
			before := time.Now()
			open := p.settle(t.Context())
			priority, err := p.read(t.Context(), &change)
			if got := p.ProtectOutcome("a"); err != nil || got != c.want || priority != c.priority || open != (c.want == httpapi.Pending) || open != (p.waitWarning() != "") {
				t.Errorf("%s, open %t, priority %s, warning %q, %v; want %s and %s", got, open, priority, p.waitWarning(), err, c.want, c.priority)
			}
			p.work.Lock()
			defer p.work.Unlock()
			if pause := p.deadline.Sub(before); open && pause < maxAskPause {
				t.Errorf("the next question comes after %v, want %v", pause, maxAskPause)
			}
		})
	}
}
