package triage

import (
	"regexp"
	"strings"
	"testing"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/e2e/manualtest"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/redistribute"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/rulefile"
)

// newCustom returns the facts of the open rule R on PAY, which has five messages and no reader.
func newCustom(t *testing.T, keys string) *fixture {
	t.Helper()
	s := newFixture(t, "")
	rules, problems := rulefile.Load(yamlfile.File{Name: "r.yaml", Data: []byte("version: 3\ntimezone: UTC\nsituations:\n  - {name: R, watch: {queue: PAY}, " + keys + "}\n")})
	if rules == nil {
		t.Fatal(problems)
	}
	s.Rules = rules
	*s.item = situations.ItemStatus{
		Key: rule.Key{Situation: "R", QMgr: "QM2", Queue: "PAY"}, Phase: situations.Open, Verdict: formula.True,
		Summary: "its summary", Acted: true, Alerting: rules.Situations[0].Alert != nil,
	}
	return s
}

func TestCustomRule_IsReportedInItsOwnWords(t *testing.T) {
	t.Parallel()
	const (
		deep, idle        = "formula: CURDEPTH > 0, ", "formula: IPPROCS == 0, "
		clears            = `actions: [{mqsc: "CLEAR QLOCAL(${QUEUE})"}], `
		another           = "}\n  - {name: Other, watch: {queue: PAY}, severity: minor, "
		needsYou, nothing = "1 problem needs you", "Nothing needs you"
	)
	finished := func(done actions.Finished) func(*fixture) {
		return func(s *fixture) { s.Actions.Finished = map[rule.Key][]actions.Finished{s.item.Key: {done}} }
	}
	ofReaders := regexp.MustCompile("reader|application")
	lastInstance := actions.ItemState{Intent: "put DISABLED", Held: []string{"last_instance"}, Holds: []decide.Hold{{Code: decide.HoldLastInstance}}}
	loweredByAnother := func(s *fixture) {
		s.Lowered = []decide.Standing{{Out: decide.Out{Target: decide.Target{Queue: "PAY"}, Action: "priority 0"}, Rules: []string{"Other"}}}
	}
	for _, c := range []struct {
		name, keys     string
		change         func(*fixture)
		headline, text string
	}{
		{"dead letters", deep + `alert: {runbook: "https://wiki/${QUEUE}"}`, nil, needsYou, "Follow the runbook: https://wiki/PAY"},
		{"old messages", "formula: MSGAGE > 9, severity: minor", nil, needsYou, "explain situation R"},
		{"drained", deep + "severity: minor", func(s *fixture) { s.Drain = &actions.Drain{} }, needsYou, ""},
		{"recovering", deep + "severity: minor", inPhase(situations.Recovering, formula.False), needsYou, "R is recovering"},
		{"acted", deep + clears + "severity: critical", finished(actions.Finished{Action: "exec /a/b.sh"}), needsYou, "Ran b.sh."},
		{"skipped", deep + clears, finished(actions.Finished{Action: "exec b.sh", Skipped: "only_if"}), nothing, "Did not run b.sh: only_if."},
		{"restarted", deep + clears, func(s *fixture) { s.Started = s.At }, nothing, "attempts to run CLEAR QLOCAL(PAY)"},
		{"observing", deep + clears + "observe: true", nil, nothing, "would run CLEAR QLOCAL(PAY)"},
		{"nothing moved", deep + "actions: [{put: DISABLED}, {redistribute: true}]", afterRun(redistribute.Reader, journal.Left{}), nothing, "Moved no message"},
		{"blocked", deep + "severity: minor, actions: [{put: DISABLED}]", withAction(lastInstance), needsYou, "allow_last"},
		{"another rule has acted", deep + "severity: minor", loweredByAnother, needsYou, "The rule has no action"},
		{"a window", `during: "11:00-13:00", actions: [{event: x}]`, nil, nothing, "Nothing to do"},
		{"informational", idle + "severity: info", nil, nothing, "Nothing to do"},
		{"serves a formula", idle + another + `formula: 'SITUATION("R")'`, nil, nothing, "Nothing to do"},
		{"serves until", deep + another + deep + "until: {situation: R}", func(s *fixture) { s.item.Flapping = true }, nothing, "Nothing to do"},
		{"serves nothing", deep + another + deep, nil, needsYou, adviceOnAnyRule},
		{"serves and alerts", deep + "severity: minor" + another + `formula: 'SITUATION("R")'`, nil, needsYou, adviceOnAnyRule},
		{"flapping", deep + clears, func(s *fixture) { s.item.Flapping = true }, nothingUrgent, ""},
		{"no reader", idle + "severity: minor", nil, needsYou, incident.ReaderNone.Step("QM2")},
		{"a handled warning", idle + clears + "severity: warning", withQueue(0, 0), nothingUrgent, incident.ReaderNone.Step("QM2")},
		{"a handled page", idle + clears + "severity: critical", withQueue(0, 0), needsYou, incident.ReaderNone.Step("QM2")},
		{"a hanging reader", "formula: LGETAGE > 9, " + clears + "severity: warning", withQueue(1, 5), needsYou, adviceOnReaders("QM2")},
	} {
		s := newCustom(t, c.keys)
		if c.change != nil {
			c.change(s)
		}
		site := JudgeSite([]SiteMember{OwnMember(Judge(&s.Facts, nil))})
		p := append(site.Problems, site.Open...)[0]
		line := p.Problem + " " + p.Did + " " + p.Helps
		if site.Headline.Text != c.headline || !strings.Contains(line, c.text) {
			t.Errorf("%s: got %q and %q, want %q and %q", c.name, site.Headline.Text, line, c.headline, c.text)
		}
		isOwn := strings.HasPrefix(line, "R is ") && strings.Contains(line, ": its summary.")
		isAboutReaders := c.text == incident.ReaderNone.Step("QM2") || ofReaders.MatchString(c.text)
		if !isOwn || ofReaders.MatchString(line) != isAboutReaders {
			t.Errorf("%s: %q is not in the rule's words", c.name, line)
		}
	}
}

