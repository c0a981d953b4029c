package triage

import (
	"cmp"
	"slices"
	"time"

	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/util/wording"
)

// SiteMember is the report of one queue manager's daemon. Only QMgr is trusted, and Console is checked.
type SiteMember struct {
	QMgr string
	// Console is the URL of the member's console, without a trailing slash. It is "" if there is none to link to.
	Console string
	// Local is set for the daemon that shows the site.
	Local bool
	// Silence is the reason why the member's state is unknown, or "".
	Silence string
	// Awaited is set while the first request to the member is running.
	Awaited   bool
	Observes  bool
	Drained   *apitype.Drained
	Attention *apitype.Attention // nil if unknown
	// Instances and Queues are the member's guarded and other queues. For a silent member they date from SampledAt.
	Instances, Queues []apitype.GuardedInstance
	SampledAt         time.Time // zero if unknown
	Stalled           []apitype.StalledChannel
	Symptoms          []incident.Symptom // nil if unknown
	// SampleError is set if the daemon answers, but has no current sample.
	SampleError string
	Standby     bool
	Holds       []apitype.Held
	Warnings    []apitype.Warning
	Checks      []apitype.Check
	Slowdowns   []apitype.Slowdown

	wasDrained bool // another member knows that this silent one was drained
	// lastDrained is Facts.DrainedPeers of the local daemon, whose next poll may not have found a stop yet.
	lastDrained map[string][]string
}

func (m *SiteMember) isDrained() bool { return m.Drained != nil || m.wasDrained }

func (m *SiteMember) answers() bool { return m.Silence == "" && !m.Awaited }

// Site is the state of the queues on all members.
type Site struct {
	Headline Headline `json:"headline"`
	Members  int      `json:"members"`
	// Incidents is sorted worst first.
	Incidents []incident.Incident `json:"incidents"`
	// Standing lists the conditions that are no incidents, such as drains, holds and warnings.
	Standing []incident.Line `json:"standing"`
	// Coverage counts the members, and the queues by their protection.
	Coverage string `json:"coverage"`
	// Records has the verdict on each queue, worst first.
	Records []*apitype.QueueRecord `json:"-"`
	Counts  apitype.QueueCounts    `json:"queue_counts"`
	// Queues has the records of the guarded queues.
	Queues []SiteQueue `json:"queues"`
	// Problems lists the problems that need a person, each as the daemon that sees its cause describes it.
	Problems []SiteProblem `json:"problems"`
	// Open lists the open items of custom rules that need no person.
	Open []SiteProblem `json:"open,omitempty"`
	// Silent lists the members whose state is unknown, except the drained ones.
	Silent  []MemberNote  `json:"silent"`
	Drained []MemberNote  `json:"drained"`
	Stalled []SiteChannel `json:"stalled_channels"`

	awaited  []string          // the silent members that may still answer
	hearsay  []apitype.Concern // the problems that only the notes of peers show
	symptoms []incident.Symptom
	rows     []*siteRow // in the order of Records
	rowNamed map[string]*siteRow
	holds    sharedHolds
}

// Place is a queue manager with the address of its console.
type Place = apitype.Place

// MemberNote is a remark on one member.
type MemberNote struct {
	Place
	Note string `json:"note"`
}

// SiteProblem is a problem of one member that needs a person.
type SiteProblem struct {
	Place
	Item    string `json:"item"` // "" for a problem of the daemon
	Problem string `json:"problem"`
	Did     string `json:"did"`
	Helps   string `json:"helps"`
	// OfChannel is set if the list of stalled channels describes the problem too.
	OfChannel bool `json:"of_channel,omitempty"`

	isCustom bool // see apitype.Concern
}

// SiteChannel is a stalled channel, with the member that sends over it.
type SiteChannel struct {
	Place
	apitype.StalledChannel
}

// Name returns the channel's name, or that of its transmission queue if the channel is unknown.
func (c *SiteChannel) Name() string { return cmp.Or(c.Channel, c.XmitQ) }

// Condition returns late, unknown, or pending for a warning.
func (c *SiteChannel) Condition() apitype.Condition {
	switch c.Level {
	case apitype.StallLate:
		return apitype.ConditionLate
	case apitype.StallWarning:
		return apitype.ConditionPending
	case apitype.StallUnknown:
	}
	return apitype.ConditionUnknown
}

