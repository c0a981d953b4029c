package triage

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/internal/alerting/notify"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/e2e/testseed"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/rulefile"
	"github.com/situationd/situationd/situations/sample"
)

// namedFaults has the words by which each view must name a fault, by readerCase.
var namedFaults = map[string]struct{ incident, problem, step string }{
	"gone":           {"No reader", "No application reads", incident.ReaderNone.Step("QM2")},
	"formula":        {"No reader", "No application reads", incident.ReaderNone.Step("QM2")},
	"hung":           {"stalled", "The reader hangs", incident.ReaderStalled.Step("QM2")},
	"get-off":        {"Get is disabled", "GET is disabled", incident.ReaderGetDisabled.Step("QM2")},
	"get-off-reader": {"Get is disabled", "GET is disabled", incident.ReaderGetDisabled.Step("QM2")},
	"trigger":        {"no trigger monitor", "no trigger monitor", incident.FaultTrigger.Step("QM2")},
	"slow":           {"behind", "does not keep up", incident.ReaderSlow.Step("QM2")},
	"seldom":         {"behind", "polls too seldom", incident.FaultSeldom.Step("QM2")},
	"works-off":      {"recovering", "recovering", incident.ReaderBack.Step("QM2")},
}

func (s *stage) useRules(t *testing.T, list string) {
	t.Helper()
	rules, problems := rulefile.Load(yamlfile.File{Name: "r.yaml", Data: []byte("version: 3\nsituations: [" + list + "]")})
	if rules == nil {
		t.Fatal(problems)
	}
	for _, f := range s.facts {
		f.Rules = rules
	}
	s.heal()
}

const formulaRule = `{name: Toggle, watch: {queue: "APP.*"}, formula: IPPROCS == 0, actions: [{priority: 0}, {redistribute: true}], on_clear: revert, severity: critical}`

// stageOutage gives all queues of QM2 a fault with some obstacles, for 70 seconds.
func stageOutage(t *testing.T, fault string, queues int, obstacles ...string) *stage {
	t.Helper()
	s, all, cases := newStage(t), hindrances(), readerCases()
	if fault == "formula" {
		s.useRules(t, formulaRule)
		fault = "gone"
	}
	s.resize(queues)
	c := cases[slices.IndexFunc(cases, func(c readerCase) bool { return c.name == fault && c.phase == situations.Open })]
	f := s.facts["QM2"]
	f.LastReader = func(queue string) *apitype.LastReader { return &apitype.LastReader{Application: "app-" + queue} }
	for i := range s.queues {
		it := c.apply(s, i, 5)
		for _, name := range obstacles {
			all[name](s, f, it, i)
		}
	}
	s.advance(70 * time.Second)
	for i := range f.Runner.Items {
		if it := &f.Runner.Items[i]; it.Key.Situation == "Toggle" { // a formula measures no service
			it.Wait, it.Reason, it.Service = 0, "", situations.ServiceStatus{}
		}
	}
	return s
}

// alertsOf returns the alerts of a daemon whose open items all alert.
func alertsOf(j *Judgement) []notify.Alert {
	var facts AlertFacts
	for _, it := range j.Find(func(it *Item) bool { return it.Alerting }) {
		labels := map[string]string{"alertname": it.Key.Situation, "qmgr": j.QMgr, "queue": it.Key.Queue}
		facts.Open = append(facts.Open, situations.OpenAlert{Key: it.Key, Labels: labels})
	}
	alerts := append(j.RuleAlerts(&facts, ItemPath), j.OwnAlerts(&facts, ItemPath)...)
	AddIncidents(j, alerts)
	return alerts
}

func flatScreen(members ...SiteMember) string {
	return strings.Join(incident.Screen{}.Lines(JudgeSite(members).Incidents, nil), "\n")
}

var statedLever = regexp.MustCompile(`CLWLPRTY\((\d)\)`)

