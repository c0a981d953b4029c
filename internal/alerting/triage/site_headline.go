package triage

import (
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/protection/rating"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations/sample"
)

// siteHeadline returns the conclusion about the site. The most serious finding is its text, and the others follow.
func siteHeadline(s *Site, members []SiteMember, needYou int) Headline {
	h := Headline{NeedYou: needYou}
	titles := incident.Summary(s.Incidents)
	conditions := withoutEmpty(
		s.describeAwaited(), s.describeDrained(), describeObserving(members), describeUnprotected(s.queuesWith((*siteRow).hasBrokenRule)),
	)
	if needYou == 0 {
		conditions = append(conditions, withoutEmpty(describeNoSpare(s.queuesWith((*siteRow).lacksFallback)))...)
	}
	isTroubled := needYou+len(s.Silent)+len(s.Stalled)+len(conditions) > 0
	if !isTroubled {
		conditions = s.otherDoubts(members)
	}
	findings := slices.Concat(withoutEmpty(describeNeed(needYou), s.describeLate()), titles, conditions)
	switch {
	case isTroubled && len(findings) == 0:
		h.Text = "The state of " + wording.Series(namesOf(s.Silent)) + " is unknown"
	case isTroubled, len(conditions) > 0:
		h.Text = findings[0]
		findings = findings[1:]
	case !slices.ContainsFunc(members, func(m SiteMember) bool { return !m.isIdle() }):
		h.Text = "No queue is protected"
		h.Idle = true
	case slices.ContainsFunc(members, hasReminders):
		m := members[slices.IndexFunc(members, hasReminders)]
		findings = append(findings, clipSentence(describeReminders(m.QMgr, m.Attention.Reminders)))
		h.Text = nothingUrgent
		h.Good = true
	default:
		h.Text = AllIsWell
		h.Good = true
	}
	h.More = joinSentences(findings)
	if h.More == "" && h.Good {
		h.More = s.Coverage
	}
	return h
}

func withoutEmpty(texts ...string) []string {
	return slices.DeleteFunc(texts, func(text string) bool { return text == "" })
}

func hasReminders(m SiteMember) bool { return m.Attention != nil && len(m.Attention.Reminders) > 0 }

func describeNeed(problems int) string {
	if problems == 0 {
		return ""
	}
	return wording.NumberOf(problems, "problem") + wording.Agree(problems, " needs you", " need you")
}

func describeUnprotected(queues []string) string {
	if len(queues) == 0 {
		return ""
	}
	return wording.Series(queues) + wording.Agree(len(queues), " is", " are") + " unprotected"
}

func describeNoSpare(queues []string) string {
	if len(queues) == 0 {
		return ""
	}
	return "No spare reader is left for " + wording.Series(queues)
}

func (s *Site) queuesWith(match func(*siteRow) bool) (names []string) {
	for _, row := range s.rows {
		if row.Guarded && match(row) {
			names = append(names, row.Queue)
		}
	}
	return names
}

func (s *Site) describeLate() string {
	late := s.queuesWith(func(q *siteRow) bool { return q.Condition == apitype.ConditionLate })
	if len(late) == 0 {
		return ""
	}
	return "Messages are late for " + wording.Series(late)
}

func (s *Site) describeAwaited() string {
	if len(s.awaited) == 0 {
		return ""
	}
	return wording.Series(s.awaited) + wording.Agree(len(s.awaited), " has", " have") + " not answered yet"
}

func (s *Site) describeDrained() string {
	if len(s.Drained) == 0 {
		return ""
	}
	return wording.Series(namesOf(s.Drained)) + wording.Agree(len(s.Drained), " is", " are") + " drained"
}

func describeObserving(members []SiteMember) string {
	var names []string
	for i := range members {
		if m := &members[i]; m.answers() && m.Observes && !m.isIdle() {
			names = append(names, clipName(m.QMgr))
		}
	}
	if len(names) == 0 {
		return ""
	}
	return daemonsOf(names) + wording.Agree(len(names), " only observes", " only observe")
}

