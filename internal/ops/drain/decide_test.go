package drain

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/backend/routing"
	"github.com/situationd/situationd/internal/backend/xmitq"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/situations/sample"
)

var start = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

// scene is QM2, suspended for a minute. QM3 serves its protected queue PAY, QM4 sends, and QM1 is the full repository.
type scene struct {
	Facts
	request apitype.DrainRequest
}

func newScene() *scene {
	served := sample.PeerReport{Known: true, ServiceReport: sample.ServiceReport{State: sample.StateKeepsUp}}
	s := &scene{Facts: Facts{
		QMgr: "QM2", At: start.Add(time.Minute), SuspendedAt: start, Drain: &actions.Drain{Since: start}, Clusters: []string{"C1"},
		Queues: []Queue{{IsProtected: true, IsRead: true, Successors: []string{"QM3"}, Row: sample.Row{
			Queue: "PAY", Clusters: []string{"C1"}, Env: sample.Attributes{IPPROCS: 1}, InstancesKnown: true,
			Instances: []sample.Instance{{QMgr: "QM2", Local: true}, {QMgr: "QM3", Put: true, Readers: 1, ReadersKnown: true, Peer: served}},
		}}},
	}}
	for _, name := range []string{"QM1", "QM2", "QM3", "QM4"} {
		s.Members = append(s.Members, Member{QMgr: name, Cluster: "C1", IsRepository: name == "QM1", Channel: "TO." + name, State: "INACTIVE"})
		if name != "QM2" {
			s.Peers = append(s.Peers, Peer{QMgr: name, View: apitype.PeerDrainView{Successors: map[string][]string{"PAY": {"QM3"}}}})
		}
	}
	return s
}

func (s *scene) pay() *Queue { return &s.Queues[0] }

func (s *scene) readerOfQM3Left() { s.pay().Instances[1].Peer.State = sample.StateUnserved }

func (s *scene) silence(qmgr, why string) { *s.peer(qmgr) = Peer{QMgr: qmgr, Unchecked: why} }

func (s *scene) cutOffQM4(state string) {
	s.peer("QM4").View = apitype.PeerDrainView{
		Successors: map[string][]string{"PAY": {}}, Down: []apitype.PeerChannel{{QMgr: "QM3", Channel: "TO.QM3", State: state}},
	}
}

func (s *scene) addUnservedBackup() {
	unserved := sample.PeerReport{Known: true, ServiceReport: sample.ServiceReport{State: sample.StateUnserved}}
	s.pay().Instances = append(s.pay().Instances, sample.Instance{QMgr: "QM1", Put: true, ReadersKnown: true, Peer: unserved})
	s.peer("QM4").View.Successors["PAY"] = []string{"QM1", "QM3"}
}

// shareInC2 shares the first instances of PAY in a second cluster too.
func (s *scene) shareInC2(instances int) {
	q := s.pay()
	q.Instances[0].Cluster, q.Instances[1].Cluster = "C1", "C1"
	for _, in := range q.Instances[:instances] {
		in.Cluster = "C2"
		q.Instances = append(q.Instances, in)
	}
}

// addReply adds a queue that is not protected and has no other instance.
func (s *scene) addReply(readers, depth int) *Queue {
	row := sample.Row{Queue: "REPLY.1", Clusters: []string{"C1"}, InstancesKnown: true, Env: sample.Attributes{IPPROCS: readers, CURDEPTH: depth}}
	s.Queues = append(s.Queues, Queue{Row: row, IsRead: readers > 0})
	return &s.Queues[1]
}

// transmit leaves one message on the transmission queue. Without a backlog it is the cluster's own.
func (s *scene) addUnclustered(readers, depth int) {
	s.Unclustered = append(s.Unclustered, sample.Row{Queue: "INVOICES", Env: sample.Attributes{IPPROCS: readers, CURDEPTH: depth}})
}

func (s *scene) transmit(backlogs ...xmitq.Backlog) *xmitq.Queue {
	s.Transmission.Queues = []xmitq.Queue{{Name: "XMITQ", Depth: 1, Backlogs: backlogs}}
	return &s.Transmission.Queues[0]
}

