package protect

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/peers/estate"
)

// memberPort passes the steps of a command to a Member.
type memberPort struct{ *Member }

func (p memberPort) RoundTrip(r *http.Request) (*http.Response, error) {
	var answer any = apitype.Status{Protocol: apitype.CurrentProtocol, QMgr: p.host.QMgr}
	var step apitype.ProtectRequest
	if json.NewDecoder(r.Body).Decode(&step) == nil {
		answer, _ = p.Protect(r.Context(), "alice", step) // an empty answer reports no progress
	}
	w := httptest.NewRecorder()
	err := json.NewEncoder(w).Encode(answer)
	return w.Result(), err
}

func TestPatience_EndsOnlyAtAStandstill(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const limit = 8 * time.Second
		m := NewMember(newHost(t))
		m.host.Refusal = func() string { return "" }
		m.state.Open = &openChange{ID: "a", Decider: "QM2", Outcome: apitype.Pending}
		m.publish()
		members := []estate.Member{{Endpoints: []estate.Endpoint{{HTTP: &http.Client{Transport: memberPort{m}}}}}}
		d := &estate.Ask(t.Context(), members, estate.Options{}, askStored)[0].Replies[0].Daemon
		ctx, stop := (&patience{[]*estate.Daemon{d}, "a", limit}).watch(t.Context())
		defer stop()
		for i := range 20 {
			<-time.After(limit - time.Second)
			m.noteProgress()
			if ctx.Err() != nil || !m.settle(t.Context()) {
				t.Fatalf("the change has ended after %d pieces of work: %v", i, ctx.Err())
			}
		}
		last := time.Now()
		<-ctx.Done()
		if waited := time.Since(last); waited != limit {
			t.Errorf("the command waited %v at a standstill, want %v", waited, limit)
		}
		<-time.After(5 * limit)
		if m.settle(t.Context()) {
			t.Error("the change stays open without the command")
		}
	})
}

// slowEngine restores each queue at its time.
type slowEngine struct {
	Engine
	restoredAt map[string]time.Time
}

func (e slowEngine) Lowered() (list []decide.Standing) {
	for queue, at := range e.restoredAt {
		if time.Now().Before(at) {
			list = append(list, decide.Standing{Out: decide.Out{Target: decide.Target{Queue: queue}}})
		}
	}
	return list
}

func TestAwaitRestored_EndsOnlyAtAStandstill(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m, after := NewMember(newHost(t)), time.Now().Add
		m.host.Engine = slowEngine{restoredAt: map[string]time.Time{"A": after(7 * time.Second), "B": after(14 * time.Second), "C": after(time.Minute)}}
		if left := m.awaitRestored(t.Context(), []string{"A", "B", "C"}, func() {}); fmt.Sprint(left) != "[C]" {
			t.Errorf("still lowered: %v, want C", left)
		}
	})
}
