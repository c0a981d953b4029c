package triage

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/statedb"
	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/alerting/notify"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/backend/xmitq"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/availability"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
)

const allWell = "Nothing needs you"

func newHealthy(t *testing.T) *fixture {
	t.Helper()
	s := newOutage(t, "", inPhase(situations.Inactive, formula.False), withQueue(1, 0), waited(0))
	s.item.Reason = ""
	if h := Judge(&s.Facts, nil).Headline(); h.Text != allWell || len(s.alerts()) > 0 {
		t.Fatalf("the healthy fixture has %q and %v", h.Text, s.alerts())
	}
	return s
}

func stalledFor(queue string) func(*fixture) {
	return func(s *fixture) {
		s.Way = &xmitq.Report{At: s.At, Backlogs: []xmitq.Backlog{{
			Sender:  xmitq.Sender{Channel: "TO.QM3", Member: "QM3", State: "STOPPED", XmitQ: xmitq.Shared},
			Waiting: []xmitq.Waiting{{Queue: queue, Messages: 3, Since: s.At.Add(-time.Hour)}},
		}}}
	}
}

func warned(code string, age time.Duration) func(*fixture) {
	return func(s *fixture) {
		s.Warnings = append(s.Warnings, apitype.Warning{Code: code, Text: "the text of " + code, Since: s.At.Add(-age)})
	}
}

func withoutRepository(age time.Duration) func(*fixture) {
	return func(s *fixture) { s.Sample.Repository, s.NoRepositorySince = false, s.At.Add(-age) }
}

func tooSlow(s *fixture) {
	s.Blind = []situations.BlindItem{{Key: s.item.Key}}
	s.SlowSamples = map[string]time.Duration{s.item.Key.Situation: 20 * time.Second}
}

// causes has a way to bring about each kind of problem, except the warnings.
var causes = map[string]func(*fixture){
	catalog.Late: waited(time.Hour),
	catalog.ActionFailed: func(s *fixture) {
		s.more.Failing = []actions.Failure{{Key: s.item.Key, Tries: 3}}
		s.Actions.Items = map[rule.Key]actions.ItemState{s.item.Key: {Intent: "priority 0", Failure: "2035"}}
	},
	catalog.ActionBlocked: func(s *fixture) { s.Blocked = []actions.Blocked{{Key: s.item.Key}} },
	catalog.Conflict:      func(s *fixture) { s.Blocked = []actions.Blocked{{Key: s.item.Key, Conflict: true}} },
	catalog.NotEvaluated:  func(s *fixture) { s.item.Blind, s.Blind = true, []situations.BlindItem{{Key: s.item.Key}} },
	catalog.MessagesHeld:  func(s *fixture) { s.item.Service.Held = availability.HeldGets{Connections: 8, For: time.Hour} },
	catalog.ReaderFailing: func(s *fixture) {
		s.item.Service.Failure = availability.Failure{Since: s.At, Queue: "B", Rejects: 30, Proven: true}
	},
	catalog.Uneven:   uneven,
	catalog.LongWait: hungUnderAFormula(2 * time.Minute),
	catalog.Open: func(s *fixture) {
		inPhase(situations.Open, formula.True)(s)
		withQueue(0, 5)(s)
		s.item.Reason = "no reader"
	},
	catalog.Elsewhere:    func(s *fixture) { s.Elsewhere = []apitype.Concern{{Code: catalog.Elsewhere, QMgr: "QM3"}} },
	catalog.Flapping:     func(s *fixture) { s.Flapping = []situations.FlappingItem{{Key: s.item.Key}} },
	catalog.LateOnTheWay: stalledFor("PAY"),
	catalog.Stalled:      stalledFor("OTHER"),

	catalog.LostMove:          lostMove(true),
	catalog.CannotAct:         func(s *fixture) { s.Storage.Text = "no space left" },
	catalog.NoAnswer:          func(s *fixture) { s.Runner.SampleErr, s.Blind = "2059", []situations.BlindItem{{}} },
	catalog.TooSlow:           tooSlow,
	catalog.SlowSamples:       func(s *fixture) { tooSlow(s); s.Observe = true },
	catalog.SampleOverdue:     func(s *fixture) { s.Next = s.At.Add(-time.Hour) },
	catalog.StateNotWritten:   func(s *fixture) { s.Runner.CommitErr = "no space left" },
	catalog.JournalNotWritten: func(s *fixture) { s.Journal = false },
	catalog.RepositoryStale:   withoutRepository(time.Hour),
	catalog.RulesLeftOut:      func(s *fixture) { s.Reload, s.LeftOut = "r.yaml:1:1", []string{"r.yaml"} },
	catalog.RulesNotLoaded:    func(s *fixture) { s.Reload = "r.yaml:1:1" },
	catalog.Breaker:           func(s *fixture) { s.Tripped = []statedb.Trip{{Situation: "PAY.idle"}} },
	catalog.BadRecord:         func(s *fixture) { s.Records = []actions.RecordProblem{{Text: "edited"}} },
	catalog.PeerSilent:        silentFor(time.Hour),

	catalog.Standby:         func(s *fixture) { s.Standby = true },
	catalog.Observing:       func(s *fixture) { s.Observe = true },
	catalog.AllOnHold:       func(s *fixture) { s.Holds = []decide.PersonHold{{Queue: "*"}} },
	catalog.Drained:         func(s *fixture) { s.Drain = &actions.Drain{} },
	catalog.DrainIncomplete: func(s *fixture) { s.Drain = &actions.Drain{Active: []string{"C1"}} },
	catalog.PeerDrained:     func(s *fixture) { s.Peers = []Peer{{QMgr: "QM3", State: PeerDrained}} },
}

