package triage

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/protection/rating"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/sample"
)

// servedOn returns a member whose instance of PAY is well. others have instances too.
func servedOn(qmgr string, others ...string) SiteMember {
	return SiteMember{QMgr: qmgr, Attention: &apitype.Attention{Good: true}, Instances: []apitype.GuardedInstance{{
		Queue: "PAY", Condition: "normal", Service: "keeps_up", Depth: new(2), WaitS: new(1.0), MaxWaitS: new(60.0), Protection: "protected", Others: others,
	}}}
}

func lateMember(m *SiteMember) {
	in := &m.Instances[0]
	in.Condition, in.Service, in.WaitS, in.Depth = "late", "unserved", new(170.0), new(337)
	m.Attention = &apitype.Attention{NeedYou: 1, Problems: []apitype.Concern{{QMgr: m.QMgr, Item: "PAY", Problem: "Messages are late."}}}
}

func unprotectedMember(m *SiteMember) {
	m.Instances[0].Protection, m.Instances[0].Gap = "unprotected", &apitype.Gap{Text: "DEFBIND(OPEN)"}
}

func stalledMember(level apitype.StallLevel, waitS float64) func(*SiteMember) {
	return func(m *SiteMember) {
		waiting := apitype.WaitingQueue{Queue: "PAY", WaitS: waitS, MaxWaitS: 60, Late: level == apitype.StallLate}
		m.Stalled = []apitype.StalledChannel{{Channel: "TO.QM2", Level: level, Queues: []apitype.WaitingQueue{waiting}}}
	}
}

func describeRow(q *apitype.QueueRecord) string {
	text := strings.Join([]string{q.Queue, string(q.Status), q.ProtectionText(), q.MaxWait(), q.LongestWait()}, " ")
	for _, in := range q.Instances {
		text += "|" + in.QMgr + " " + in.State
	}
	return text
}

