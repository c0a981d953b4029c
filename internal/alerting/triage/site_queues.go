package triage

import (
	"cmp"
	"slices"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/protection/rating"
)

// SiteQueue is one row of the table of the site. Unknown values are null.
type SiteQueue struct {
	Queue string `json:"queue"`
	// Condition is the worst one among the instances, and among the channels for which messages of the queue wait.
	Condition apitype.Condition `json:"condition"`
	// Protection is the worst one among the instances: unprotected, unknown, off, partly or protected.
	Protection rating.State `json:"protection"`
	// ByFormula is set if only formulas protect the queue on some member. They may miss a reader that hangs.
	ByFormula bool `json:"by_formula,omitempty"`
	// Gap is the reason for Protection, on the queue manager GapOn. Both are left out for a protected queue.
	Gap   *apitype.Gap `json:"gap,omitempty"`
	GapOn string       `json:"gap_on,omitempty"`
	// MaxWaitS is the shortest max_wait of any instance, in seconds.
	MaxWaitS *float64 `json:"max_wait_s"`
	// WaitS is the longest known wait in seconds, on an instance or for a channel. WaitsAt names that place.
	WaitS   *float64 `json:"wait_s"`
	WaitsAt string   `json:"waits_at"`
	// WaitIsPartial is set if the wait on some instance is unknown.
	WaitIsPartial bool `json:"wait_is_partial"`
	// Instances is sorted worst first.
	Instances []SiteInstance `json:"instances"`

	hasActingRule bool // on some member, even a silent one
	lacksRule     bool // on a member that answers
	isOneOut      bool // see followsOutage
	isOneSilent   bool
	reports       []instanceReport // of the acting daemons that answer
}

type instanceReport struct {
	qmgr     string
	instance *apitype.GuardedInstance
}

// SiteInstance is one instance in the table of the site.
type SiteInstance struct {
	Place
	Condition apitype.Condition `json:"condition"`
	// State describes the instance in a few words, such as "unserved, lowered".
	State string `json:"state"`
	Depth *int   `json:"CURDEPTH"`
	// Works is set if the instance is normal, and known to be read. For Unserved, see SiteMember.Unserved.
	Works    bool `json:"-"`
	Unserved bool `json:"-"`
	Drained  bool `json:"-"`
	// Note completes State under a formula, which reports no state of service.
	Note string `json:"-"`

	isAsked bool // its queue manager is among the members
	mayHang bool // it has a reader, and messages of unknown age
}

// protectionStates lists the states of protection, worst first.
var protectionStates = []rating.State{rating.Unprotected, rating.Unknown, rating.TurnedOff, rating.Partly, rating.Protected}

// queueTable builds the rows of the site.
type queueTable struct {
	members map[string]*SiteMember
	rows    map[string]*SiteQueue
	// named holds, for each queue, the queue managers that some member names as having an instance.
	named map[string]map[string]bool
}

// siteQueues returns the rows of the table, worst first.
func siteQueues(members []SiteMember, stalled []SiteChannel) []SiteQueue {
	t := queueTable{members: map[string]*SiteMember{}, rows: map[string]*SiteQueue{}, named: map[string]map[string]bool{}}
	for i := range members {
		m := &members[i]
		t.members[m.QMgr] = m
		unserved := m.Unserved()
		for k := range m.Instances {
			t.addInstance(m, &m.Instances[k], unserved[m.Instances[k].Queue])
		}
	}
	for i := range stalled {
		t.addChannel(&stalled[i])
	}
	out := make([]SiteQueue, 0, len(t.rows))
	for name, row := range t.rows {
		t.addUnreported(row, t.named[name])
		slices.SortFunc(row.Instances, func(x, y SiteInstance) int {
			return cmp.Or(cmp.Compare(x.Condition.Rank(), y.Condition.Rank()), cmp.Compare(x.QMgr, y.QMgr))
		})
		out = append(out, *row)
	}
	slices.SortFunc(out, func(x, y SiteQueue) int {
		return cmp.Or(cmp.Compare(x.rank(), y.rank()), cmp.Compare(y.overrun(), x.overrun()), cmp.Compare(x.Queue, y.Queue))
	})
	return out
}

