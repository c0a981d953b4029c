package triage

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/rulefile"
	"github.com/situationd/situationd/situations/sample"
)

func TestFormula_BesideAnOldMessage_IsNotNormal(t *testing.T) {
	t.Parallel()
	const toggle = "formula: IPPROCS == 0, actions: [{put: DISABLED}], on_clear: revert"
	for name, c := range map[string]struct {
		keys    string
		age     int
		missing []string
		want    apitype.Condition
	}{
		"old":           {toggle, 61, nil, apitype.ConditionNeedsYou},
		"young":         {toggle, 60, nil, apitype.ConditionNormal},
		"not measured":  {toggle, 61, []string{"MSGAGE"}, apitype.ConditionNormal},
		"only an alert": {"formula: IPPROCS == 0, severity: minor", 61, nil, apitype.ConditionNormal},
		"observing":     {toggle + ", observe: true", 61, nil, apitype.ConditionNormal},
		"built-in rule": {toggle + "}\n  - availability: {queue: PAY, by: priority, max_wait: 1h", 61, nil, apitype.ConditionNormal},
	} {
		s := newCustom(t, c.keys)
		inPhase(situations.Inactive, formula.False)(s)
		s.item.Alerting = false
		row := &s.Sample.Rows[0]
		row.Env = sample.Attributes{QUEUE: "PAY", PUT: sample.Enabled, IPPROCS: 1, CURDEPTH: 5, MSGAGE: c.age}
		row.Missing = c.missing
		s.Protection = []apitype.Protection{{Queue: "PAY", State: "protected", ByFormula: true}}
		j := Judge(&s.Facts, nil)
		site := JudgeSite([]SiteMember{OwnMember(j)})
		brief := site.BriefOn(j, "PAY", nil)
		if site.Queues[0].Condition != c.want || brief.Condition != c.want {
			t.Errorf("%s: the table has %q, and the page %q, want %q", name, site.Queues[0].Condition, brief.Condition, c.want)
		}
		if c.want == apitype.ConditionNeedsYou && !strings.Contains(brief.Problem.String(), "waited 1m1s") {
			t.Errorf("%s: the problem is %q", name, brief.Problem)
		}
		if !strings.Contains(site.Coverage, "1 queue protected (by a formula)") {
			t.Errorf("%s: the coverage is %q", name, site.Coverage)
		}
	}
}

// hungUnderAFormula replaces the rules with the formula R, which is false beside a message of some age.
func hungUnderAFormula(age time.Duration) func(*fixture) {
	return func(s *fixture) {
		text := "version: 3\nsituations: [{name: R, watch: {queue: PAY}, formula: IPPROCS == 0, actions: [{put: DISABLED}, {redistribute: true}]}]"
		s.Rules, _ = rulefile.Load(yamlfile.File{Name: "r.yaml", Data: []byte(text)})
		*s.item = situations.ItemStatus{Key: rule.Key{Situation: "R", QMgr: "QM2", Queue: "PAY"}, Verdict: formula.False, Since: s.At.Add(-time.Hour)}
		row := &s.Sample.Rows[0]
		row.Env = sample.Attributes{QUEUE: "PAY", PUT: sample.Enabled, IPPROCS: 1, CURDEPTH: 5, MSGAGE: int(age.Seconds())}
		row.Missing = nil
	}
}

func TestLongWait_WarnsOnlyIfItLasts(t *testing.T) {
	t.Parallel()
	justCleared := func(s *fixture) { s.item.Since = s.At.Add(-59 * time.Second) }
	for name, c := range map[string]struct {
		age    time.Duration
		change func(*fixture)
		warns  bool
	}{
		"a hung reader":           {age: 80 * time.Second, warns: true},
		"one long job":            {age: 79 * time.Second},
		"a reader that came back": {age: time.Hour, change: justCleared},
		"the daemon observes":     {age: time.Hour, change: func(s *fixture) { s.Observe = true }},
		"the daemon has restarted": {age: time.Hour, warns: true, change: func(s *fixture) {
			s.more = *FactsOfFiring(s.alerts())
			justCleared(s)
		}},
	} {
		s := newHealthy(t)
		hungUnderAFormula(c.age)(s)
		if c.change != nil {
			c.change(s)
		}
		alerts := s.alerts()
		if warns := len(alerts) == 1 && alerts[0].Name() == "LongWait" && !alerts[0].Critical(); warns != c.warns || len(alerts) > 1 {
			t.Errorf("%s: got %v", name, alerts)
		}
	}
}

