package protect

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/peers/estate"
	"github.com/situationd/situationd/internal/protection/setup"
)

// The decider QM1 never answers. QM3 answers with the outcome that it knows.
func TestProtect_DeciderIsLost(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		known    apitype.ChangeOutcome
		waited   time.Duration
		want     apitype.ChangeOutcome
		priority string
	}{
		"another member has confirmed": {apitype.Confirmed, apitype.DeciderWait, apitype.Confirmed, "5"},
		"another member has put back":  {apitype.Abandoned, 0, apitype.Abandoned, "0"},
		"nobody knows yet":             {apitype.Pending, apitype.DeciderWait / 2, apitype.Pending, "5"},
		"nobody knows in time":         {apitype.Pending, apitype.DeciderWait, apitype.Abandoned, "0"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var known atomic.Value
			known.Store(apitype.Pending)
			lost := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }))
			t.Cleanup(lost.Close)
			other := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				fmt.Fprintf(w, `{"protocol":6,"qmgr":"QM3","ready":true,"outcome":%q}`, known.Load())
			}))
			t.Cleanup(other.Close)
			host := newHost(t)
			host.Members = func() []estate.Member { return []estate.Member{memberAt("QM1", lost), memberAt("QM3", other)} }
			p, change := NewMember(host), setup.Change{Name: "Q", Type: "QLOCAL", Attr: "CLWLPRTY", From: "0", To: "5"}
			rules := []setup.Rule{{Queue: "A", By: "priority", MaxWait: "1m"}}
			p.work.Lock()
			err := p.alter(t.Context(), openChange{ID: "a", By: "alice", Decider: "QM1", Outcome: apitype.Pending, Rules: rules, Changes: []setup.Change{change}})
			p.work.Unlock()
			if err != nil || !p.settle(t.Context()) {
				t.Fatalf("the change is not open: %v", err)
			}
			const wait = "by alice waits for the daemon of QM1"
			if err := p.busyError(); !strings.Contains(err.Error(), wait) {
				t.Errorf("the refusal is %v", err)
			}
			if got := p.WaitWarning(); !strings.Contains(got, wait) {
				t.Errorf("the warning is %q", got)
			}

			p.work.Lock()
			known.Store(c.known)
			p.firstAsked, p.deadline = time.Now().Add(-c.waited), time.Time{}
			p.work.Unlock()
			before := time.Now()
			open := p.settle(t.Context())
			values, err := host.read(t.Context(), []setup.Change{change})
			priority := values[0].Value
			if got := p.ProtectOutcome("a"); err != nil || got != c.want || priority != c.priority || open != (c.want == apitype.Pending) || open != (p.WaitWarning() != "") {
				t.Errorf("%s, open %t, priority %s, warning %q, %v; want %s and %s", got, open, priority, p.WaitWarning(), err, c.want, c.priority)
			}
			p.work.Lock()
			defer p.work.Unlock()
			if pause := p.deadline.Sub(before); open && pause < maxAskPause {
				t.Errorf("the next question comes after %v, want %v", pause, maxAskPause)
			}
		})
	}
}

func memberAt(qmgr string, server *httptest.Server) estate.Member {
	return estate.Member{QMgr: qmgr, Endpoints: []estate.Endpoint{{URL: server.URL, HTTP: server.Client()}}}
}

// newHost returns the host of QM2, which has one queue and has lowered nothing.
func newHost(t *testing.T) *Host {
	t.Helper()
	queue := fakeQueue{"CLWLPRTY": "0"}
	return &Host{
		QMgr: "QM2", Dir: t.TempDir(), Config: &config.Config{}, Logger: hclog.NewNullLogger(), Manager: queue, Engine: idleEngine{}, Journal: noJournal{},
		Reload: func(context.Context, string) (string, error) { return "", nil },
	}
}

type fakeQueue map[string]string

func (q fakeQueue) Set(_ context.Context, _, _ string, values []decide.Value) error {
	for _, v := range values {
		q[v.Attr] = v.Value
	}
	return nil
}

func (fakeQueue) Started(context.Context, string, string) error { return nil }

func (q fakeQueue) ReadBack(_ context.Context, _, _ string, attrs []string) (values []decide.Value, _ error) {
	for _, attr := range attrs {
		values = append(values, decide.Value{Attr: attr, Value: q[attr]})
	}
	return values, nil
}

type idleEngine struct{ Engine }

func (idleEngine) Lowered() []decide.Standing { return nil }

type noJournal struct{ actions.Recorder }

func (noJournal) Append(journal.Entry, bool) error { return nil }