func (t *queueTable) row(queue string) *SiteQueue {
	if t.rows[queue] == nil {
		t.rows[queue] = &SiteQueue{Queue: clipName(queue), Condition: apitype.ConditionNormal, Protection: rating.Protected, Instances: []SiteInstance{}}
		t.named[queue] = map[string]bool{}
	}
	return t.rows[queue]
}

func (t *queueTable) addInstance(m *SiteMember, in *apitype.GuardedInstance, isUnserved bool) {
	row := t.row(in.Queue)
	for _, qmgr := range in.Others[:min(len(in.Others), maxOthers)] {
		t.named[in.Queue][qmgr] = true
	}
	row.addLimit(in.MaxWaitS)
	if !m.Observes && !isObserveGap(in.Gap) {
		row.hasActingRule = true
	}
	if !m.answers() { // the values are old
		t.named[in.Queue][m.QMgr] = true
		return
	}
	condition := in.Condition
	if condition.Rank() < 0 {
		condition = apitype.ConditionUnknown
	}
	instance := SiteInstance{Place: m.place(), Condition: condition, State: describeInstance(m, in, condition), Depth: in.Depth, Drained: m.isDrained()}
	if condition != apitype.ConditionUnknown {
		instance.describeReading(in, isUnserved)
	}
	row.add(instance)
	row.isOneOut = row.isOneOut || in.Lowered || m.isDrained()
	row.ByFormula = row.ByFormula || in.ByFormula
	row.addWait(in.WaitS, "on "+clipName(m.QMgr))
	if m.Observes {
		row.addProtection(rating.TurnedOff, &gapOfObserver, m.QMgr)
		return
	}
	row.addProtection(protectionOf(m, in), in.Gap, m.QMgr)
	row.reports = append(row.reports, instanceReport{m.QMgr, in})
}

// protectionOf returns the protection of an instance. A daemon that observes has no acting rule that could fail.
func protectionOf(m *SiteMember, in *apitype.GuardedInstance) rating.State {
	switch state := in.Protection; {
	case m.Observes:
		return rating.TurnedOff
	case slices.Contains(protectionStates, state):
		return state
	}
	return rating.Unknown
}

// addChannel counts the waits on a transmission queue.
func (t *queueTable) addChannel(c *SiteChannel) {
	for _, q := range c.Queues {
		row := t.row(q.Queue)
		row.hasActingRule = true
		row.addLimit(&q.MaxWaitS)
		row.addWait(&q.WaitS, "on "+c.QMgr+", for "+c.Name())
		if q.Late {
			row.Condition = apitype.ConditionLate
		} else {
			row.Condition = row.Condition.Worse(apitype.ConditionPending)
		}
	}
}

// addUnreported adds the instances that only other members know.
func (t *queueTable) addUnreported(row *SiteQueue, named map[string]bool) {
	if len(row.Instances) == 0 {
		row.addProtection(rating.Unknown, nil, "")
	}
	for i := range row.Instances {
		delete(named, row.Instances[i].QMgr)
	}
	for qmgr := range named {
		row.WaitIsPartial = true
		m := t.members[qmgr]
		if m == nil { // its daemon is not among the chosen members, or there is none
			row.Instances = append(row.Instances, SiteInstance{Place: Place{QMgr: clipName(qmgr)}, Condition: apitype.ConditionUnknown, State: stateNotAsked})
			continue
		}
		row.add(SiteInstance{Place: m.place(), Condition: apitype.ConditionUnknown, State: describeUnreported(m), Drained: m.isDrained()})
		if m.answers() {
			row.lacksRule = true
			continue
		}
		row.isOneOut, row.isOneSilent = true, true
		row.addProtection(rating.Unknown, nil, "")
	}
}

