package triage

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/internal/alerting/notify"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/util/alertlabel"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rule"
)

// standingWarnings each give QM2 a warning, by the title of its incident.
var standingWarnings = map[string]func(*stage){
	"Messages on a backout queue on QM2": func(s *stage) {
		s.facts["QM2"].Warnings = []apitype.Warning{{Code: catalog.BackoutQueue, Text: "BACKOUT has 1 message", Since: s.now}}
	},
	"Rules not loaded on QM2": func(s *stage) {
		s.facts["QM2"].Reload = "r.yaml:1:1"
		s.facts["QM2"].ReloadSince = s.now
	},
	"MaxDepthTooLow: APP.Q09 on QM2": func(s *stage) { s.openCustom("QM2", 9) },
}

// leadingAlert returns the alert that gives its subject to a notification.
func leadingAlert(f *Facts) notify.Alert {
	return slices.MaxFunc(alertsOf(Judge(f, nil)), func(x, y notify.Alert) int {
		return strings.Compare(x.Annotations[alertlabel.Priority], y.Annotations[alertlabel.Priority])
	})
}

func TestOutage_ComesBeforeAWarningOfAnyAge(t *testing.T) {
	t.Parallel()
	for title, warn := range standingWarnings {
		s := newStage(t)
		scenes["reader-dead"](s)
		s.advance(time.Minute)
		warn(s)
		list := s.site().Incidents
		if len(list) != 2 || list[0].Level != incident.Handled || list[1].Title != title {
			t.Errorf("%s:\n%s", title, s.screen())
		}
		if screen := s.shortScreen(); !strings.Contains(screen, "NEEDS YOU  "+title) {
			t.Errorf("a small screen hides the warning:\n%s", screen)
		}
		if first := leadingAlert(s.facts["QM2"]); first.Annotations["incident"] != list[0].Title {
			t.Errorf("%s: the notification begins with %v", title, first)
		}
	}
}

func TestNewWarning_ComesBeforeAnOldOne(t *testing.T) {
	t.Parallel()
	s := newStage(t)
	standingWarnings["Messages on a backout queue on QM2"](s)
	s.advance(time.Hour)
	standingWarnings["Rules not loaded on QM2"](s)
	if first := s.site().Incidents[0]; first.Title != "Rules not loaded on QM2" {
		t.Error(s.screen())
	}
	if first := leadingAlert(s.facts["QM2"]); first.Name() != notify.AlertBadRules {
		t.Errorf("the notification begins with %v", first)
	}
}

func TestFaultThatPages_ComesBeforeAHandledOutage(t *testing.T) {
	t.Parallel()
	s := newStage(t)
	scenes["disk-full"](s)
	s.fail("QM3", 0, 0, 0)
	s.rescue("QM3", 0, 1, 0)
	if first := s.site().Incidents[0]; first.Title != "Cannot act on QM2" {
		t.Error(s.screen())
	}
}

func stopQueueManager(f *Facts) {
	f.Runner.SampleErr = "MQCONN: MQRC_Q_MGR_NOT_AVAILABLE (2059)"
	f.Blind = []situations.BlindItem{{Key: rule.Key{QMgr: f.QMgr}, Since: f.At}}
}

func TestStoppedQueueManager_ReplacesTheCauseOfAnOpenPage(t *testing.T) {
	t.Parallel()
	s := newStage(t)
	killServer(s, 0)
	s.advance(70 * time.Second)
	stopQueueManager(s.facts["QM3"])
	alerts := alertsOf(Judge(s.facts["QM3"], nil))
	for _, alert := range alerts {
		isNamed := alert.Annotations["incident"] == "Cannot connect to queue manager QM3"
		keepsFirstFault := strings.Contains(alert.Annotations["incident_text"], "messages were late on APP.PAY")
		if all := fmt.Sprint(alert.Annotations); !isNamed || !keepsFirstFault || strings.Contains(all, "redistribute") || strings.Contains(all, "load") {
			t.Fatalf("%s has %s", alert.Name(), all)
		}
	}
	if !slices.ContainsFunc(alerts, func(a notify.Alert) bool { return a.Name() == notify.AlertLate }) {
		t.Errorf("the first page has ended: %v", alerts)
	}
}

func TestStoppedQueueManager_PagesOnlyBesideAnOpenPage(t *testing.T) {
	t.Parallel()
	ofRule := func(severity string) func(*fixture) {
		return func(s *fixture) {
			s.more.Open = []situations.OpenAlert{{Key: s.item.Key, Labels: map[string]string{"alertname": "R", "queue": "PAY", "severity": severity}}}
		}
	}
	for name, c := range map[string]struct {
		before func(*fixture)
		pages  bool
	}{
		"late messages":      {waited(time.Hour), true},
		"the page of a rule": {ofRule("critical"), true},
		"a planned stop": {func(s *fixture) {
			ofRule("critical")(s)
			s.EndedEmpty = true
		}, false},
		"a warning of a rule": {ofRule("warning"), false},
		"the daemon has restarted since": {func(s *fixture) {
			stopQueueManager(&s.Facts)
			waited(time.Hour)(s)
			s.more = *FactsOfFiring(s.alerts())
			waited(0)(s)
		}, true},
	} {
		s := newOutage(t, "", waited(0))
		c.before(s)
		stopQueueManager(&s.Facts)
		blinds := slices.DeleteFunc(s.alerts(), func(a notify.Alert) bool { return a.Name() != notify.AlertBlind })
		if len(blinds) != 1 || blinds[0].Critical() != c.pages {
			t.Errorf("%s: got %v", name, blinds)
		}
	}
}

func TestStoppedQueueManager_GivesItsTextToItsRule(t *testing.T) {
	t.Parallel()
	s := newCustom(t, "formula: CURDEPTH > 0}\n  - {name: Down, watch: {qmgr: '*'}, formula: STATUS == \"DOWN\", severity: critical")
	s.more.Open = []situations.OpenAlert{{Labels: map[string]string{"alertname": "Down", "qmgr": "QM2"}, Annotations: map[string]string{}}}
	stopQueueManager(&s.Facts)
	alerts := s.alerts()
	AddIncidents(Judge(&s.Facts, nil), alerts)
	if alerts[0].Name() != "Down" || !strings.Contains(alerts[0].Annotations["incident_text"], "dspmq") {
		t.Error(alerts[0])
	}
}

func TestShortScreen_HasTheStepOfEachIncident(t *testing.T) {
	t.Parallel()
	s := newStage(t)
	scenes["two-faults"](s)
	s.advance(70 * time.Second)
	stopQueueManager(s.facts["QM1"])
	standingWarnings["Rules not loaded on QM2"](s)
	wantTexts(t, s.shortScreen(), "dspmq", "The last reload failed")
}

func TestShortScreen_KeepsTheObstacle(t *testing.T) {
	t.Parallel()
	s := stageOutage(t, "formula", 7, "freeze", "drained")
	s.facts["QM2"].Warnings = []apitype.Warning{{Code: catalog.BackoutQueue, Text: "BACKOUT has 1 message"}}
	wantTexts(t, s.shortScreen(), "on hold", "QM3 is drained, and takes no messages")
}
