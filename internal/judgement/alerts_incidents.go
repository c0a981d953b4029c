package judgement

import (
	"cmp"
	"slices"

	"github.com/situationd/situationd/actions/notify"
	"github.com/situationd/situationd/internal/incident"
	"github.com/situationd/situationd/situations"
)

// AddIncidents annotates each alert with its incident, as far as this daemon sees it. It changes no label.
func AddIncidents(j *Judgement, alerts []notify.Alert) {
	if len(alerts) == 0 {
		return
	}
	notes := incident.Notes(j.Symptoms())
	for i := range alerts {
		alert := &alerts[i]
		note := notes[subjectOfAlert(j, alert)]
		if hasOwnTexts := slices.Contains([]string{notify.AlertFlapping, notify.AlertFailing}, alert.Name()); hasOwnTexts {
			continue
		}
		texts := map[string]string{"incident": note.Title, "brief": note.Brief, "command": note.Command}
		if isAboutQMgr := itemOfAlert(alert).Queue == ""; isAboutQMgr && j.Runner.SampleErr != "" {
			texts["description"] = "It is unknown whether messages are late on " + j.QMgr + "."
		}
		for name, text := range texts {
			if text != "" && alert.Annotations[name] == "" { // a rule may have an annotation of that name
				alert.Annotations[name] = text
			}
		}
	}
}

func subjectOfAlert(j *Judgement, alert *notify.Alert) incident.Subject {
	item := itemOfAlert(alert).Queue
	rule := j.RuleNamed[cmp.Or(alert.Labels["situation"], alert.Name())]
	destination, isOfChannel := alert.Annotations[annotationDestination]
	switch {
	case isOfChannel:
		return incident.Subject{Kind: incident.KindChannel, QMgr: destination, Item: situations.ChannelItem(alert.Labels["channel"]).String()}
	case alert.Labels["peer_qmgr"] != "":
		return incident.Subject{Kind: incident.KindDaemon, QMgr: alert.Labels["peer_qmgr"]}
	case rule == nil && alert.Name() == notify.AlertBlind && alert.Labels[labelCause] == "":
		return incident.Subject{Kind: incident.KindConnection, QMgr: j.QMgr}
	case rule == nil:
		return incident.Subject{}
	case rule.Availability != "":
		return incident.Subject{Kind: incident.KindReaders, QMgr: j.QMgr, Item: item}
	}
	return incident.Subject{Kind: incident.KindRule, QMgr: j.QMgr, Item: item, Rule: rule.Name}
}