// The site has a full repository without queues, and PAY on QM2 and QM3. Each case changes the report of QM3.
func TestJudgeSite(t *testing.T) {
	t.Parallel()
	const well = "PAY ok protected 1m 1s|QM2 ok|QM3 ok"
	drained := &apitype.Drained{}
	for _, c := range []struct {
		name                 string
		change               func(*SiteMember)
		class, headline, row string
		isCalm               bool
	}{
		{"all is well", func(*SiteMember) {}, "good", "Nothing needs you. 3 queue managers, 1 queue protected.", well, true},
		{"late", lateMember, "open", "1 problem needs you. Messages are late for PAY. No working reader for PAY on QM3.", "PAY critical protected 1m 2m50s|QM3 late, stalled|QM2 ok", false},
		{"late, and the member's headline is green", func(m *SiteMember) { m.Instances[0].Condition = "late" },
			"open", "1 problem needs you. Messages are late for PAY. Trouble with PAY on QM3.", "PAY critical protected 1m 1s|QM3 late|QM2 ok", false},
		{"handled", func(m *SiteMember) {
			m.Instances[0].Condition, m.Instances[0].Service, m.Instances[0].Lowered = "handled", "unserved", true
		}, "good", "Nothing needs you. Handled: No working reader for PAY on QM3.", "PAY warning protected 1m 1s|QM3 stalled, lowered|QM2 ok", false},
		{"a reader that keeps up, and fails", func(m *SiteMember) {
			m.Instances[0].Condition, m.Attention = "need-you", &apitype.Attention{NeedYou: 1}
		},
			"open", "1 problem needs you. Trouble with PAY on QM3.", "PAY critical protected 1m 1s|QM3 needs you|QM2 ok", false},
		{"messages wait", func(m *SiteMember) {
			m.Instances[0].Condition, m.Attention = "pending", &apitype.Attention{Headline: "5 messages wait for a reader"}
		}, "warn", "QM3: 5 messages wait for a reader.", "PAY warning protected 1m 1s|QM3 ok|QM2 ok", false},
		{"a rule cannot work", unprotectedMember, "warn", "PAY is unprotected.", "PAY ok unprotected 1m 1s|QM2 ok|QM3 ok", false},
		{"the daemon observes", func(m *SiteMember) { unprotectedMember(m); m.Observes = true },
			"warn", "The daemon of QM3 only observes.", "PAY ok unprotected (only observed) 1m 1s|QM2 ok|QM3 ok", true},
		{"the strictest max_wait", func(m *SiteMember) { m.Instances[0].MaxWaitS = new(12.0) },
			"good", "Nothing needs you. 3 queue managers, 1 queue protected.", "PAY ok protected 12s 1s|QM2 ok|QM3 ok", true},
		{"silent", func(m *SiteMember) { *m = SiteMember{QMgr: "QM3", Silence: "refused"} },
			"warn", "No answer from situationd on QM3.", "PAY unknown unknown (no answer) 1m 1s?|QM3 silent|QM2 ok", false},
		{"old values of a lost queue manager", func(m *SiteMember) { lateMember(m); m.SampleError = "timeout"; m.Silence = "2059" },
			"warn", "Cannot sample queue manager QM3.", "PAY unknown unknown (no answer) 1m 1s?|QM3 silent|QM2 ok", false},
		{"still being asked", func(m *SiteMember) { *m = SiteMember{QMgr: "QM3", Awaited: true} },
			"warn", "QM3 has not answered yet.", "PAY unknown unknown (no answer) 1m 1s?|QM3 no answer yet|QM2 ok", false},
		{"drained", func(m *SiteMember) { m.Drained = drained }, "warn", "QM3 is drained.", well + ", drained", false},
		{"drained and stopped", func(m *SiteMember) { m.Drained, m.Silence = drained, "2059" },
			"warn", "QM3 is drained.", "PAY unknown unknown (no answer) 1m 1s?|QM3 drained|QM2 ok", false},
		{"late on the way", stalledMember(apitype.StallLate, 170),
			"open", "1 problem needs you. Messages are late for PAY. Messages wait on transmission queues of QM3.", "PAY critical protected 1m 2m50s|QM2 ok|QM3 ok", false},
		{"a channel of unknown state", stalledMember(apitype.StallUnknown, 40), "warn", "Messages wait on transmission queues of QM3.", "PAY warning protected 1m 40s|QM2 ok|QM3 ok", false},
		{"a problem that only a peer reports", func(m *SiteMember) {
			m.Attention.Problems = slices.Repeat([]apitype.Concern{{QMgr: "QM9", Item: "PAY"}}, 2)
		}, "open", "1 problem needs you. QM9 reports a problem with PAY.", "PAY critical protected 1m 1s|QM2 ok|QM3 ok", false},
		{"an instance without a rule", func(m *SiteMember) { m.Instances = nil },
			"good", "Nothing needs you. 3 queue managers, 1 queue partly protected (no rule).", "PAY unknown partly (no rule) 1m 1s?|QM3 no rule|QM2 ok", false},
		{"a release without a headline", func(m *SiteMember) { m.Attention = nil }, "warn", "The daemon of QM3 does not report whether all is well.", well, true},
		{"values that no release sends", func(m *SiteMember) {
			m.Instances[0] = apitype.GuardedInstance{Queue: "PAY", Condition: "x", Service: "x", Protection: "x", WaitS: new(-1.0), MaxWaitS: new(-1.0)}
		}, "good", "Nothing needs you. 3 queue managers, 1 queue of unknown protection.", "PAY unknown unknown 1m 1s?|QM3 unknown|QM2 ok", false},
	} {
		members := []SiteMember{servedOn("QM3", "QM2"), servedOn("QM2", "QM3"), {QMgr: "FR1", Attention: &apitype.Attention{Idle: true}}}
		c.change(&members[0])
		s := JudgeSite(members)
		got := []any{s.Headline.Class(), strings.TrimSpace(s.Headline.Text + ". " + s.Headline.More), describeRow(s.Records[0]), s.IsCalm()}
		if diff := cmp.Diff([]any{c.class, c.headline, c.row, c.isCalm}, got); diff != "" {
			t.Errorf("%s: -want +got\n%s", c.name, diff)
		}
	}
}

