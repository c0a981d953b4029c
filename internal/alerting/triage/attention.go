package triage

import (
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/internal/apitype"
)

// MaxConcerns limits the problems that Attention lists.
const MaxConcerns = 50

// Attention returns the headline and the problems that need a person, as plain text.
func (j *Judgement) Attention() *apitype.Attention {
	incidents := ownIncidents(j)
	h := headlineOf(j, incidents)
	return &apitype.Attention{
		Good: h.Good, Idle: h.Idle, Headline: h.Text, More: h.More,
		NeedYou: h.NeedYou - len(j.Elsewhere), Elsewhere: len(j.Elsewhere),
		Problems: listProblems(j), Open: openCustomRules(j), Reminders: reminders(j),
		DrainedPeers: j.peersIn(PeerDrained), OwnIncidents: incidentTitlesOn(j.QMgr, incidents),
	}
}

// listProblems lists the problems that need a person: the findings, then the items, then the instances elsewhere.
func listProblems(j *Judgement) []apitype.Concern {
	problems := []apitype.Concern{}
	for _, found := range j.findings {
		if found.needsYou() {
			problems = append(problems, apitype.Concern{
				Code: found.kind.Code, QMgr: j.QMgr, Note: strings.ToLower(found.kind.Title), Problem: found.text.String(), Helps: found.next.String(),
			})
		}
	}
	for _, it := range j.Items[:min(j.Counts[GroupNeedsYou], MaxConcerns)] {
		problems = append(problems, concernOf(j, it))
	}
	problems = append(problems, j.Elsewhere...)
	return problems[:min(len(problems), MaxConcerns)]
}

// incidentTitlesOn returns the titles of the worst incidents that involve a queue manager.
func incidentTitlesOn(qmgr string, incidents []incident.Incident) []string {
	isElsewhere := func(in incident.Incident) bool { return !slices.Contains(in.QMgrs, qmgr) }
	return incident.Summary(slices.DeleteFunc(slices.Clone(incidents), isElsewhere))
}