// JudgeSite combines the reports of all members.
func JudgeSite(members []SiteMember) *Site {
	members = slices.Clone(members)
	slices.SortStableFunc(members, func(x, y SiteMember) int { return cmp.Compare(x.QMgr, y.QMgr) })
	markDrained(members)
	s := &Site{
		Members: len(members), Problems: []SiteProblem{}, Silent: []MemberNote{}, Drained: []MemberNote{}, Stalled: []SiteChannel{},
	}
	for i := range members {
		s.addNotes(&members[i])
	}
	slices.SortStableFunc(s.Stalled, func(x, y SiteChannel) int { return cmp.Compare(x.Condition().Rank(), y.Condition().Rank()) })
	needYou := s.addProblems(members)
	s.holds = findSharedHolds(members)
	s.addQueues(members)
	s.Queues = s.guardedQueues()
	s.symptoms = siteSymptoms(s, members)
	s.Incidents, s.Standing = incident.Group(s.symptoms)
	s.Coverage = s.describeCoverage()
	s.Headline = siteHeadline(s, members, needYou)
	return s
}

// About returns the incidents and standing conditions of one item. Faults of a whole member count for each item.
func (s *Site) About(item string) ([]incident.Incident, []incident.Line) {
	return incident.Group(slices.DeleteFunc(slices.Clone(s.symptoms), func(x incident.Symptom) bool {
		isOfMember := x.Item == "" && x.Rule == "" && x.Level != incident.Standing
		return x.Item != item && !isOfMember
	}))
}

// markDrained marks the members whose daemons were stopped after a drain. Only their peers remember it.
func markDrained(members []SiteMember) {
	drained := map[string]bool{}
	for i := range members {
		for _, qmgrs := range members[i].lastDrained {
			for _, qmgr := range qmgrs {
				drained[qmgr] = true
			}
		}
		if a := members[i].Attention; a != nil {
			for _, qmgr := range a.DrainedPeers {
				drained[qmgr] = true
			}
		}
	}
	for i := range members {
		m := &members[i]
		m.wasDrained = drained[m.QMgr] && !m.answers()
	}
}

func (m *SiteMember) place() Place {
	return Place{QMgr: clipName(m.QMgr), Console: m.Console, Local: m.Local}
}

// addNotes adds a member to the lists below the table.
func (s *Site) addNotes(m *SiteMember) {
	switch {
	case m.Drained != nil && m.answers():
		s.Drained = append(s.Drained, MemberNote{m.place(), clipSentence(m.Drained.Summary())})
	case m.Drained != nil:
		s.Drained = append(s.Drained, MemberNote{m.place(), clipSentence(m.Drained.Summary() + "; " + m.Silence)})
	case m.wasDrained:
		s.Drained = append(s.Drained, MemberNote{m.place(), clipSentence("drained, and then stopped; " + m.Silence)})
	case m.Awaited:
		s.Silent = append(s.Silent, MemberNote{m.place(), "no answer yet"})
		s.awaited = append(s.awaited, clipName(m.QMgr))
	case !m.answers():
		s.Silent = append(s.Silent, MemberNote{m.place(), clipSentence(m.Silence)})
	}
	if !m.answers() {
		return
	}
	if a := m.Attention; a != nil {
		for i := range min(len(a.Open), MaxConcerns) {
			s.Open = append(s.Open, siteProblem(m.place(), &a.Open[i]))
		}
	}
	for i := range m.Stalled {
		s.Stalled = append(s.Stalled, SiteChannel{m.place(), clipChannel(m.Stalled[i])})
	}
}

// addProblems lists the problems that need a person, and returns their number. A problem counts once, although the
// daemons of all instances of its queue report it.
func (s *Site) addProblems(members []SiteMember) (needYou int) {
	named, isSettled := map[string]*SiteMember{}, map[string]bool{}
	var hearsay []apitype.Concern
	for i := range members {
		m := &members[i]
		named[m.QMgr] = m
		own := m.ownProblems()
		needYou += own
		isSettled[m.QMgr] = own > 0 || (m.Local && m.answers()) // no peer has newer news of the local daemon
		if !m.answers() || m.Attention == nil {
			continue
		}
		for _, c := range m.Attention.Problems[:min(len(m.Attention.Problems), MaxConcerns)] {
			if c.QMgr == m.QMgr {
				s.addProblem(m.place(), &c, m.Stalled)
			} else {
				hearsay = append(hearsay, c)
			}
		}
	}
	seen := map[[2]string]bool{}
	for i := range hearsay {
		c := &hearsay[i]
		key := [2]string{c.QMgr, c.Item}
		if isSettled[c.QMgr] || seen[key] {
			continue
		}
		seen[key] = true
		needYou++
		s.hearsay = append(s.hearsay, *c)
		s.addProblem(cmp.Or(named[c.QMgr], &SiteMember{QMgr: c.QMgr}).place(), c, nil)
	}
	return needYou
}