func TestJudgeSite_PeersRememberADrain(t *testing.T) {
	t.Parallel()
	members := []SiteMember{servedOn("QM2", "QM3"), {QMgr: "QM3", Silence: "refused"}}
	members[0].Attention.DrainedPeers = []string{"QM3", "QM2"}
	if s := JudgeSite(members); s.Headline.Text != "QM3 is drained" || len(s.Silent) > 0 {
		t.Errorf("%+v, silent: %+v", s.Headline, s.Silent)
	}
}

func TestJudgeSite_CountsAProblemOnce(t *testing.T) {
	t.Parallel()
	members := []SiteMember{servedOn("QM2", "QM3"), servedOn("QM3", "QM2")}
	lateMember(&members[1])
	members[0].Attention = &apitype.Attention{Elsewhere: 1, Problems: []apitype.Concern{{QMgr: "QM3", Item: "PAY"}}}
	if s := JudgeSite(members); s.Headline.NeedYou != 1 || len(s.Problems) != 1 || s.Problems[0].Problem != "Messages are late." {
		t.Errorf("%+v: %+v", s.Headline, s.Problems)
	}
}

func TestJudgeSite_SortsWorstFirst(t *testing.T) {
	t.Parallel()
	want := []apitype.GuardedInstance{
		{Condition: "late", Protection: "protected", WaitS: new(50.0), MaxWaitS: new(10.0)},
		{Condition: "late", Protection: "protected", WaitS: new(90.0), MaxWaitS: new(60.0)},
		{Condition: "need-you", Protection: "protected"},
		{Condition: "pending", Protection: "protected"},
		{Condition: "handled", Protection: "protected"},
		{Condition: "unknown", Protection: "protected"},
		{Condition: "normal", Protection: "unprotected"},
		{Condition: "normal", Protection: "off", Gap: &apitype.Gap{Reason: "held"}},
		{Condition: "normal", Protection: "partly"},
		{Condition: "normal", Protection: "protected"},
		{Condition: "normal", Protection: "off", Gap: &apitype.Gap{Reason: "observe"}},
	}
	for i := range want {
		want[i].Queue = fmt.Sprint("Q", 99-i) // the order of the names is the opposite
	}
	for i, q := range JudgeSite([]SiteMember{{QMgr: "QM2", Instances: want}}).Records {
		if q.Queue != want[i].Queue {
			t.Errorf("row %d is %s, want %s", i, describeRow(q), want[i].Queue)
		}
	}
}

// servedFixture makes the instance of a fixture normal and protected.
func servedFixture(s *fixture) {
	*s.item = situations.ItemStatus{Key: s.item.Key, Verdict: formula.False, Service: situations.ServiceStatus{State: sample.StateKeepsUp}}
	s.Sample.Rows[0].Env = sample.Attributes{IPPROCS: 1}
	s.Protection = []apitype.Protection{{Queue: "PAY", State: "protected"}}
}

func boundFixture(s *fixture) {
	s.Protection = []apitype.Protection{{Queue: "PAY", State: "unprotected", Gaps: []apitype.Gap{{Level: "limit", Text: "minor"}, {Level: "missing", Text: "DEFBIND(OPEN)"}}}}
}