func TestCustomRule_AppearsAsInTheManual(t *testing.T) {
	t.Parallel()
	s := newCustom(t, `formula: CURDEPTH > 0, actions: [{exec: [/bin/true]}], alert: {severity: critical, runbook: "https://wiki.example.com/${QUEUE}"}`)
	s.Rules.Situations[0].Name, s.item.Key.Situation, s.item.Summary = "Deep", "Deep", "Payments are piling up"
	s.Actions.Finished = map[rule.Key][]actions.Finished{s.item.Key: {{Action: "exec scale.sh"}}}
	site := JudgeSite([]SiteMember{OwnMember(Judge(&s.Facts, nil))})
	lines := incident.Screen{Now: s.At, Width: 80, IsShort: true}.Lines(site.Incidents, nil)
	manualtest.Shows(t, "../../../docs/rules.md", "status", strings.TrimSpace(strings.Join(lines, "\n"))+"\n")
}

func TestAttentionOn_ReportsOtherMembers(t *testing.T) {
	t.Parallel()
	s := newOutage(t, "", inPhase(situations.Inactive, formula.False))
	other := servedOn("QM3")
	attention := func() *apitype.Attention {
		j := Judge(&s.Facts, nil)
		return JudgeSite([]SiteMember{OwnMember(j), other}).AttentionOn(j)
	}
	unprotectedMember(&other)
	if a := attention(); a.Headline != "PAY is unprotected" || !strings.HasPrefix(a.Standing[0].Text, "PAY on QM3: ") {
		t.Errorf("the status lacks the member: %+v", a)
	}
	s.Elsewhere = []apitype.Concern{{QMgr: "QM3", Item: "PAY", Note: "R is open"}}
	other.Attention = &apitype.Attention{NeedYou: 1, Problems: []apitype.Concern{{QMgr: "QM3", Item: "PAY", Custom: true, Problem: "R is open: its summary."}}}
	if a := attention(); len(a.Problems) != 1 || !strings.Contains(a.Problems[0].Problem, "its summary") {
		t.Errorf("want only the rule's own words, got %+v", a.Problems)
	}
}

func TestCustomRule_WhoseRestoreWaitsForTheDisk_NeedsYou(t *testing.T) {
	t.Parallel()
	s := newCustom(t, "formula: IPPROCS == 0, actions: [{put: DISABLED}], on_clear: revert")
	inPhase(situations.Inactive, formula.False)(s)
	withQueue(1, 0)(s)
	s.item.Acted, s.Runner.CommitErr = true, "no space left"
	j := Judge(&s.Facts, nil)
	if it := j.Items[0]; it.Group != GroupNeedsYou || !strings.Contains(j.Response(it).String(), "cannot act: no space left") {
		t.Errorf("the item is in %s with %q", it.Group, j.Response(it))
	}
}

func TestCustomRule_ThatWaitsForTheDisk_NeedsYou(t *testing.T) {
	t.Parallel()
	s := newCustom(t, "formula: IPPROCS == 0, actions: [{put: DISABLED}]")
	withQueue(0, 0)(s)
	s.item.Acted, s.Runner.CommitErr = false, "no space left"
	j := Judge(&s.Facts, nil)
	if it := j.Items[0]; it.Group != GroupNeedsYou || !strings.Contains(j.Response(it).String(), "cannot act: no space left") {
		t.Errorf("the item is in %s with %q", it.Group, j.Response(it))
	}
}
