package triage

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/protection/rating"
	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations/sample"
)

// siteSymptoms returns the symptoms of all members, and the standing conditions of the site.
func siteSymptoms(s *Site, members []SiteMember) (out []incident.Symptom) {
	answers, reports := map[string]bool{}, map[string]bool{}
	for i := range members {
		m := &members[i]
		answers[m.QMgr] = m.answers() || m.SampleError != ""
		reports[m.QMgr] = m.answers() && m.Symptoms != nil
		out = append(append(out, m.faults()...), m.conditions()...)
	}
	for i := range out {
		out[i].Remarks = s.holds.widenRemarks(out[i].Remarks)
		out[i].Disputed = out[i].Kind == incident.KindDaemon && answers[out[i].QMgr]
	}
	for _, note := range hearsaySymptoms(s.hearsay) {
		if reports[note.QMgr] { // one of the two reports is a few seconds old
			note.Level = incident.Standing
			note.Problem = "A peer has reported a problem that the member itself does not show."
			note.Helps = ""
		}
		out = append(out, note)
	}
	return append(out, s.conditions()...)
}

// faults returns the member's own symptoms, or else what its silence or its status shows.
func (m *SiteMember) faults() []incident.Symptom {
	own := slices.Clone(m.Symptoms)
	for i := range own {
		if s := &own[i]; s.QMgr != m.QMgr { // a daemon reports only its own readers and rules
			s.SeenFrom = m.QMgr
			if s.Kind != incident.KindDaemon && s.Kind != incident.KindChannel {
				s.QMgr, s.SeenFrom = m.QMgr, ""
			}
		}
	}
	isConnection := func(s incident.Symptom) bool { return s.Kind == incident.KindConnection }
	silence := incident.Symptom{Kind: incident.KindDaemon, Level: urgencyOf(catalog.KindOf(catalog.PeerSilent)), QMgr: m.QMgr, Problem: m.Silence}
	switch {
	case m.answers() && m.Symptoms == nil:
		return m.quotedFaults()
	case m.answers(), m.Awaited, m.isDrained(), m.Local && m.Standby, slices.ContainsFunc(own, isConnection):
		return own
	case m.SampleError != "":
		silence.Kind, silence.Problem = incident.KindConnection, m.SampleError
		silence.Helps = "Check that " + m.QMgr + " runs."
	}
	return append(own, silence)
}

// quotedFaults returns the faults of a daemon in its own words. It serves if the list of symptoms is missing,
// for example because it is too long.
func (m *SiteMember) quotedFaults() []incident.Symptom {
	out := channelSymptoms(m.QMgr, m.Stalled)
	a := cmp.Or(m.Attention, &apitype.Attention{})
	instances := map[string]incident.Symptom{}
	for _, in := range m.Instances {
		if c := in.Condition; c == apitype.ConditionLate || c == apitype.ConditionHandled || c == apitype.ConditionNeedsYou {
			instances[in.Queue] = instanceSymptom(m.QMgr, &in)
		}
	}
	own := slices.DeleteFunc(slices.Clone(a.Problems), func(c apitype.Concern) bool { return c.QMgr != m.QMgr })
	for i, c := range slices.Concat(own, a.Open) {
		if repeatsStall(&c, m.Stalled) {
			continue
		}
		s := quoteConcern(instances[c.Item], &c)
		s.QMgr = m.QMgr
		if i >= len(own) {
			s.Level = incident.Standing
		}
		out = append(out, s)
		delete(instances, c.Item)
	}
	unlisted := a.NeedYou - len(own)
	for _, queue := range slices.Sorted(maps.Keys(instances)) {
		out = append(out, instances[queue])
		if instances[queue].Level == incident.NeedsYou {
			unlisted--
		}
	}
	if unlisted > 0 {
		out = append(out, incident.Symptom{
			Kind: incident.KindRule, Level: incident.NeedsYou, QMgr: m.QMgr, Rule: "More problems",
			Problem: "Its daemon reports " + wording.Number(unlisted) + " more.", Helps: "Open the console of " + m.QMgr + ".",
		})
	}
	return out
}

func instanceSymptom(qmgr string, in *apitype.GuardedInstance) incident.Symptom {
	s := incident.Symptom{
		Kind: incident.KindReaders, Level: incident.NeedsYou, QMgr: qmgr, Item: in.Queue, Late: in.Condition == apitype.ConditionLate,
		WaitS: in.WaitS, Waiting: *cmp.Or(in.Depth, new(0)),
	}
	if in.Condition == apitype.ConditionHandled {
		s.Level = incident.Handled
	}
	states := map[sample.ServiceState]incident.Reader{sample.StateUnserved: incident.ReaderUnserved, sample.StateBehind: incident.ReaderSlow}
	s.Reader = states[in.Service]
	if in.Lowered {
		s.Did = "situationd has lowered the instance."
	}
	return s
}

// quoteConcern adds a problem to the symptom of its instance, which may be zero.
func quoteConcern(s incident.Symptom, c *apitype.Concern) incident.Symptom {
	s.Level, s.Item = incident.NeedsYou, c.Item
	s.Problem = cmp.Or(c.Problem, Sentence(c.Note))
	s.Did = c.Did
	s.Helps = memberAdvice(c.Helps, c.QMgr)
	s.Late = s.Late || c.Code == catalog.Late
	switch {
	case c.Code == catalog.NoAnswer:
		s.Kind = incident.KindConnection
	case c.Item == "":
		s.Kind, s.Rule = cmp.Or(c.Code, incident.KindRule), c.Note
	case c.Custom:
		s.Kind, s.Rule = incident.KindRule, c.Situation
	default:
		s.Kind = incident.KindReaders
	}
	return s
}