func (q *SiteQueue) add(in SiteInstance) {
	in.isAsked = true
	q.Instances = append(q.Instances, in)
	q.Condition = q.Condition.Worse(in.Condition)
}

// maxSeconds limits the times that a member may claim, so that they fit a Duration.
const maxSeconds = 1e9

func (q *SiteQueue) addLimit(maxWaitS *float64) {
	if maxWaitS == nil || *maxWaitS <= 0 {
		return
	}
	if q.MaxWaitS == nil || *maxWaitS < *q.MaxWaitS {
		q.MaxWaitS = new(min(*maxWaitS, maxSeconds))
	}
}

func (q *SiteQueue) addWait(waitS *float64, place string) {
	if waitS == nil || *waitS < 0 {
		q.WaitIsPartial = true
		return
	}
	if q.WaitS != nil && *waitS <= *q.WaitS {
		return
	}
	q.WaitS = new(min(*waitS, maxSeconds))
	if *waitS >= 1 {
		q.WaitsAt = place
	}
}

func (q *SiteQueue) addProtection(state rating.State, gap *apitype.Gap, qmgr string) {
	if slices.Index(protectionStates, state) >= slices.Index(protectionStates, q.Protection) {
		return
	}
	q.Protection = state
	q.Gap, q.GapOn = nil, ""
	if gap != nil {
		q.Gap = &apitype.Gap{Reason: clipName(gap.Reason), Level: clipName(gap.Level), Text: clipSentence(gap.Text), Fix: memberAdvice(gap.Fix, qmgr)}
		q.GapOn = clipName(qmgr)
	}
}

// OnlyObserved reports whether the queue's protection is off because a rule or a daemon only observes.
func (q *SiteQueue) OnlyObserved() bool {
	if q.Protection == rating.Unknown {
		return !q.hasActingRule
	}
	return q.Protection == rating.TurnedOff && isObserveGap(q.Gap)
}

func isObserveGap(g *apitype.Gap) bool { return g != nil && g.Reason == rating.Observe }

// rank orders the rows. A rule that cannot work is worse than an outage that is being handled. Healthy queues that nobody
// has protected yet come last.
func (q *SiteQueue) rank() int {
	protectionRank := slices.Index(protectionStates, q.Protection)
	if q.OnlyObserved() {
		protectionRank = len(protectionStates)
	}
	conditionRank := q.Condition.Rank()
	if q.Protection == rating.Unprotected {
		conditionRank = min(conditionRank, apitype.ConditionUnknown.Rank())
	}
	return conditionRank*(len(protectionStates)+1) + protectionRank
}

// overrun returns the longest wait as a multiple of max_wait, for a row that needs a person. The other rows keep
// their places, although their waits change.
func (q *SiteQueue) overrun() float64 {
	if GroupOf(q.Condition) != GroupNeedsYou || q.WaitS == nil || q.MaxWaitS == nil {
		return 0
	}
	return *q.WaitS / *q.MaxWaitS
}

// IsProtectedByFormula reports whether the queue's rules can work, but are only formulas on some member.
func (q *SiteQueue) IsProtectedByFormula() bool {
	return q.ByFormula && q.Protection == rating.Protected
}

// LacksSpare reports whether the queue is unprotected only because its other instances have an outage.
func (q *SiteQueue) LacksSpare() bool { return isUnprotected(q) && q.lacksFallback() }

func (q *SiteQueue) lacksFallback() bool { return followsOutage(q.Gap, q.isOneOut) }

// UnprotectedOn lists the queues of a member whose acting rules cannot work.
func UnprotectedOn(m *SiteMember) (queues []string) {
	for i := range m.Instances {
		if protectionOf(m, &m.Instances[i]) == rating.Unprotected {
			queues = append(queues, m.Instances[i].Queue)
		}
	}
	return queues
}