// QM2 shows the site, and QM3 is the other member.
func TestSite_HeadlineAndBriefOnAMember(t *testing.T) {
	t.Parallel()
	here := func(*fixture) {}
	there := func(*SiteMember) {}
	idle := func(s *fixture) { s.Runner.Items, s.Protection = nil, nil }
	lost := func(s *fixture) { s.Runner.SampleErr = "2059" }
	lateHere := func(s *fixture) { s.item.Wait = 70 * time.Second }
	for _, c := range []struct {
		name                   string
		here                   func(*fixture)
		there                  func(*SiteMember)
		class, headline, brief string
		step                   StepKind
	}{
		{"both are well", here, there, "good", "Nothing needs you. 2 queue managers", "The queue is protected.", StepNone},
		{"late there", here, lateMember, "open", "1 problem needs you. Messages are late for PAY.", "Messages are late on QM3.", StepElsewhere},
		{"late on the way", here, stalledMember(apitype.StallLate, 170), "open", "1 problem needs you.", "Messages are late on a transmission queue of QM3.", StepElsewhere},
		{"late on both", lateHere, lateMember, "open", "2 problems need you. Messages are late for PAY.", "Messages are late on QM2.", StepReaders},
		{"unprotected there", here, unprotectedMember, "warn", "PAY is unprotected.", "The queue is unprotected.", StepNone},
		{"unprotected here", boundFixture, there, "warn", "PAY is unprotected. The rule of PAY cannot work: DEFBIND(OPEN).", "The queue is unprotected.", StepNone},
		{"a requirement is missing", func(s *fixture) { s.Checks = []apitype.Check{{State: "missing"}} }, there,
			"warn", "situationd is not connected to QM2.", "The queue is protected.", StepNone},
		{"silent there", here, func(m *SiteMember) { m.Silence = "refused" }, "warn", "No answer from situationd on QM3.", "The state on QM3 is unknown.", StepElsewhere},
		{"no queue here", idle, there, "good", "Nothing needs you.", "No rule watches this queue on QM2.", StepNone},
		{"no queue here, late there", idle, lateMember, "open", "1 problem needs you.", "Messages are late on QM3.", StepElsewhere},
		{"no queue anywhere", idle, func(m *SiteMember) { m.Instances, m.Attention = nil, &apitype.Attention{Idle: true} },
			"warn", "Nothing is watched.", "No rule watches this queue on QM2.", StepNone},
		{"no sample here", lost, there, "open", "QM2 does not answer.", "The state on QM2 is unknown.", StepNone},
		{"no sample here, late there", lost, lateMember, "open",
			"QM2 does not answer. Messages are late for PAY. The data below is from the last successful sample. Elsewhere, 1 problem needs you.", "Messages are late on QM3.", StepElsewhere},
	} {
		f, other := newFixture(t, "max_wait: 1m"), servedOn("QM3", "QM2")
		servedFixture(f)
		c.here(f)
		c.there(&other)
		j := Judge(&f.Facts, nil)
		s := JudgeSite([]SiteMember{OwnMember(j), other})
		h, a := s.HeadlineOn(j), s.AttentionOn(j)
		if h.Class() != c.class || !strings.HasPrefix(h.Text+". "+h.More, c.headline) {
			t.Errorf("%s: the headline is %+v", c.name, h)
		}
		if a.Good != (h.Good && !a.Idle) || len(a.Problems) < len(s.Problems) || a.NeedYou+a.Elsewhere != h.NeedYou {
			t.Errorf("%s: status has %+v", c.name, a)
		}
		if b := s.BriefOn(j, "PAY", nil); b.Summary != c.brief || b.Step.Kind != c.step {
			t.Errorf("%s: the brief is %+v", c.name, b)
		}
	}
}

func TestJudgeSite_AnObservedFaultCountsOnlyWithMessages(t *testing.T) {
	t.Parallel()
	for depth, want := range []apitype.QueueStatus{"ok", "warning"} {
		m := servedOn("QM2")
		m.Instances[0].Condition, m.Instances[0].Depth = "observed", &depth
		if got := JudgeSite([]SiteMember{m}).Record("PAY").Status; got != want {
			t.Errorf("with %d messages the status is %s, want %s", depth, got, want)
		}
	}
}