func TestKinds_AllViewsFollowTheTable(t *testing.T) {
	t.Parallel()
	for _, kind := range catalog.Kinds() {
		t.Run(kind.Code, func(t *testing.T) {
			t.Parallel()
			cause := causes[kind.Code]
			if kind.IsWarning {
				cause = warned(kind.Code, catalog.LastingWarning)
			}
			if cause == nil {
				t.Fatal("add its cause to this test")
			}
			s := newHealthy(t)
			cause(s)
			checkViews(t, &kind, Judge(&s.Facts, nil))
			checkAlerts(t, &kind, s.alerts())
		})
	}
}

func checkViews(t *testing.T, kind *catalog.Kind, j *Judgement) {
	t.Helper()
	needsYou := kind.Level >= catalog.NeedsYou
	isInStatus := slices.ContainsFunc(j.Attention().Problems, func(c apitype.Concern) bool { return c.Code == kind.Code })
	if isInStatus != needsYou {
		t.Errorf("the level is %q, and the status lists %+v", kind.Level, j.Attention().Problems)
	}
	isNotice := slices.ContainsFunc(j.Notices(), func(n Notice) bool { return n.Code == kind.Code })
	if !needsYou && isNotice != (kind.Level == catalog.Shown) {
		t.Errorf("the level is %q, and the notices are %+v", kind.Level, j.Notices())
	}
	isAlerted := kind.Alert != "" || kind.IsWarning && !kind.IsNote // Prometheus alerts on a lasting warning
	for view, h := range map[string]Headline{"daemon": j.Headline(), "site": JudgeSite([]SiteMember{OwnMember(j)}).Headline} {
		if isAlerted && h.Text == allWell {
			t.Errorf("the headline of the %s is %q beside an alert", view, h.Text)
		}
	}
	if h := j.Headline(); (h.NeedYou == 1) != needsYou {
		t.Errorf("the level is %q, and the headline is %+v", kind.Level, h)
	}
}

func checkAlerts(t *testing.T, kind *catalog.Kind, alerts []notify.Alert) {
	t.Helper()
	if kind.Alert == "" && len(alerts) == 0 {
		return
	}
	if len(alerts) != 1 || alerts[0].Name() != kind.Alert || alerts[0].Critical() != (kind.Level == catalog.Pages) {
		t.Fatalf("want the alert %q at the level %q, got %v", kind.Alert, kind.Level, alerts)
	}
	for _, name := range []string{"summary", notify.AnnotationDone, notify.AnnotationNextStep, notify.AnnotationRunbook} {
		if text := alerts[0].Annotations[name]; text == "" || strings.ContainsAny(text, "$`") {
			t.Errorf("%s is %q", name, text)
		}
	}
}

func TestFindings_YoungOnesRaiseNoAlert(t *testing.T) {
	t.Parallel()
	s := newHealthy(t)
	warned(catalog.RestartNeeded, catalog.LastingWarning-time.Second)(s)
	if h := Judge(&s.Facts, nil).Headline(); h.Text != allWell {
		t.Errorf("a new warning gives the headline %q", h.Text)
	}
	withoutRepository(time.Minute)(s)
	if alerts := s.alerts(); len(alerts) > 0 {
		t.Errorf("a repository that restarts raises %v", alerts)
	}
}

func TestFindings_AMissingRuleIsOneProblem(t *testing.T) {
	t.Parallel()
	s := newHealthy(t)
	for _, code := range []string{catalog.RuleMissing, catalog.BadStoredRules, catalog.Unwatched, catalog.Unwatched} {
		warned(code, 0)(s)
	}
	checkViews(t, catalog.KindOf(catalog.Unwatched), Judge(&s.Facts, nil))
	checkAlerts(t, catalog.KindOf(catalog.Unwatched), s.alerts())
}