func checkViewsAgree(t *testing.T, r *rand.Rand, fault string, queues int, obstacles ...string) {
	t.Helper()
	f := stageOutage(t, fault, queues, obstacles...).facts["QM2"]
	priority := 5
	if isUndoneByHand := r.IntN(4) == 0; len(f.Lowered) > 0 && !isUndoneByHand {
		priority = 0
	}
	f.Actions.Finished = map[rule.Key][]actions.Finished{}
	for i := range f.Sample.Rows {
		row := &f.Sample.Rows[i]
		env, _ := EnvOf(row)
		env.CLWLPRTY, row.Instances[0].ClwlPrty = priority, priority
		row.Env = env
		if fault == "formula" {
			f.Actions.Finished[f.Runner.Items[i].Key] = []actions.Finished{{Action: "priority 0"}}
		}
	}
	j := Judge(f, nil)
	member, alerts, want := OwnMember(j), alertsOf(j), namedFaults[fault]
	if isBackedOut := slices.Contains(obstacles, "poison") || f.Actions.Jobs[0].Left.BackedOut > 0; isBackedOut && fault == "seldom" {
		want.incident, want.problem, want.step = "disconnecting", "disconnecting", incident.ReaderCrashing.Step("QM2")
	}
	screen, page, brief := flatScreen(member), alerts[0].Annotations, JudgeSite(nil).BriefOn(j, "APP.PAY", nil)
	require := func(holds bool, claim, text string) {
		if !holds {
			t.Errorf("%s on %d queues with %q: want %s in\n%s", fault, queues, obstacles, claim, text)
		}
	}
	for _, text := range []string{screen, page["incident_text"], page["brief"]} {
		require(strings.Contains(text, want.incident), want.incident, text)
		require(strings.Contains(text, "Next: "+want.step), want.step, text)
	}
	concern := concernOf(j, j.Items[0])
	for _, text := range []string{brief.Problem.String(), concern.Problem} {
		require(strings.Contains(text, want.problem), want.problem, text)
	}
	for _, text := range []string{brief.Helps.String(), concern.Helps, page["next_step"]} {
		require(strings.HasPrefix(text, want.step), want.step, text)
	}
	all := strings.Join([]string{screen, page["incident_text"], page["done"], brief.Did.String(), concern.Did}, "\n")
	for _, m := range statedLever.FindAllStringSubmatch(all, -1) {
		require(m[1] == strconv.Itoa(priority), "the present priority", all)
	}
	require(len(f.Lowered) == 0 || f.Observe || statedLever.MatchString(page["done"]), "the lever", page["done"])
	require(!strings.Contains(all, "Lowered"), "no past lowering", all)

	const linesOfTemplate = 5 // the subject, two links, a blank line and the count
	require(strings.Count(page["incident_text"], "\n")+1+linesOfTemplate <= 25, "at most 25 lines", page["incident_text"])
	for _, alert := range alerts {
		for _, name := range []string{"incident_id", "incident_text", "brief"} {
			require(alert.Labels["queue"] == "" || alert.Annotations[name] == page[name], "one "+name, alert.Annotations[name])
		}
	}
}

// obstacleNames leaves out the hindrances that replace the fault.
func obstacleNames() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(hindrances())), func(name string) bool { return name == "blind" || name == "hung" })
}

func TestDiagnosis_AllViewsAgree(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	r, obstacles := testseed.Rand(t), obstacleNames()
	for _, fault := range slices.Sorted(maps.Keys(namedFaults)) {
		for _, first := range obstacles {
			sizes := []int{1}
			if r.IntN(8) == 0 { // many queues take long
				sizes = append(sizes, 30)
			}
			for _, queues := range sizes {
				checkViewsAgree(t, r, fault, queues, first)
				checkViewsAgree(t, r, fault, queues, first, obstacles[r.IntN(len(obstacles))])
			}
			if t.Failed() {
				return
			}
		}
	}
}

func TestDiagnosis_TwoFaultsFitOnePage(t *testing.T) {
	t.Parallel()
	r, obstacles, faults := testseed.Rand(t), obstacleNames(), slices.Sorted(maps.Keys(namedFaults))
	for range 30 {
		fault, obstacle := faults[r.IntN(len(faults))], obstacles[r.IntN(len(obstacles))]
		if fault == "formula" || fault == "hung" {
			continue
		}
		s := stageOutage(t, fault, 30, obstacle, obstacles[r.IntN(len(obstacles))])
		for i := range 10 {
			s.fail("QM2", i, 1, 5).Wait = time.Hour
		}
		page := alertsOf(Judge(s.facts["QM2"], nil))[0].Annotations["incident_text"]
		if !strings.Contains(page, namedFaults[fault].step) || !strings.Contains(page, namedFaults["hung"].step) || strings.Count(page, "\n") >= 20 {
			t.Errorf("%s with %s:\n%s", fault, obstacle, page)
		}
	}
}

func wantTexts(t *testing.T, got string, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if text, isUnwanted := strings.CutPrefix(text, "!"); hasWords(got, text) == isUnwanted {
			t.Errorf("%q (unwanted: %t) in\n%s", text, isUnwanted, got)
		}
	}
}

func (s *stage) screenOf(qmgr string) string { return flatScreen(OwnMember(Judge(s.facts[qmgr], nil))) }

// Release 0.7 knows no remarks, and neither does this one know those of a later release.
func TestDiagnosis_ObstaclesReachOtherReleases(t *testing.T) {
	t.Parallel()
	for _, change := range []func(*incident.Symptom){
		func(s *incident.Symptom) { s.Diagnosed, s.Remarks = false, nil },
		func(s *incident.Symptom) { s.Remarks = []remark{{Code: "of_the_future"}} },
	} {
		m := OwnMember(Judge(stageOutage(t, "gone", 1, "freeze", "drained").facts["QM2"], nil))
		change(&m.Symptoms[0])
		wantTexts(t, flatScreen(m), "ops has put * on hold", "QM3 is drained", "Next: "+incident.ReaderNone.Step("QM2"), "--reason CHG12", "drain --undo")
	}
}

