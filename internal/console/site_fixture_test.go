package console

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/peers/estate"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/sample"
)

// mockMember answers as the daemon of another member. It is an http.RoundTripper, so it needs no network.
type mockMember struct {
	status    apitype.Status
	instances []apitype.GuardedInstance
	queues    []apitype.GuardedInstance
	external  string
	senders   apitype.Senders
	lowered   []apitype.LoweredItem
	symptoms  *apitype.Symptoms // nil makes the request fail, as for a list that is too long
	hangs     bool
	refuses   bool
	requests  atomic.Int32
}

func (m *mockMember) RoundTrip(r *http.Request) (*http.Response, error) {
	m.requests.Add(1)
	w := httptest.NewRecorder()
	var answer any
	switch path := r.URL.Path; {
	case m.hangs:
		<-r.Context().Done()
		return nil, r.Context().Err()
	case m.refuses:
		return nil, fmt.Errorf("connection refused")
	case path == "/api/v1/status":
		status := m.status
		status.Protocol = cmp.Or(status.Protocol, apitype.CurrentProtocol)
		answer = status
	case path == "/api/v1/lowered":
		answer = apitype.Lowered{Lowered: append([]apitype.LoweredItem{}, m.lowered...)}
	case path == apitype.InstancesPath:
		answer = apitype.Instances{Instances: append([]apitype.GuardedInstance{}, m.instances...), Queues: m.queues, Senders: m.senders, ExternalURL: m.external}
	case path == apitype.SymptomsPath && m.symptoms != nil:
		answer = m.symptoms
	default:
		w.WriteHeader(http.StatusNotFound)
	}
	err := json.NewEncoder(w).Encode(answer)
	return w.Result(), err
}

// memberOf returns a mock that answers as a fake daemon does.
func memberOf(w *fakeDaemon) *mockMember {
	snap := &snapshot{Judgement: triage.Judge(&w.facts, nil)}
	own := snap.ownMember()
	return &mockMember{
		status: apitype.Status{QMgr: own.QMgr, Ready: true, Attention: own.Attention, Drained: own.Drained}, instances: own.Instances, queues: own.Queues,
		symptoms: &apitype.Symptoms{Symptoms: own.Symptoms, Timeline: w.Timeline()}, senders: snap.senders(),
	}
}

// repository returns the daemon of FR1, a member without queues, in a site with the given members.
func repository(t testing.TB, members ...*mockMember) *fakeDaemon {
	t.Helper()
	w := newFakeDaemon(t, "version: 3\ndefaults: {sample: 5m, for: 1 sample}\nsituations: []")
	w.facts.QMgr, w.facts.HasPeers = "FR1", true
	w.join(members...)
	return w
}

func (w *fakeDaemon) join(members ...*mockMember) {
	for _, m := range members {
		endpoint := estate.Endpoint{URL: "https://" + strings.ToLower(m.status.QMgr) + ".example.com:9420", HTTP: &http.Client{Transport: m}}
		w.members = append(w.members, estate.Member{QMgr: m.status.QMgr, Endpoints: []estate.Endpoint{endpoint}})
	}
}

// shop returns the daemon of a member whose queues ORDERS, PAY and STOCK are served and protected. others have
// instances too. keys is YAML to append to the rule of PAY.
func shop(t testing.TB, qmgr, keys string, others ...string) *fakeDaemon {
	t.Helper()
	w := newFakeDaemon(t, `version: 3
situations:
  - availability: {queue: ORDERS, by: priority, max_wait: 30s, redistribute: true}
  - availability: {queue: PAY, by: priority, max_wait: 1m`+keys+`}
  - availability: {queue: STOCK, by: priority, max_wait: 5m, redistribute: true}
`)
	w.facts.QMgr = qmgr
	for i, name := range []string{"ORDERS", "PAY", "STOCK"} {
		w.queue(name, func(a *sample.Attributes) { a.CURDEPTH, a.CLWLPRTY, a.CLWLUSEQ = 3*i, 5, "ANY" }, others...)
		row := &w.facts.Sample.Rows[i]
		row.Instances[0].QMgr = qmgr
		for k := range row.Instances {
			row.Instances[k].ClwlPrty = 5
			if k > 0 {
				row.Instances[k].Peer = sample.PeerReport{Known: true, ServiceReport: sample.ServiceReport{Service: sample.ServiceServed}}
			}
		}
		w.facts.Protection = append(w.facts.Protection, apitype.Protection{Queue: name, State: "protected"})
	}
	w.judge()
	for i := range w.facts.Runner.Items {
		it := &w.facts.Runner.Items[i]
		it.Verdict, it.Phase, it.Wait = formula.False, situations.Inactive, time.Duration(i)*time.Second
		it.Service.State = sample.StateKeepsUp
	}
	return w
}