// summary lists the verdict and the findings by their codes.
func summary(state *apitype.DrainState) string {
	var words []string
	if state.Safe {
		words = append(words, "safe")
	}
	add := func(list string, notes []apitype.DrainNote) {
		for _, n := range notes {
			word := list + ":" + string(n.Code)
			if n.Passing {
				word += "~"
			}
			words = append(words, word)
		}
	}
	add("risk", state.Risks)
	add("wait", state.Waiting)
	add("overridden", state.Overridden)
	add("note", state.Notes)
	for _, q := range state.Remaining {
		words = append(words, "remains:"+q.Queue)
	}
	for _, u := range state.Unchecked {
		words = append(words, "unchecked:"+u.QMgr)
	}
	return strings.Join(words, " ")
}

func TestDecide(t *testing.T) {
	t.Parallel()
	retired := xmitq.Sender{Channel: "TO.QM9", Member: "QM9", State: "RETRYING"}
	replies := xmitq.Backlog{Sender: retired, Waiting: []xmitq.Waiting{{Queue: "REPLY.9"}}}
	justNow := Arrival{At: start.Add(55 * time.Second), Members: []string{"QM4"}, Applications: []string{"batch"}}
	for _, c := range []struct {
		name       string
		change     func(*scene)
		want, text string // ~ marks a passing risk; text is a part of a finding
	}{
		{"healthy", func(*scene) {}, "safe", ""},
		{"a closed way", func(s *scene) {
			rows := []map[string]string{{"CLUSQMGR": "QM3", "CLUSTER": "C1", "CHANNEL": "TO.QM3", "STATUS": "INACTIVE"}}
			markClosed(rows, map[string]string{"TO.QM3": "AMQ9558E"})
			s.Members[2] = toMembers(rows)[0]
			s.pay().Successors = routing.Successors([]api.Instance{{QMgr: "QM3", Cluster: "C1", Put: true}}, rows, "QM2", false)
		}, "risk:" + string(apitype.DrainNoChannel), "failed its last ping (AMQ9558E); once that is repaired, run START CHANNEL('TO.QM3') on QM2"},
		{"messages outside the clusters", func(s *scene) { s.addUnclustered(0, 200) }, "safe note:stays", "200 messages stay here"},
		{"a reader there", func(s *scene) { s.addUnclustered(1, 0) }, "safe note:only_reader", "takes over from its reader"},
		{"--empty", func(s *scene) { s.addUnclustered(0, 200); s.request.Empty, s.request.Force = true, true }, "remains:INVOICES", ""},
		{"--empty beside a reader", func(s *scene) { s.addUnclustered(1, 0); s.request.Empty = true }, "safe note:only_reader", ""},
		{"--empty with --except", func(s *scene) {
			s.addUnclustered(0, 200)
			s.request.Empty, s.request.Except = true, []string{"INV*"}
		}, "safe", ""},
		{"not begun", func(s *scene) { s.Drain, s.Active = nil, s.Clusters }, "", ""},
		{"resumed by hand", func(s *scene) { s.Active = s.Clusters }, "", ""},
		{"suspended by hand, without a drain", func(s *scene) { s.Drain = nil }, "", ""},
		{"just suspended", func(s *scene) { s.At = start.Add(9 * time.Second) }, "wait:watching", "10s without"},
		{"a short timeout", func(s *scene) { s.At, s.request.TimeoutS = start.Add(3*time.Second), 6 }, "safe", ""},

		{"the other reader has left", (*scene).readerOfQM3Left, "risk:unserved", "QM3 is not served"},
		{"the other reader fails", func(s *scene) { s.pay().Instances[1].Peer.Fails = true }, "risk:unserved", "rejects"},
		{"the other reader is behind", func(s *scene) { s.pay().Instances[1].Peer.State = sample.StateBehind }, "risk:unserved", "is behind"},
		{"the other instance is put-disabled", func(s *scene) { s.pay().Instances[1].Put = false }, "risk:unserved", "put-disabled"},
		{"the other instance is a broken alias", func(s *scene) { s.pay().Instances[1].Peer.Fault = sample.FaultBaseDisabled }, "risk:unserved", "alias whose queue"},
		{"a second cluster has no other instance", func(s *scene) { s.shareInC2(1) }, "risk:unserved", "no other instance in the cluster C2"},
		{"an equal overlap", func(s *scene) { s.shareInC2(2) }, "safe", ""},
		{"the other member is drained too", func(s *scene) { s.peer("QM3").IsDraining = true }, "risk:unserved", "suspended or drained"},
		{"the other member is just back", func(s *scene) { s.readerOfQM3Left(); s.peer("QM3").View.Returning = true }, "risk:unserved~", ""},
		{"a sender's daemon is silent", func(s *scene) { s.silence("QM4", silentDaemon) }, "safe unchecked:QM4", ""},
		{"a sender has no daemon", func(s *scene) { s.Peers = s.Peers[:2] }, "safe unchecked:QM4", ""},
		{"a sender's channel is stopped", func(s *scene) { s.cutOffQM4("STOPPED") }, "risk:no_channel", "START CHANNEL('TO.QM3') on QM4"},
		{"a sender's channel retries", func(s *scene) { s.cutOffQM4("RETRYING") }, "risk:no_channel~", ""},
		{"a member that does not know the queue is cut off", func(s *scene) { s.cutOffQM4("STOPPED"); s.peer("QM4").View.Successors = nil }, "safe", ""},
		{"a sender prefers an unserved instance", func(s *scene) { s.peer("QM4").View.Successors["PAY"] = []string{"QM5"} }, "risk:no_route", "it would choose the one on QM5"},
		{"a sender also chooses an unserved instance", (*scene).addUnservedBackup, "risk:no_route~", "also choose the instance on QM1"},
		{"the own channel retries", func(s *scene) { s.pay().Successors, s.Members[2].State = nil, "RETRYING" }, "risk:no_channel~", "from QM2 to QM3"},
		{"a sole gateway", func(s *scene) { s.SoleGateways = []string{"OUT"} }, "risk:unserved", "gateway"},
		{"queues cannot be read", func(s *scene) { s.Gaps = []string{"no authority"} }, "risk:unreadable", ""},

		{"an idle queue", func(s *scene) { s.addReply(0, 0) }, "safe note:idle", ""},
		{"a queue that is read only here", func(s *scene) { s.addReply(1, 0) }, "risk:unserved", "no other instance"},
		{"a queue with old messages", func(s *scene) { s.addReply(0, 3) }, "risk:unserved remains:REPLY.1", ""},
		{"excepted", func(s *scene) { s.addReply(1, 3); s.request.Except = []string{"REPLY.*"} }, "safe note:excepted", "REPLY.1"},
		{"another queue is excepted", func(s *scene) { s.readerOfQM3Left(); s.request.Except = []string{"REPLY.*"} }, "risk:unserved", ""},

		{"the only full repository", func(s *scene) { s.Members[0].IsRepository, s.Members[1].IsRepository = false, true }, "safe note:repository", "only"},
		{"one of two", func(s *scene) { s.Members[1].IsRepository = true }, "safe", ""},
		{"the other is drained", func(s *scene) { s.Members[1].IsRepository, s.peer("QM1").IsDraining = true, true }, "risk:repository", "QM1 is drained"},
		{"the other is down", func(s *scene) { s.Members[1].IsRepository = true; s.silence("QM1", blindDaemon) }, "risk:repository unchecked:QM1", ""},
		{"the other cannot be reached", func(s *scene) { s.Members[1].IsRepository, s.Members[0].State = true, "RETRYING" }, "risk:repository~", ""},

		{"messages wait", func(s *scene) { s.pay().Env = sample.Attributes{CURDEPTH: 2} }, "remains:PAY", ""},
		{"a unit of work is open", func(s *scene) { s.pay().Env = sample.Attributes{UNCOM: 1} }, "remains:PAY", ""},
		{"the cluster's own messages", func(s *scene) { s.transmit() }, "safe", ""},
		{"no full repository has them", func(s *scene) { s.transmit(); s.silence("QM1", silentDaemon); s.Members[0].State = "RETRYING" }, "wait:repository unchecked:QM1", ""},
		{"replies for an absent member", func(s *scene) { s.transmit(replies) }, "remains:XMITQ", "REPLY.9 wait for the channel TO.QM9, which is RETRYING"},
		{"excepted replies", func(s *scene) { s.transmit(replies); s.request.Except = []string{"REPLY.*"} }, "safe", ""},
		{"unknown messages", func(s *scene) { s.transmit(xmitq.Backlog{Gap: xmitq.CannotBrowse}) }, "remains:XMITQ", "cannot tell"},
		{"a batch in doubt", func(s *scene) { s.transmit().Batches = []xmitq.Batch{{Sender: retired}} }, "safe note:in_doubt", ""},
		{"in doubt with a member that runs", func(s *scene) {
			s.transmit().Batches = []xmitq.Batch{{Sender: xmitq.Sender{Member: "QM3", State: "STOPPED"}}}
		}, "remains:XMITQ", "in doubt"},
		{"a batch under way", func(s *scene) { s.transmit().Batches = []xmitq.Batch{{Sender: xmitq.Sender{State: "RUNNING"}}} }, "remains:XMITQ", ""},

		{"messages arrive", func(s *scene) { s.pay().Arrival = justNow }, "wait:arriving", "on QM4, which may be bound to this instance, or from the local application batch"},
		{"the last came ten seconds ago", func(s *scene) { s.pay().Arrival.At = start.Add(50 * time.Second) }, "safe", ""},
		{"they arrive on another queue", func(s *scene) { s.addReply(0, 0).Arrival = justNow }, "safe note:idle note:arriving", ""},
		{"messages wait at a sender", func(s *scene) { s.peer("QM4").View.Waiting = []string{"PAY"} }, "wait:at_sender", "on QM4"},
		{"they may wait there", func(s *scene) { s.peer("QM4").View.Unreadable = []string{"XMITQ"} }, "wait:at_sender", "may wait on XMITQ of QM4"},
		{"that queue is excepted", func(s *scene) { s.peer("QM4").View.Unreadable, s.request.Except = []string{"XMITQ"}, []string{"XMITQ"} }, "safe", ""},
		{"a queue is on hold", func(s *scene) { s.Unlowered = map[string]string{"PAY": "on hold by anna"} }, "safe note:lowering", "on hold by anna"},
		{"a lowering is under way", func(s *scene) { s.Lowering = []string{"PAY"} }, "wait:lowering", ""},

		{"a peer does not know", func(s *scene) { s.peer("QM3").View.AwaitsDrain = true }, "wait:uninformed", "QM3"},
		{"a sender does not know", func(s *scene) { s.peer("QM4").View.SeesActive = s.Clusters }, "wait:uninformed", "QM4"},
		{"the own sample is old", func(s *scene) { s.IsSampleOld = true }, "wait:uninformed", "sample"},
		{"Prometheus does not know", func(s *scene) { s.Scrapers = []string{"10.0.0.1"} }, "wait:uninformed", "10.0.0.1"},
		{"it has had its time", func(s *scene) { s.Scrapers, s.ClearSince = []string{"10.0.0.1"}, s.At.Add(-noticeTime) }, "safe note:uninformed", ""},
		{"the backlog has taken that time", func(s *scene) { s.Scrapers, s.At = []string{"10.0.0.1"}, start.Add(time.Hour) }, "wait:uninformed", ""},

		{"force", func(s *scene) { s.readerOfQM3Left(); s.pay().Arrival, s.request.Force = justNow, true }, "safe risk:unserved overridden:unserved overridden:arriving", ""},
		{"force waits for the senders to learn", func(s *scene) { s.At, s.request.Force = start.Add(time.Second), true }, "wait:watching", ""},
		{"force waits for empty queues", func(s *scene) { s.pay().Env, s.request.Force = sample.Attributes{CURDEPTH: 2}, true }, "remains:PAY", ""},
	} {
		s := newScene()
		c.change(s)
		state, _ := Decide(&s.Facts, &s.request)
		if got := summary(&state); got != c.want || !strings.Contains(fmt.Sprint(state), c.text) {
			t.Errorf("%s: %q, want %q and the text %q in %+v", c.name, got, c.want, c.text, state)
		}
	}
}