func (s *Site) addProblem(at Place, c *apitype.Concern, stalled []apitype.StalledChannel) {
	p := siteProblem(at, c)
	p.OfChannel = repeatsStall(c, stalled)
	s.Problems = append(s.Problems, p)
}

// repeatsStall reports whether a member's list of stalled channels has a problem too.
func repeatsStall(c *apitype.Concern, stalled []apitype.StalledChannel) bool {
	isOfChannel := c.Code == catalog.Stalled || c.Code == catalog.LateOnTheWay
	return isOfChannel && len(stalled) > 0
}

func siteProblem(at Place, c *apitype.Concern) SiteProblem {
	problem := cmp.Or(c.Problem, Sentence(c.Note))
	p := SiteProblem{Place: at, Item: clipName(c.Item), Problem: memberAdvice(problem, at.QMgr), Did: clipSentence(c.Did), Helps: memberAdvice(c.Helps, at.QMgr)}
	p.isCustom = c.Custom
	return p
}

// maxCounted limits the problems that one member may claim, so that the sum cannot overflow.
const maxCounted = 1_000_000

// ownProblems counts the member's problems that need a person. Late messages are one, whatever the member's own count is.
func (m *SiteMember) ownProblems() int {
	if !m.answers() {
		return 0
	}
	if m.Attention != nil && m.Attention.NeedYou > 0 {
		return min(m.Attention.NeedYou, maxCounted)
	}
	lateHere := slices.ContainsFunc(m.Instances, func(in apitype.GuardedInstance) bool { return in.Condition == apitype.ConditionLate })
	lateOnTheWay := slices.ContainsFunc(m.Stalled, func(c apitype.StalledChannel) bool { return c.Level == apitype.StallLate })
	if lateHere || lateOnTheWay {
		return 1
	}
	return 0
}

// OwnMember returns the report of the daemon itself. It needs the facts of all items.
func OwnMember(j *Judgement) SiteMember {
	m := SiteMember{
		QMgr: j.QMgr, Local: true, Observes: j.Observe, Drained: apitype.DrainedOf(j.Drain),
		Attention: j.Attention(), SampledAt: j.Runner.SampledAt, Stalled: StalledChannels(&j.Facts),
		Symptoms: j.Symptoms(), Standby: j.Standby, Warnings: j.Warnings, Checks: j.Checks, Slowdowns: j.Slowdowns, lastDrained: j.DrainedPeers,
	}
	m.Instances, m.Queues = localInstances(j)
	for i := range j.Holds {
		m.Holds = append(m.Holds, apitype.HeldOf(&j.Holds[i]))
	}
	switch {
	case j.Standby:
		m.Silence = "only the daemon on the standby host answers"
	case !seesQueueManager(j):
		m.Silence = "the queue manager does not answer its daemon"
		m.SampleError = cmp.Or(j.Runner.SampleErr, "No sample has succeeded yet.")
	}
	return m
}

// seesQueueManager reports whether the daemon has a current sample.
func seesQueueManager(j *Judgement) bool {
	isCurrent := j.Runner.SampleErr == "" && !j.SampleIsLate()
	return !j.Standby && !j.Runner.SampledAt.IsZero() && isCurrent
}

// The longest texts of a member that the site shows, in characters.
const (
	maxNameLength     = 64
	maxSentenceLength = 800
)

func clipName[T ~string](text T) T    { return T(wording.Clip(string(text), maxNameLength)) }
func clipSentence(text string) string { return wording.Clip(text, maxSentenceLength) }

func clipChannel(c apitype.StalledChannel) apitype.StalledChannel {
	for _, name := range []*string{&c.Channel, &c.State, &c.Member, &c.XmitQ} {
		*name = clipName(*name)
	}
	c.Level = clipName(c.Level)
	c.Problem = clipSentence(c.Problem)
	c.Helps = clipSentence(c.Helps)
	return c
}