func TestDiagnosis_AdvisesNoCommandThatAHoldRefuses(t *testing.T) {
	t.Parallel()
	wantTexts(t, stageOutage(t, "gone", 1, "backed-out", "freeze").screenOf("QM2"), "poison", "!redistribute")
	wantTexts(t, stageOutage(t, "hung", 1, "freeze").screenOf("QM2"), "--reason CHG12", "!stop-connection")
}

func TestDiagnosis_SilentTargetIsNotConfirmed(t *testing.T) {
	t.Parallel()
	for _, fault := range []string{"gone", "formula"} {
		s := stageOutage(t, fault, 3, "bound")
		wantTexts(t, s.screenOf("QM2"), "Moved 6 messages", "15 messages wait", "!not confirmed", "!None is late")
		s.facts["QM2"].Peers = []Peer{{QMgr: "QM3"}}
		wantTexts(t, s.screenOf("QM2"), "Readers on QM3 are not confirmed")
	}
}

func TestDiagnosis_FormulaRecoversOnlyWithAReader(t *testing.T) {
	t.Parallel()
	s := stageOutage(t, "formula", 1)
	f := s.facts["QM2"]
	f.Runner.Items[0].Phase, f.Runner.Items[0].Verdict = situations.Recovering, formula.False
	wantTexts(t, s.screenOf("QM2"), "No reader for APP.PAY")
	f.Sample.Rows[0].Env = stageQueue("APP.PAY", 1, 0)
	wantTexts(t, s.screenOf("QM2"), "The reader of APP.PAY is recovering")
}

func TestDiagnosis_FullQueueIsOneIncident(t *testing.T) {
	t.Parallel()
	for keys, title := range map[string]string{"observe: true": "MaxDepthTooLow: APP.Q01 on QM3", "observe: false": "No reader for APP.Q01 on QM3"} {
		s := newStage(t)
		s.useRules(t, `{availability: {queue: APP.Q01, by: priority, `+keys+`}}, {availability: {queue: APP.PAY, by: priority}},
  {name: MaxDepthTooLow, watch: {queue: "APP.*"}, formula: CURDEPTH >= MAXDEPTH, severity: critical}`)
		scenes["channel-stopped"](s)
		s.fail("QM3", 1, 0, 10)
		s.facts["QM3"].Sample.Rows[1].Env = sample.Attributes{CURDEPTH: 10, MAXDEPTH: 10}
		if keys == "observe: true" {
			s.openCustom("QM3", 1)
		}
		s.advance(70 * time.Second)
		if len(s.site().Incidents) != 2 {
			t.Errorf("a full queue explains no stopped channel:\n%s", s.screen())
		}
		s.facts["QM1"].Way.Backlogs[0].State = "RUNNING"
		if list := s.site().Incidents; len(list) != 1 || list[0].Title != title {
			t.Errorf("want only %q:\n%s", title, s.screen())
		}
		advice := adviceOf(incident.Remark{Code: incident.RaiseDepth})
		if keys == "observe: true" {
			advice = incident.FaultFull.Step("QM3")
		}
		wantTexts(t, s.screen(), "The queue is full", "TO.QM3 is RUNNING on QM1", "No reader for APP.Q01", advice)
	}
}

func TestIncidentText_KeepsTeamsApart(t *testing.T) {
	t.Parallel()
	s := newStage(t)
	s.useRules(t, `{availability: {queue: APP.PAY, by: priority, alert: {labels: {team: a}}}}, {availability: {queue: APP.Q01, by: priority, alert: {labels: {team: b}}}}`)
	s.fail("QM2", 0, 0, 5)
	s.fail("QM2", 1, 0, 5).Key.Situation = "APP.Q01.idle"
	alerts := alertsOf(Judge(s.facts["QM2"], nil))
	wantTexts(t, fmt.Sprint(alerts[0].Annotations), "QM2 readers/QM2 team=a", "!APP.Q01")
	wantTexts(t, fmt.Sprint(alerts[1].Annotations), "QM2 readers/QM2 team=b", "!APP.PAY")
}

func TestDiagnosis_HeldRestoreBlamesNoReader(t *testing.T) {
	t.Parallel()
	s := stageOutage(t, "hung", 1, "freeze")
	it := &s.facts["QM2"].Runner.Items[0]
	*it = situations.ItemStatus{Key: it.Key, Verdict: formula.False}
	wantTexts(t, s.screenOf("QM2"), "An action for APP.PAY has not finished", "Next: ", "situationd release", "!application")
}

func TestDiagnosis_AClaimIsNoChangeYet(t *testing.T) {
	t.Parallel()
	s := stageOutage(t, "formula", 1, "connect")
	f := s.facts["QM2"]
	f.Lowered[0].Out = decide.Out{Target: f.Lowered[0].Target, Attr: "PUT", After: "DISABLED", At: s.now}
	f.Actions.Items[f.Runner.Items[0].Key] = actions.ItemState{Intent: "put DISABLED", Running: true}
	wantTexts(t, s.screenOf("QM2"), "trying to disable put", "!has set")
}

// hasWords reports whether a text has these words, even if a screen has wrapped them.
func hasWords(text, words string) bool {
	return strings.Contains(text, words) || strings.Contains(strings.Join(strings.Fields(text), " "), words)
}