func TestLongWait_AdvisesToRemoveTheFormulaBeforeProtect(t *testing.T) {
	t.Parallel()
	s := newHealthy(t)
	hungUnderAFormula(time.Hour)(s)
	text := alertsOf(Judge(&s.Facts, nil))[0].Annotations["incident_text"]
	want := regexp.MustCompile(`(?s)^NEEDS YOU  Long wait: PAY on QM2.*first delete R .* then run situationd protect PAY --move `)
	if !want.MatchString(text) {
		t.Error(text)
	}
}

func TestFormula_WithoutMonitoring_DoesNotLookHealthy(t *testing.T) {
	t.Parallel()
	const fix = "ALTER QLOCAL('PAY') MONQ(MEDIUM)"
	s := newHealthy(t)
	hungUnderAFormula(0)(s)
	s.Sample.Rows[0].Missing = []string{"MSGAGE"}
	gap := apitype.Gap{Reason: "no_monq", Level: "advice", Text: "without MONQ", Fix: fix}
	s.Protection = []apitype.Protection{{Queue: "PAY", State: "protected", ByFormula: true, Gaps: []apitype.Gap{gap}}}
	j := Judge(&s.Facts, nil)
	member := OwnMember(j)
	member.Instances[0].Readers = new(1)
	site := JudgeSite([]SiteMember{member})
	if len(site.Standing) != 1 || !strings.HasSuffix(site.Standing[0].Text, fix) {
		t.Errorf("the standing conditions are %+v", site.Standing)
	}
	if brief := site.BriefOn(j, "PAY", nil); (site.Queues[0].Instances[0].Reader == apitype.ReaderOK) || brief.Good {
		t.Errorf("the instance is %+v, and its page has %q", site.Queues[0].Instances[0], brief.Summary)
	}
}

func TestFormula_BesideALateSurvey_IsNoSecondProblem(t *testing.T) {
	t.Parallel()
	s := newCustom(t, "formula: IPPROCS == 0, actions: [{put: DISABLED}]}\n  - availability: {name: S, queue: PAY, by: priority, observe: true")
	inPhase(situations.Inactive, formula.False)(s)
	s.Sample.Rows[0].Env = sample.Attributes{QUEUE: "PAY", IPPROCS: 1, CURDEPTH: 5, MSGAGE: 120}
	s.Sample.Rows[0].Missing = nil
	s.Runner.Items = append(s.Runner.Items, situations.ItemStatus{
		Key: rule.Key{Situation: "S.idle", QMgr: "QM2", Queue: "PAY"}, Phase: situations.Open, Verdict: formula.True, Wait: 2 * time.Minute,
	})
	if n := Judge(&s.Facts, nil).Counts[GroupNeedsYou]; n != 1 {
		t.Errorf("%d problems, want one", n)
	}
}

func TestSurvey_LeavesAQueueToItsFormula(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		phase situations.Phase
		wait  time.Duration
		want  string
	}{
		"a hung reader without MSGAGE": {situations.Open, 2 * time.Minute, "has waited 2m. Only a custom rule protects the queue, and R has not detected a problem."},
		"not late yet":                 {situations.Open, time.Second, ""},
		"the readers work again":       {situations.Recovering, 0, ""},
	} {
		s := newCustom(t, togglePut+"}\n  - availability: {name: S, queue: \"*\", by: priority, observe: true")
		inPhase(situations.Inactive, formula.False)(s)
		s.item.Alerting = false
		withQueue(1, 5)(s)
		s.Runner.Items = append(s.Runner.Items, situations.ItemStatus{
			Key: rule.Key{Situation: "S.idle", QMgr: "QM2", Queue: "PAY"}, Phase: c.phase, Verdict: formula.True, Wait: c.wait, Observe: true,
		})
		j := Judge(&s.Facts, nil)
		list := j.Symptoms()
		if len(j.Items) != 1 || len(list) != min(len(c.want), 1) || c.want != "" && !strings.Contains(list[0].Problem, c.want) {
			t.Errorf("%s: got %d items with %+v, want only the formula with %q", name, len(j.Items), list, c.want)
		}
		if len(list) > 0 && list[0].Rule != longWait {
			t.Errorf("%s: the incident is named after %s, which is not open", name, list[0].Rule)
		}
	}
}
