package triage

import (
	"slices"

	"github.com/situationd/situationd/internal/alerting/notify"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/situations/rule"
)

// The annotations of an alert about a channel. They can change while it fires, so they are no labels.
const (
	annotationState       = "channel_state"
	annotationDestination = "destination"
)

// stallAlerts returns MessagesLate for each protected queue and channel with late messages, and ChannelStalled for
// each other stall. A drain excuses neither.
func stallAlerts(j *Judgement, link func(rule.Key) string) (out []notify.Alert) {
	if len(j.Stalls) == 0 {
		return nil
	}
	alertsNow := func(s *rule.Situation) bool { return s.Alert != nil && s.Served.Includes(j.Way.At) }
	mayWarn := slices.ContainsFunc(TimedRules(j.Rules, j.QMgr), alertsNow)
	for _, s := range j.Stalls {
		alerts := s.lateAlerts(j.QMgr)
		hasOtherCause := s.HasOldGap || len(s.Others) > 0
		if len(alerts) == 0 && hasOtherCause && mayWarn {
			alerts = append(alerts, s.warning(j.QMgr))
		}
		for _, alert := range alerts {
			alert.Labels["channel"] = s.Channel
			alert.Annotations[annotationState] = s.State
			alert.Annotations[annotationDestination] = s.Member
			alert.GeneratorURL = link(rule.Key{QMgr: j.QMgr})
			linkManual(&alert, alert.Name())
			out = append(out, withSteps(alert, "situationd neither starts channels nor takes messages off transmission queues.", s.remedy(&j.Facts).String()))
		}
	}
	return out
}

func (s *Stall) lateAlerts(qmgr string) (out []notify.Alert) {
	for _, q := range s.lateQueues() {
		if q.Rule.Alert == nil {
			continue
		}
		key := rule.Key{Situation: q.Rule.Name, QMgr: qmgr, Queue: q.Row.Queue}
		summary := "Messages for " + key.Queue + " are late on " + qmgr + ". They wait " + s.place() + "."
		alert := notify.OwnAlert(notify.AlertLate, key, s.at.Add(q.Rule.MaxWait-q.Wait), summary, s.describe([]StalledQueue{q})+s.cause())
		out = append(out, withRuleLabels(alert, &Item{Rule: q.Rule, Row: q.Row}))
	}
	return out
}

func (s *Stall) warning(qmgr string) notify.Alert {
	since := s.GapSince
	if !s.HasOldGap {
		since = s.Others[0].Since
	}
	summary := "Messages on " + qmgr + " wait " + s.place() + "."
	if s.Level == apitype.StallUnknown {
		summary += " It is unknown whether they are late."
	}
	key := rule.Key{QMgr: qmgr}
	if s.Channel == "" {
		key.Queue = s.XmitQ
	}
	return notify.OwnAlert(notify.AlertStalled, key, since, summary, s.problem())
}
