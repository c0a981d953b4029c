package triage

import (
	"cmp"
	"net/url"
	"time"

	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/internal/alerting/notify"
	"github.com/situationd/situationd/internal/util/alertlabel"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// AddIncidents annotates each alert with its incident, as far as this daemon sees it. It changes no label.
func AddIncidents(j *Judgement, alerts []notify.Alert) {
	if len(alerts) == 0 {
		return
	}
	notes := notesOf(j)
	at := j.At.UTC().Format("2006-01-02T15:04:05.000Z") // sorts as text
	for i := range alerts {
		alert := &alerts[i]
		note := notes[subjectOfAlert(j, alert)]
		switch cause := notes[connectionOf(j)]; {
		case cause.Text != "" && note.Text == "" && isOutdated(j, itemOfAlert(alert)):
			note = cause
			replaceOutdatedAdvice(j, alert)
		case alert.Name() == notify.AlertFlapping, alert.Name() == notify.AlertFailing: // they have their own texts
			note = incident.Note{}
		}
		alert.Annotations[alertlabel.Priority] = priorityOf(alert, note)
		texts := map[string]string{"incident": note.Title, "brief": note.Brief, "command": note.Command}
		if isAboutQMgr := itemOfAlert(alert).Queue == ""; isAboutQMgr && j.Runner.SampleErr != "" {
			texts["description"] = "It is unknown whether messages are late on " + j.QMgr + "."
		}
		if note.Text != "" && alert.Annotations[alertlabel.IncidentID] == "" {
			texts[alertlabel.IncidentID] = note.Key
			texts[alertlabel.IncidentText] = note.Text
			texts[alertlabel.IncidentAt] = at
		}
		for name, text := range texts {
			if text != "" && alert.Annotations[name] == "" { // a rule may have an annotation of that name
				alert.Annotations[name] = text
			}
		}
	}
}

// priorityOf puts late messages first, then other outages, and then the warnings that can wait. Among equals, the newest
// alert comes first.
func priorityOf(alert *notify.Alert, note incident.Note) string {
	isOutage := note.Text != "" && !note.CanWait
	class := "1"
	switch {
	case alert.Name() == notify.AlertLate:
		class = "3"
	case isOutage, alert.Critical(), alert.Name() == notify.AlertFailing:
		class = "2"
	}
	return class + " " + alert.StartsAt.UTC().Format(time.RFC3339)
}

// notesOf keeps rules with different labels apart, because their alerts reach different teams.
func notesOf(j *Judgement) map[incident.Subject]incident.Note {
	teams := make(map[incident.Subject]string, len(j.Items))
	for _, it := range j.withFollowers() {
		subject := subjectOf(it)
		teams[subject] = cmp.Or(teams[subject], teamOf(cmp.Or(it.leader, it).Rule))
	}
	byTeam := map[string][]incident.Symptom{}
	for _, s := range j.Symptoms() {
		team := teams[s.Subject()]
		byTeam[team] = append(byTeam[team], s)
	}
	all := make(map[incident.Subject]incident.Note, len(teams))
	for team, list := range byTeam {
		for subject, note := range incident.Notes(list, j.At.Local()) {
			if subject.Kind != incident.KindDaemon { // all peers report the same silence
				note.Key = j.QMgr + " " + note.Key + team
			}
			all[subject] = note
		}
	}
	return all
}

// teamOf returns the labels of a rule's alert as a suffix of an incident's ID, or "".
func teamOf(rule *rule.Situation) string {
	if rule == nil || rule.Alert == nil || len(rule.Alert.Labels) == 0 {
		return ""
	}
	labels := url.Values{}
	for _, label := range rule.Alert.Labels {
		labels.Set(label.Name, label.Value)
	}
	return " " + labels.Encode()
}

func subjectOfAlert(j *Judgement, alert *notify.Alert) incident.Subject {
	item := itemOfAlert(alert).Queue
	rule := j.RuleNamed[cmp.Or(alert.Labels["situation"], alert.Name())]
	destination, isOfChannel := alert.Annotations[annotationDestination]
	switch {
	case isOfChannel:
		return incident.Subject{Kind: incident.KindChannel, QMgr: destination, Item: sample.ChannelItem(alert.Labels["channel"]).String()}
	case alert.Labels["peer_qmgr"] != "":
		return incident.Subject{Kind: incident.KindDaemon, QMgr: alert.Labels["peer_qmgr"]}
	case rule == nil && alert.Name() == notify.AlertBlind && alert.Labels[labelCause] == "":
		return connectionOf(j)
	case rule == nil:
		return incident.Subject{}
	case alert.Name() == alertLongWait && rule.Name != alertLongWait: // a rule may have that name
		return incident.Subject{Kind: incident.KindRule, QMgr: j.QMgr, Item: item, Rule: longWait}
	case item == "" && j.Runner.SampleErr != "": // a rule on the queue manager has the text of its outage
		return connectionOf(j)
	case rule.Availability != "":
		return incident.Subject{Kind: incident.KindReaders, QMgr: j.QMgr, Item: item}
	}
	return incident.Subject{Kind: incident.KindRule, QMgr: j.QMgr, Item: item, Rule: rule.Name}
}