func TestHistory_NoticesArrivals(t *testing.T) {
	t.Parallel()
	var h history
	connected := start
	for n, step := range []struct {
		put      string // "" for a queue without MONQ
		received int
		change   func(*scene)
		want     string // the seconds of the suspension and of the last arrival
	}{
		{"a", 5, nil, "0 none"},
		{"a", 9, nil, "0 none"}, // for another queue
		{"b", 10, nil, "0 2 [QM4]"},
		{"b", 10, nil, "0 2 [QM4]"},
		{"c", 10, nil, "0 4 []"},
		{"", 11, nil, "0 5 [QM4] guessed"},
		{"d", 11, func(*scene) { connected = start.Add(time.Second) }, "6 none"},
		{"d", 11, func(s *scene) { s.Active = s.Clusters }, "none none"},
		{"e", 12, nil, "8 none"},
	} {
		s := newScene()
		s.SuspendedAt = time.Time{}
		if step.change != nil {
			step.change(s)
		}
		now := counters{puts: map[string]string{}, received: map[string]int{"QM4": step.received}}
		if step.put != "" {
			now.puts["PAY"] = step.put
		}
		h.follow(&s.Facts, connected)
		h.add(&s.Facts, now, start.Add(time.Duration(n)*time.Second))
		second := func(at time.Time) string {
			if at.IsZero() {
				return "none"
			}
			return fmt.Sprint(at.Sub(start).Seconds())
		}
		a := s.pay().Arrival
		got := second(s.SuspendedAt) + " " + second(a.At)
		if !a.At.IsZero() {
			got += fmt.Sprint(" ", a.Members)
		}
		if a.IsGuess {
			got += " guessed"
		}
		if got != step.want {
			t.Errorf("look %d: %s, want %s", n, got, step.want)
		}
	}
}