// hearsaySymptoms returns the problems that only the notes of peers show.
func hearsaySymptoms(concerns []apitype.Concern) (out []incident.Symptom) {
	for _, c := range concerns {
		out = append(out, incident.Symptom{
			Kind: catalog.Elsewhere, Level: incident.NeedsYou, QMgr: c.QMgr, Partner: c.QMgr, Item: c.Item, Problem: c.Problem, Helps: c.Helps,
		})
	}
	return out
}

// conditions returns the member's standing conditions.
func (m *SiteMember) conditions() (out []incident.Symptom) {
	add := func(kind, text string, advice ...Span) {
		s := incident.Symptom{Kind: kind, Level: incident.Standing, QMgr: m.QMgr, Problem: text}
		setAdvice(&s, advice)
		out = append(out, s)
	}
	undo := Text{Code(cmdline.For(m.QMgr, "drain", "--undo")), Plain(" ends the drain.")}
	switch {
	case m.Drained != nil && m.answers():
		add(catalog.Drained, Sentence(m.QMgr+": "+m.Drained.Summary()), undo...)
	case m.isDrained():
		add(catalog.Drained, m.QMgr+" was drained, and then stopped. When it runs again,", undo...)
	case m.Awaited:
		add(incident.KindUnknown, m.QMgr+" has not answered yet.")
	}
	if m.Standby {
		add(catalog.Standby, "A daemon of "+m.QMgr+" is on the standby host; the queue manager is active on another host.")
	}
	if m.Observes {
		add(catalog.Observing, "situationd only observes, and changes nothing.")
	}
	for i := range m.Holds {
		add(incident.KindHold, Sentence("On hold: "+m.Holds[i].Describe()))
	}
	for _, c := range missingChecks(m.Checks) {
		if m.answers() { // otherwise the incident has the cause
			add(incident.KindGap, Sentence("Missing: "+c.Check+": "+c.Text), fixOf(c.Fix)...)
		}
	}
	for _, s := range m.Slowdowns {
		add(incident.KindSlowdown, Sentence(s.Text), fixOf(s.Fix)...)
	}
	for _, w := range m.Warnings {
		if !catalog.KindOf(w.Code).IsUrgent() {
			add(w.Code, Sentence("Warning: "+strings.TrimPrefix(w.Situation+": "+w.Text, ": ")))
		}
	}
	return out
}

func fixOf(fix string) Text {
	if fix == "" {
		return nil
	}
	return Text{Plain("Fix: " + fix)}
}

// conditions returns the gaps in the protection of queues, and in the knowledge about them.
func (s *Site) conditions() (out []incident.Symptom) {
	for _, q := range s.rows {
		for _, r := range q.reports {
			out = append(out, q.instanceGaps(r.qmgr, r.instance)...)
		}
		if q.isOnlyObserved() {
			continue
		}
		for _, qmgr := range q.unasked {
			out = append(out, incident.Symptom{Kind: incident.KindUnknown, Level: incident.Standing, QMgr: qmgr, Problem: "The instances are unknown here: no daemon was asked."})
		}
		for _, qmgr := range q.unruled {
			out = append(out, incident.Symptom{Kind: incident.KindGap, Level: incident.Standing, QMgr: qmgr, Item: q.Queue, Problem: Sentence(gapOfNoRule.Text)})
		}
	}
	return out
}

// instanceGaps returns the standing conditions of one instance.
func (q *siteRow) instanceGaps(qmgr string, in *apitype.GuardedInstance) (out []incident.Symptom) {
	s := incident.Symptom{Level: incident.Standing, QMgr: qmgr, Item: in.Queue}
	if in.Gap != nil && in.Gap.Reason == rating.Observe {
		return nil
	}
	switch gap := in.Unmonitored; {
	case gap != nil:
		unmonitored := s
		unmonitored.Kind = incident.KindUnknown
		unmonitored.Problem = Sentence(gap.Text)
		unmonitored.Helps = fixOf(gap.Fix).String()
		out = append(out, unmonitored)
	case hasUnknownWait(in):
		s.Kind, s.Problem = incident.KindUnknown, "It is unknown how long messages have waited."
		out = append(out, s)
	}
	if in.Gap == nil || q.hasOtherLine(in.Gap) {
		return out
	}
	lead := "Unprotected: "
	s.Kind = incident.KindGap
	switch in.Protection {
	case rating.Partly:
		s.Kind, lead = incident.KindLimit, "Partly protected: "
	case rating.Unknown:
		lead = "Protection unknown: "
	default:
	}
	if protectionWords[in.Protection] != q.Protection { // a worse gap decides the queue's protection
		lead = "Limit of protection: "
	}
	s.Problem, s.Helps = Sentence(lead+in.Gap.Text), fixOf(in.Gap.Fix).String()
	return append(out, s)
}

// hasOtherLine reports whether a gap only repeats an incident, a hold or the gap of another instance. Its advice would mislead.
func (q *siteRow) hasOtherLine(g *apitype.Gap) bool {
	followsSilence := q.isOneSilent && g.MayFollowSilence()
	return g.Reason == rating.Held || g.Reason == rating.PeerInactive || followsSilence || followsOutage(g, q.isOneOut)
}