// loseReader makes PAY unserved and lowered, with messages of which the oldest has the given age.
func (w *fakeDaemon) loseReader(depth int, wait time.Duration) *fakeDaemon {
	row, it := &w.facts.Sample.Rows[1], &w.facts.Runner.Items[1]
	env, _ := triage.EnvOf(row)
	env.IPPROCS, env.CURDEPTH, env.CLWLPRTY, env.MSGAGE = 0, depth, 0, int(wait.Seconds())
	row.Env, row.Instances[0].ClwlPrty = env, 0
	it.Verdict, it.Phase, it.Opened, it.Wait = formula.True, situations.Open, w.facts.At.Add(-3*time.Minute), wait
	it.Values, it.Reason, it.Service.State = map[string]any{"IPPROCS": 0}, "no application has the queue open for input", sample.StateUnserved
	target := decide.Target{QMgr: w.facts.QMgr, Queue: "PAY"}
	w.facts.Lowered = []decide.Standing{{Claimed: true, Out: decide.Out{Target: target, Attr: "CLWLPRTY", Before: "5", After: "0", Action: "priority 0", At: it.Opened}}}
	return w
}

// stalledGateway answers as a gateway on whose transmission queue messages of ORDERS are late.
func stalledGateway() *mockMember {
	const problem = "337 messages for ORDERS wait for the channel C1.QM3 to QM3, which is STOPPED."
	attention := &apitype.Attention{NeedYou: 1, Problems: []apitype.Concern{{QMgr: "GW1", Code: catalog.LateOnTheWay, Problem: problem + " Start it."}}}
	return &mockMember{status: apitype.Status{QMgr: "GW1", Ready: true, Attention: attention, StalledChannels: []apitype.StalledChannel{{
		Channel: "C1.QM3", State: "STOPPED", Member: "QM3", Level: apitype.StallLate,
		Queues:  []apitype.WaitingQueue{{Queue: "ORDERS", Messages: 337, WaitS: 170, MaxWaitS: 30, Late: true}},
		Problem: problem, Helps: "Unless it was stopped on purpose: START CHANNEL(C1.QM3).",
	}}}}
}

// pageCase is a console in a known state, with texts that a page must and must not show.
type pageCase struct {
	name       string
	daemon     *fakeDaemon
	class      string // of the headline, or of a queue's summary
	has, lacks []string
	// table has texts of the tab Queues.
	table []string
	// button is the first button of a queue's page, for an operator.
	button string
}

const experiment = "Stop a reader"

// siteCases returns a member without queues in several sites.
func siteCases(t testing.TB) []pageCase {
	t.Helper()
	const moves = ", redistribute: true"
	well := func(qmgr string, others ...string) *mockMember { return memberOf(shop(t, qmgr, moves, others...)) }
	silent, drained, bound := well("QM3"), well("QM4", "QM2", "QM3"), shop(t, "QM3", moves, "QM2")
	silent.refuses = true
	old := well("QM3", "QM2")
	old.status.Protocol = 5
	drained.status.Drained = &apitype.Drained{By: "bruno", Since: time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)}
	bound.facts.Protection[2] = apitype.Protection{Queue: "STOCK", State: "unprotected", Gaps: []apitype.Gap{
		{Reason: "defbind", Level: "missing", Text: "DEFBIND(OPEN) binds messages to one instance, so none is moved", Fix: "use DEFBIND(NOTFIXED)"},
	}}
	alone := shop(t, "QM2", moves, "QM3")
	alone.facts.Protection[1] = apitype.Protection{Queue: "PAY", State: "unprotected", Gaps: []apitype.Gap{
		{Reason: "none_served", Level: "missing", Text: "the instance on QM3 is not served", Fix: "start a reader there"},
	}}
	alone.facts.Protection[2] = apitype.Protection{Queue: "STOCK", State: "partly", Gaps: []apitype.Gap{{Level: "limit", Text: "nonpersistent messages do not move"}}}
	return []pageCase{
		{name: "healthy", daemon: repository(t, well("QM2", "QM3"), well("QM3", "QM2")), class: "good",
			has:   []string{"Nothing needs you", "3 queues protected", "3 ok 3 protected", "PAY 3 ok 3 ok", experiment},
			table: []string{"PAY C1 ok 6 1s 2 protected QM2 ok 3 QM3 ok 3"}},
		{name: "handled", daemon: repository(t, well("QM2", "QM3", "QM4"), memberOf(shop(t, "QM3", moves, "QM2", "QM4").loseReader(0, 0)), well("QM4", "QM2", "QM3")), class: "handled",
			has:   []string{"No reader for PAY on QM3", "New messages go to QM2 and QM4.", "1 warning 2 ok", "PAY 3 ok 0 no reader, lowered 3 ok"},
			lacks: []string{experiment}, table: []string{"QM3 no reader, lowered 0"}},
		{name: "handled-of-two", daemon: repository(t, memberOf(alone), memberOf(shop(t, "QM3", moves, "QM2").loseReader(0, 0))), class: "handled",
			has:   []string{"1 incident is handled", "No reader for PAY on QM3", "the only instance left", "nonpersistent messages do not move"},
			lacks: []string{experiment, "start a reader there", "is unprotected"}, table: []string{"PAY C1 warning 3 1s on QM2 max_wait 1m 1 unprotected (no spare reader)", "STOCK C1 ok 12 2s 2 partly"}},
		{name: "late", daemon: repository(t, well("QM2", "QM3"), memberOf(shop(t, "QM3", "", "QM2").loseReader(337, 170*time.Second))), class: "open",
			has:   []string{"1 incident needs you", "Messages are late", "PAY late, oldest 2m50s on QM3 3 ok 337 late", incident.ReaderNone.Step("QM3"), "Console of QM3"},
			table: []string{"PAY C1 critical 340 2m50s on QM3 max_wait 1m 1 protected QM3 late, no reader, lowered 337"},
			lacks: []string{experiment}},
		{name: "silent", daemon: repository(t, well("QM2", "QM3", "QM4"), silent, drained), class: "open",
			has:   []string{"No answer from situationd on QM3", "– silent", "connection refused", "QM4: drained by bruno"},
			table: []string{"QM3 silent –", "1s?", "ORDERS C1 unknown 0? – 2? unknown (no answer)", "No answer from QM3 ."}, lacks: []string{experiment}},
		{name: "too-old", daemon: repository(t, well("QM2", "QM3"), old), class: "open",
			has: []string{"No answer from situationd on QM3", "older than 0.10.0", "upgrade that daemon"}, lacks: []string{experiment}},
		{name: "stalled", daemon: repository(t, well("QM2", "QM3"), well("QM3", "QM2"), stalledGateway()), class: "open",
			has:   []string{"Messages for QM3 wait on GW1", "ORDERS late, oldest 2m50s on GW1, for C1.QM3", "START CHANNEL", "Console of GW1"},
			table: []string{"ORDERS C1 critical 0 2m50s on GW1, for C1.QM3 max_wait 30s 2 protected"}, lacks: []string{experiment}},
		{name: "unprotected", daemon: repository(t, well("QM2", "QM3"), memberOf(bound)), class: "warn",
			has:   []string{"STOCK is unprotected", "DEFBIND(OPEN)", "use DEFBIND(NOTFIXED)", "STOCK unprotected"},
			table: []string{"unprotected on QM3: DEFBIND(OPEN)", "What helps: use DEFBIND(NOTFIXED)"}, lacks: []string{experiment}},
	}
}