// One worker of a pool hangs, and the others keep up.
func TestJudgeSite_TheReaderHasTheWordOfItsIncident(t *testing.T) {
	t.Parallel()
	m := servedOn("QM2")
	m.Instances[0].Condition = "need-you"
	m.Symptoms = []incident.Symptom{{Kind: incident.KindReaders, Level: incident.NeedsYou, QMgr: "QM2", Item: "PAY", Reader: incident.ReaderStalled}}
	service := apitype.ServiceStatus{ServiceState: sample.StateKeepsUp, Holders: 1}
	got := JudgeSite([]SiteMember{m}).Record("PAY").Instances[0].State + "; " + service.DescribeService()
	if want := "stalled; a reader has stalled, 1 connection without a commit"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestJudgeSite_OffersTheReleaseThatEndsOnlyThisHoldEverywhere(t *testing.T) {
	t.Parallel()
	const local = "situationd release PAY --qmgr QM2"
	hold := apitype.Held{Queue: "PAY", By: "anna"}
	for _, c := range []struct {
		elsewhere []apitype.Held
		want      string
	}{
		{nil, local},
		{[]apitype.Held{hold}, "situationd release PAY --site --yes"},
		{[]apitype.Held{hold, {Queue: "PAY", By: "bruno", Reason: "update"}}, local},
	} {
		members := []SiteMember{servedOn("QM2"), {QMgr: "QM3", Holds: c.elsewhere}}
		m := &members[0]
		m.Holds, m.Instances[0].Protection, m.Instances[0].Gap = []apitype.Held{hold}, "off", &apitype.Gap{Reason: "held", Level: "off", Fix: local}
		m.Symptoms = []incident.Symptom{{
			Kind: incident.KindReaders, Level: incident.NeedsYou, QMgr: "QM2", Item: "PAY", Reader: incident.ReaderNone, Diagnosed: true,
			Remarks: []incident.Remark{{Code: incident.Hold, Name: "PAY", By: "anna"}},
		}}
		s := JudgeSite(members)
		for _, text := range []string{s.Record("PAY").Fix, fmt.Sprint(s.Incidents), s.WidenAdvice(peerText("Run "+local+" on QM2's host."), "QM2").String()} {
			if !strings.Contains(text, c.want) {
				t.Errorf("with %v on QM3, %q lacks %q", c.elsewhere, text, c.want)
			}
		}
	}
}

func TestJudgeSite_AnOutageHidesNoHold(t *testing.T) {
	t.Parallel()
	members := []SiteMember{servedOn("QM2", "QM3"), servedOn("QM3", "QM2")}
	for i := range members {
		m := &members[i]
		gaps := []apitype.Gap{{Reason: "held", Level: "off", Text: "held by anna", Fix: "situationd release PAY --qmgr " + m.QMgr}}
		m.Holds = []apitype.Held{{Queue: "PAY", By: "anna"}}
		m.Instances[0] = InstanceOf(&apitype.Protection{Queue: "PAY", State: "off", Gaps: gaps})
	}
	survivor := &members[1].Instances[0]
	survivor.Protection, survivor.Gap = "unprotected", &apitype.Gap{Reason: rating.NoneServed, Level: rating.Missing, Text: "QM2 is not served"}
	q := JudgeSite(members).Record("PAY")
	if q.ProtectionText() != "unprotected (on hold)" || q.Detail != "held by anna; QM2 is not served" || !strings.Contains(q.Fix, "release PAY --site") {
		t.Errorf("%s: %s: %s", q.ProtectionText(), q.Detail, q.Fix)
	}
}

func TestJudgeSite_NoStandingConditionHasAnotherVerdict(t *testing.T) {
	t.Parallel()
	for want, change := range map[string]func(*SiteMember){"Partly protected: ": func(*SiteMember) {}, "Limit of protection: ": unprotectedMember} {
		members := []SiteMember{servedOn("QM2", "QM3"), servedOn("QM3", "QM2")}
		members[0].Instances[0].Protection, members[0].Instances[0].Gap = "partly", &apitype.Gap{Text: "messages stay"}
		change(&members[1])
		if got := fmt.Sprint(JudgeSite(members).Standing); !strings.Contains(got, want+"messages stay") {
			t.Errorf("%s lacks %q", got, want)
		}
	}
}
