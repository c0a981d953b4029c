package daemon

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/peers"
	"github.com/situationd/situationd/situations/sample"
)

// memberWith returns a fixture whose members file lists a fake daemon for QM1. The function argument returns
// the queues that the fake reports. For nil, the fake responds with 503.
func memberWith(t *testing.T, rules string, has func() []string) *fixture {
	t.Helper()
	member := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		asked, queues := r.URL.Query()["queue"], has()
		if queues == nil {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
		status := apitype.PeerStatus{Protocol: apitype.CurrentProtocol, QMgr: "QM1", QMID: "1", Role: apitype.PeerActs}
		for _, name := range queues {
			if slices.Contains(asked, name) || slices.Contains(asked, apitype.AllQueues) {
				status.Queues = append(status.Queues, apitype.PeerQueue{Queue: name, Cluster: "C1"})
			}
		}
		_ = json.NewEncoder(w).Encode(status) // the daemon may have ended
	}))
	t.Cleanup(member.Close)
	w := newFixture(t, hostedFile+"peers: [{file: members.yaml}]\n", "version: 3\nsituations:\n"+rules)
	w.write("members.yaml", "- {targets: ['"+member.Listener.Addr().String()+"'], labels: {__qmgr: QM1}}\n")
	return w
}

func TestWarnings_SharedRules_OnlyMistakesCount(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct{ rules, want string }{
		"queues": {`  - availability: {queue: PAY.IN, cluster: C1, by: priority}
  - availability: {name: pattern, queue: "BILL.*", cluster: C1, by: priority}
  - availability: {queue: PAY.INN, cluster: C1, by: priority}
  - availability: {name: wrongPattern, queue: "BIL.*", cluster: C1, by: priority}
  - availability: {name: wrongHost, queue: SHIP, cluster: C1, by: priority, distribution: QM2}
  - availability: {name: notInCluster, queue: Q, cluster: C1, by: priority}
  - availability: {name: patternNotInCluster, queue: "Q*", cluster: C1, by: priority, observe: true}
  - availability: {name: wrongCluster, queue: "PAY.*", cluster: C11, by: rank}
`, "PAY.INN wrongPattern wrongHost notInCluster patternNotInCluster wrongCluster"},
		"distributed to a member": {"  - availability: {queue: PAY.IN, cluster: C1, by: priority, distribution: QM1}\n", ""},
		"distributed to nobody":   {"  - availability: {queue: PAY.IN, cluster: C1, by: priority, distribution: QM11}\n", "runs-nowhere"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := memberWith(t, tt.rules, func() []string { return []string{"BILL.IN", "PAY.IN", "Q", "SHIP"} })
			d := w.start(Options{})
			w.eventually("ready", func() bool { return d.Ready() == nil })
			fresh := newWarnings(d.checks.warnings.warningSources, hclog.NewNullLogger())
			fresh.update(t.Context(), time.Now())
			var got []string
			for _, warning := range fresh.current() {
				switch warning.Code {
				case catalog.WatchesNothing:
					got = append(got, warning.Situation)
				case "runs-nowhere":
					got = append(got, warning.Code)
				}
			}
			if strings.Join(got, " ") != tt.want {
				t.Errorf("warnings about %q, want %q", got, tt.want)
			}
		})
	}
}

func TestAbsentQueues_FollowTheMembers(t *testing.T) {
	t.Parallel()
	var has atomic.Value
	w := memberWith(t, "  - availability: {queue: PAY.IN, cluster: C1, by: priority}\n", func() []string { queues, _ := has.Load().([]string); return queues })
	d := w.start(Options{})
	unfound := d.rules.Load().Unfound(&sample.Observation{QMgr: "QM2", Complete: true})
	absent, now := absentQueues{census: peers.Census{Client: d.peers}}, time.Now()
	for _, step := range []struct {
		what  string
		has   []string
		after time.Duration
		want  int
	}{
		{"the member has no rule for it yet", []string{}, 0, 1},
		{"the member gets the rule", []string{"PAY.IN"}, minCensusPause, 0},
		{"the member is down", nil, maxCensusPause, 0},
		{"the next poll of the members is not due yet", []string{}, time.Minute, 0},
		{"the queue is deleted", []string{}, maxCensusPause, 1},
	} {
		has.Store(step.has)
		now = now.Add(step.after)
		if got := absent.mistakes(t.Context(), unfound, now); len(got) != step.want {
			t.Errorf("%s: %d mistakes, want %d", step.what, len(got), step.want)
		}
	}
}

func TestCensus_IsCompleteOnceEveryMemberHasAnswered(t *testing.T) {
	t.Parallel()
	var has atomic.Value
	w := memberWith(t, "  - availability: {queue: PAY.IN, cluster: C1, by: priority}\n", func() []string { queues, _ := has.Load().([]string); return queues })
	census := peers.Census{Client: w.start(Options{}).peers}
	for _, queues := range [][]string{nil, {}} {
		has.Store(queues)
		census.Take(t.Context(), []string{"PAY.IN"})
		if answers := queues != nil; census.IsComplete() != answers {
			t.Errorf("the member answers: %v, and the census is complete: %v", answers, census.IsComplete())
		}
	}
}