// otherDoubts returns the headline of a member that is not well for another reason, such as messages that wait for a
// reader. It prefers a member with an instance in the worst row.
func (s *Site) otherDoubts(members []SiteMember) []string {
	var unwell []*SiteMember
	for i := range members {
		if m := &members[i]; !m.isIdle() && (m.Attention == nil || !m.Attention.Good) {
			unwell = append(unwell, m)
		}
	}
	if len(unwell) == 0 {
		return nil
	}
	m := unwell[max(0, slices.IndexFunc(unwell, s.hasWorstInstance))]
	if m.Attention == nil || m.Attention.Headline == "" {
		return []string{"The daemon of " + clipName(m.QMgr) + " does not report whether all is well"}
	}
	return []string{clipName(m.QMgr) + ": " + clipSentence(m.Attention.Headline)}
}

func (s *Site) hasWorstInstance(m *SiteMember) bool {
	return len(s.Queues) > 0 && len(s.Queues[0].Instances) > 0 && s.Queues[0].Instances[0].QMgr == m.QMgr
}

// isIdle reports whether the member's rules watch nothing, as on a full repository.
func (m *SiteMember) isIdle() bool {
	if m.Attention == nil {
		return len(m.Instances) == 0
	}
	return m.Attention.Idle
}

func namesOf(notes []MemberNote) []string {
	names := make([]string, len(notes))
	for i := range notes {
		names[i] = notes[i].QMgr
	}
	return names
}

// HeadlineOn returns the headline that one member shows. It is good only if both the member and the site are well. The
// member's own words are more exact, so they stay unless the site has worse news.
func (s *Site) HeadlineOn(j *Judgement) Headline {
	own, site := headlineOf(j, s.Incidents), s.Headline
	switch {
	case s.Members <= 1, own.Idle && site.Idle:
		return own
	case !seesQueueManager(j) && site.NeedYou > 0:
		own.More += " Elsewhere, " + describeNeed(site.NeedYou) + "."
		own.NeedYou += site.NeedYou
	case site.NeedYou > own.NeedYou, own.Good, own.Idle:
		return site
	case own.Unprotected && len(s.Incidents) > 0 && !site.Good: // a rescue reads as a rescue
		own.Text, own.More = site.Text, site.More
	}
	if late := s.describeLate(); late != "" {
		own.More = strings.TrimSpace(late + ". " + own.More)
	}
	return own
}

// AttentionOn returns a member's summary with the site's headline, and with the problems of all other members.
func (s *Site) AttentionOn(j *Judgement) *apitype.Attention {
	out, h := j.Attention(), s.HeadlineOn(j)
	out.Incidents = s.Incidents
	out.Standing = s.Standing
	out.Coverage = s.Coverage
	out.Good = h.Good
	out.Headline = h.Text
	out.More = h.More
	out.Idle = h.Idle
	out.Elsewhere = h.NeedYou - out.NeedYou
	out.Problems = slices.DeleteFunc(out.Problems, s.hasOwnWords)
	listed := map[[2]string]bool{}
	for _, c := range out.Problems {
		listed[[2]string{c.QMgr, c.Item}] = true
	}
	for _, p := range s.Problems {
		if p.Local || listed[[2]string{p.QMgr, p.Item}] || len(out.Problems) >= MaxConcerns {
			continue
		}
		out.Problems = append(out.Problems, apitype.Concern{
			Code: catalog.Elsewhere, QMgr: p.QMgr, Item: p.Item, Note: "on " + p.QMgr, Problem: "On " + p.QMgr + ": " + p.Problem, Did: p.Did, Helps: p.Helps,
		})
	}
	return out
}

// hasOwnWords reports whether another member describes a custom rule on the instance that a peer's short note is about.
func (s *Site) hasOwnWords(note apitype.Concern) bool {
	return slices.ContainsFunc(s.Problems, func(p SiteProblem) bool {
		isSameInstance := p.QMgr == note.QMgr && p.Item == note.Item
		return isSameInstance && !p.Local && p.isCustom
	})
}

// IsCalm reports whether every member answers, nothing needs a person, and every queue is normal and has working rules.
// Only then may a page suggest an experiment.
func (s *Site) IsCalm() bool {
	troubled := s.queuesWith(func(q *siteRow) bool { return q.Condition != apitype.ConditionNormal || q.state == rating.Unprotected })
	return s.Headline.NeedYou+len(troubled)+len(s.Silent)+len(s.Drained)+len(s.Stalled) == 0
}

// queueOf returns the name of an item if it is a queue, or else "".
func queueOf(item string) string { return sample.ParseItem(item).Queue() }
