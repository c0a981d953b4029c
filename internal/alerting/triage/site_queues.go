package triage

import (
	"cmp"
	"maps"
	"slices"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/protection/rating"
)

// siteRow is the record of a queue, with the facts from which JudgeSite derives it.
type siteRow struct {
	apitype.QueueRecord

	state       rating.State    // the worst one among the instances
	named       map[string]bool // the queue managers that some member names as having an instance
	isOneOut    bool            // see followsOutage
	isOneSilent bool
	reports     []instanceReport // of the guarded instances whose daemons act and answer
	unruled     []string         // the members that answer, and have an instance that no rule guards
	unasked     []string         // the queue managers with an instance that are not among the members
}

type instanceReport struct {
	qmgr     string
	instance *apitype.GuardedInstance
}

// queueTable builds the rows of the site.
type queueTable struct {
	members map[string]*SiteMember
	rows    map[string]*siteRow
}

// addQueues makes the record of each queue, sorts the records worst first, and counts them.
func (s *Site) addQueues(members []SiteMember) {
	t := queueTable{members: map[string]*SiteMember{}, rows: map[string]*siteRow{}}
	for i := range members {
		t.members[members[i].QMgr] = &members[i]
		t.addGuarded(&members[i])
	}
	for i := range members {
		t.addUnguarded(&members[i])
	}
	for i := range s.Stalled {
		t.addChannel(&s.Stalled[i])
	}
	for i := range s.Problems {
		if queue := queueOf(s.Problems[i].Item); queue != "" {
			t.row(queue).worsen(apitype.ConditionNeedsYou, apitype.QueueCritical)
		}
	}
	for _, row := range t.rows {
		t.addUnreported(row)
		row.concludeProtection(s.holds)
		slices.Sort(row.Clusters)
		slices.Sort(row.Rules)
		slices.SortFunc(row.Instances, func(x, y apitype.InstanceRecord) int {
			return cmp.Or(cmp.Compare(StatusRank(x.Status), StatusRank(y.Status)), cmp.Compare(x.Condition.Rank(), y.Condition.Rank()), cmp.Compare(x.QMgr, y.QMgr))
		})
		s.rows = append(s.rows, row)
	}
	slices.SortFunc(s.rows, worstRowFirst)
	s.rowNamed = t.rows
	s.Counts = apitype.QueueCounts{Status: map[apitype.QueueStatus]int{}, Protection: map[apitype.QueueProtection]int{}}
	for _, row := range s.rows {
		s.Records = append(s.Records, &row.QueueRecord)
		s.Counts.Status[row.Status]++
		s.Counts.Protection[row.Protection]++
	}
	delete(s.Counts.Status, "")
	delete(s.Counts.Protection, "")
}

// Record returns the record of a queue, or nil if no member reports the queue.
func (s *Site) Record(queue string) *apitype.QueueRecord {
	if row := s.rowNamed[queue]; row != nil {
		return &row.QueueRecord
	}
	return nil
}

func (t *queueTable) row(queue string) *siteRow {
	if t.rows[queue] == nil {
		record := apitype.QueueRecord{Queue: clipName(queue), Condition: apitype.ConditionNormal, Instances: []apitype.InstanceRecord{}}
		t.rows[queue] = &siteRow{QueueRecord: record, state: rating.Protected}
	}
	return t.rows[queue]
}

// addGuarded adds the instances of a member whose rules protect them, or would.
func (t *queueTable) addGuarded(m *SiteMember) {
	diagnosed := m.diagnosedReaders()
	for i := range m.Instances {
		in := &m.Instances[i]
		row := t.row(in.Queue)
		row.Guarded = true
		if row.named == nil {
			row.named = map[string]bool{}
		}
		for _, qmgr := range in.Others[:min(len(in.Others), maxOthers)] {
			row.named[qmgr] = true
		}
		row.addLimit(in.MaxWaitS)
		row.Hours = cmp.Or(row.Hours, clipSentence(in.Hours))
		row.addInstance(m, in, reportedInstance(m, in, diagnosed[in.Queue]))
		if !m.answers() {
			row.addSilence(m)
			continue
		}
		row.isOneOut = row.isOneOut || in.Lowered || m.isDrained()
		row.ByFormula = row.ByFormula || in.ByFormula
		if m.Observes { // it has no acting rule that could fail
			row.addProtection(rating.TurnedOff, &gapOfObserver, m.QMgr)
			continue
		}
		row.addProtection(in.Protection, in.Gap, m.QMgr)
		row.reports = append(row.reports, instanceReport{m.QMgr, in})
	}
}

// addUnguarded adds the other queues of a member.
func (t *queueTable) addUnguarded(m *SiteMember) {
	for i := range m.Queues {
		in := &m.Queues[i]
		row := t.row(in.Queue)
		record := unguardedInstance(m, in)
		switch {
		case row.named[m.QMgr]: // another member guards the queue, but no rule judges this reader
			record.Condition = record.Condition.Worse(apitype.ConditionUnknown)
			record.Status = statusOf(record.Condition, in.Depth)
			record.State = describeUnreported(m)
			row.addMissingRule(m)
		case !row.Guarded && (in.Gap != nil || len(in.Clusters) > 0):
			row.addProtection(rating.TurnedOff, in.Gap, m.QMgr)
		}
		row.addInstance(m, in, record)
	}
}