func TestScrapers_AreAwaitedWhileRecent(t *testing.T) {
	t.Parallel()
	var s Scrapers
	at := func(second int) time.Time { return start.Add(time.Duration(second) * time.Second) }
	want := func(second int, hosts string) {
		t.Helper()
		if got := strings.Join(s.uninformed(at(second)), " "); got != hosts {
			t.Errorf("after %d s: %q, want %q", second, got, hosts)
		}
	}
	want(0, "")
	s.add("a", at(0), false)
	s.add("b", at(0), false)
	want(60, "a b")
	s.add("a", at(60), true)
	want(61, "b")
	want(70, "") // b has missed its scrape
	s.add("a", at(120), false)
	want(121, "a")
	for i := range 2 * maxScrapers {
		s.add(fmt.Sprint(i), at(121), false)
	}
	if len(s.byHost) > maxScrapers {
		t.Errorf("%d scrapers are stored", len(s.byHost))
	}
}

func TestUnclusteredQueues_AreThoseOfApplications(t *testing.T) {
	t.Parallel()
	full, read := sample.Attributes{CURDEPTH: 3}, sample.Attributes{IPPROCS: 1}
	var got []string
	for _, row := range unclusteredQueues([]sample.Row{
		{Queue: "ALIAS", Base: "BELOW", Clusters: []string{"C1"}, Env: full}, {Queue: "BELOW", Env: full},
		{Queue: "BACKOUT", Env: full}, {Queue: "EMPTY", Env: sample.Attributes{}}, {Queue: "READ", Env: read},
		{Queue: "GOT", Env: sample.Attributes{UNCOM: 1}},
		{Queue: "AMQ.1", Dynamic: true, Env: read}, {Queue: "AMQ.2", Dynamic: true, Env: full}, {Queue: "SITD.DAEMON", Env: read},
		{Queue: "SYSTEM.AUTH.DATA.QUEUE", System: true, Env: full}, {Queue: "SYSTEM.DEAD.LETTER.QUEUE", System: true, Env: full},
		{Queue: "TO.QM9", Transmission: true, Env: full}, {Queue: "SYSTEM.DLQ", System: true, Env: full}, {Queue: "SITD.APP", Env: full},
	}, "SYSTEM.DLQ") {
		got = append(got, row.Queue)
	}
	if want := "BACKOUT READ GOT AMQ.2 SYSTEM.DEAD.LETTER.QUEUE SYSTEM.DLQ SITD.APP"; strings.Join(got, " ") != want {
		t.Errorf("got %q, want %s", got, want)
	}
}