// queueCases returns the daemon of QM2 with the queue PAY in several states.
func queueCases(t testing.TB) []pageCase {
	t.Helper()
	const moves = ", redistribute: true"
	held := shop(t, "QM2", moves, "QM3").loseReader(40, 20*time.Second)
	held.facts.Holds = []decide.PersonHold{{Queue: "PAY", By: "bruno", Reason: "reader update"}}
	uneven := shop(t, "QM2", moves, "QM3")
	uneven.facts.Runner.Items[1].Service.UnevenSince = uneven.facts.At.Add(-2 * time.Minute)
	observed := shop(t, "QM2", moves+", observe: true", "QM3").loseReader(0, 0)
	observed.facts.Lowered = nil
	observing := shop(t, "QM2", moves+", observe: true", "QM3")
	observing.facts.Protection[1] = apitype.Protection{Queue: "PAY", State: "off", Gaps: []apitype.Gap{{Reason: "observe", Level: "off"}}}
	beside := shop(t, "QM2", moves, "QM3")
	beside.join(memberOf(shop(t, "QM3", "", "QM2").loseReader(337, 170*time.Second)))
	return []pageCase{
		{name: "normal", daemon: shop(t, "QM2", ", redistribute: {early: true, backed_out: once}", "QM3"), class: "good", button: "Explain routing",
			has: []string{"The queue is protected. Status ok", "its messages move at once (key early)", "backed out moves once, after 30s"}, lacks: []string{"What helps"}},
		{name: "handled", daemon: shop(t, "QM2", moves, "QM3").loseReader(0, 0), class: "handled", button: "Show the readers",
			has: []string{"The instance on QM2 has no reader; situationd has lowered the instance. Status warning", "Problem No application", "What situationd did situationd has set CLWLPRTY(0)", "What helps " + incident.ReaderNone.Step("QM2")}},
		{name: "late", daemon: shop(t, "QM2", "", "QM3").loseReader(337, 170*time.Second), class: "open", button: "Move messages…",
			has: []string{"Messages are late on QM2. Status critical", "no rule moves them"}},
		{name: "held", daemon: held, class: "open", button: "Release the hold…", has: []string{"has put PAY on hold"}},
		{name: "uneven", daemon: uneven, class: "open", button: "Show the readers", has: []string{"keeps a backlog.", "keep max_wait below"}},
		{name: "observed", daemon: observed, class: "normal", button: "Show the readers", has: []string{"has no reader; its rule only observes.", "Only observes. It changes nothing."}},
		{name: "observing", daemon: observing, class: "normal", button: "Explain routing", has: []string{"The queue is only observed.", "unprotected (only observed)"}},
		{name: "elsewhere", daemon: beside, class: "open", button: "Open the console of QM3", has: []string{"Messages are late on QM3. Status critical Messages 340", "What helps " + incident.ReaderNone.Step("QM3")}},
	}
}