// addInstance adds an instance with its numbers.
func (q *siteRow) addInstance(m *SiteMember, in *apitype.GuardedInstance, record apitype.InstanceRecord) {
	q.Instances = append(q.Instances, record)
	q.worsen(record.Condition, record.Status)
	q.Clusters = addNames(q.Clusters, in.Clusters)
	q.Rules = addNames(q.Rules, in.Rules)
	q.Messages = addCount(q.Messages, in.Depth)
	q.Readers = addCount(q.Readers, record.Readers)
	q.SumsArePartial = q.SumsArePartial || record.Depth == nil || record.Readers == nil
	if !m.answers() || in.WaitS == nil || *in.WaitS < 0 {
		q.WaitIsPartial = true
	} else if q.isLongerWait(*in.WaitS) {
		q.setWait(*in.WaitS, "on "+record.QMgr)
	}
}

// addChannel counts the waits on a transmission queue.
func (t *queueTable) addChannel(c *SiteChannel) {
	for _, q := range c.Queues {
		row := t.row(q.Queue)
		row.Guarded = true
		row.addLimit(&q.MaxWaitS)
		if row.isLongerWait(q.WaitS) {
			row.setWait(q.WaitS, "on "+c.QMgr+", for "+c.Name())
		}
		if q.Late {
			row.worsen(apitype.ConditionLate, apitype.QueueCritical)
		} else {
			row.worsen(apitype.ConditionPending, apitype.QueueWarning)
		}
		if row.named == nil { // no member reports a guarded instance
			row.addProtection(rating.Unknown, nil, "")
		}
	}
}

// addUnreported adds the instances that only other members know.
func (t *queueTable) addUnreported(row *siteRow) {
	for i := range row.Instances {
		delete(row.named, row.Instances[i].QMgr)
	}
	for _, qmgr := range slices.Sorted(maps.Keys(row.named)) {
		row.WaitIsPartial, row.SumsArePartial = true, true
		in := apitype.InstanceRecord{Status: apitype.QueueUnknown, Condition: apitype.ConditionUnknown, Reader: apitype.ReaderUnknown}
		if m := t.members[qmgr]; m != nil {
			in.Place, in.State, in.Drained = m.place(), describeUnreported(m), m.isDrained()
			row.worsen(in.Condition, in.Status)
			row.addMissingRule(m)
		} else { // its daemon is not among the chosen members, or there is none
			in.QMgr, in.State = clipName(qmgr), "not asked"
			row.unasked = append(row.unasked, in.QMgr)
		}
		row.Instances = append(row.Instances, in)
	}
}

func (q *siteRow) worsen(c apitype.Condition, status apitype.QueueStatus) {
	q.Condition = q.Condition.Worse(c)
	if StatusRank(status) < StatusRank(q.Status) {
		q.Status = status
	}
}

// Limits of the values that a member may claim. They keep sums and durations in range, and pages small.
const (
	maxSeconds = 1e9
	maxCount   = 999_999_999
	maxNames   = 32
)

func addCount(sum, n *int) *int {
	if n == nil {
		return sum
	}
	total := min(max(*n, 0), maxCount)
	if sum != nil {
		total += *sum
	}
	return &total
}

func addNames(list, names []string) []string {
	for _, name := range names {
		if name = clipName(name); len(list) < maxNames && !slices.Contains(list, name) {
			list = append(list, name)
		}
	}
	return list
}

func (q *siteRow) addLimit(maxWaitS *float64) {
	if maxWaitS == nil || *maxWaitS <= 0 {
		return
	}
	if q.MaxWaitS == nil || *maxWaitS < *q.MaxWaitS {
		q.MaxWaitS = new(min(*maxWaitS, maxSeconds))
	}
}

func (q *siteRow) isLongerWait(waitS float64) bool {
	return waitS >= 0 && (q.WaitS == nil || waitS > *q.WaitS)
}

func (q *siteRow) setWait(waitS float64, place string) {
	q.WaitS = new(min(waitS, maxSeconds))
	if waitS >= 1 {
		q.WaitsAt = place
	}
}

// StatusRank orders statuses, worst first. A queue without a rule comes last.
func StatusRank(s apitype.QueueStatus) int { return rankIn(apitype.QueueStatuses, s) }

// ProtectionRank orders the words for protection, worst first. A queue without a cluster comes last.
func ProtectionRank(p apitype.QueueProtection) int { return rankIn(apitype.QueueProtections, p) }

// rankIn returns the index of a value, or the length of the list if it lacks the value.
func rankIn[T comparable](list []T, value T) int {
	if i := slices.Index(list, value); i >= 0 {
		return i
	}
	return len(list)
}

// worstRowFirst orders the rows. Among the healthy queues, those without an acting rule come last.
func worstRowFirst(x, y *siteRow) int {
	if c := cmp.Or(cmp.Compare(StatusRank(x.Status), StatusRank(y.Status)), cmp.Compare(x.faultRank(), y.faultRank())); c != 0 {
		return c
	}
	return cmp.Or(
		falseFirst(!x.Guarded, !y.Guarded), falseFirst(x.isOnlyObserved(), y.isOnlyObserved()),
		cmp.Compare(rankIn(protectionStates, x.state), rankIn(protectionStates, y.state)),
		cmp.Compare(y.overrun(), x.overrun()), cmp.Compare(x.Queue, y.Queue),
	)
}

// faultRank orders the rows of one status. It is equal for all that are ok.
func (q *siteRow) faultRank() int {
	if q.Status == apitype.QueueOK {
		return 0
	}
	return q.Condition.Rank()
}

// overrun returns the longest wait as a multiple of max_wait, for a critical row. The other rows keep
// their places, although their waits change.
func (q *siteRow) overrun() float64 {
	if q.Status != apitype.QueueCritical || q.WaitS == nil || q.MaxWaitS == nil {
		return 0
	}
	return *q.WaitS / *q.MaxWaitS
}
