package triage

import (
	"cmp"
	"slices"
	"time"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/backend/xmitq"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// Stall is a cluster channel for which messages have waited too long.
type Stall struct {
	*xmitq.Backlog
	Level apitype.StallLevel
	// Queues lists the protected queues that expect readers now, the longest wait first.
	Queues []StalledQueue
	// Others lists the unprotected queues whose messages have waited longer than the shortest max_wait.
	Others []xmitq.Waiting
	// HasOldGap is set if messages with unknown destinations may have waited that long.
	HasOldGap bool

	at time.Time // of the look
}

// StalledQueue describes the messages of one protected queue that wait for a channel.
type StalledQueue struct {
	Rule     *rule.Situation
	Row      *sample.Row // has only the queue's name, its clusters and this queue manager
	Messages int
	Wait     time.Duration
	Late     bool

	suspended []xmitq.Suspended
}

// TimedRules returns the acting availability rules on a queue manager.
func TimedRules(rules *rule.Set, qmgr string) (list []*rule.Situation) {
	if rules == nil {
		return nil
	}
	for _, s := range rules.Situations {
		if s.IsAvailability() && !s.Observe && s.Runs(qmgr) {
			list = append(list, s)
		}
	}
	return list
}

// ShortestMaxWait returns 0 without rules.
func ShortestMaxWait(rules []*rule.Situation) (shortest time.Duration) {
	for _, s := range rules {
		shortest = min(cmp.Or(shortest, s.MaxWait), s.MaxWait)
	}
	return shortest
}

// stallLevels lists the levels, worst first.
var stallLevels = []apitype.StallLevel{apitype.StallLate, apitype.StallUnknown, apitype.StallWarning}

// Stalls returns the stalled channels, worst first. It reads only the facts Way, Rules, Sample, QMgr, Observe and Standby.
func Stalls(f *Facts) (list []*Stall) {
	if f.Way == nil || len(f.Way.Backlogs) == 0 || f.Observe || f.Standby {
		return nil
	}
	rules := TimedRules(f.Rules, f.QMgr)
	if len(rules) == 0 {
		return nil
	}
	judge := stallJudge{
		qmgr: f.QMgr, at: f.Way.At, limit: ShortestMaxWait(rules), ruleOf: situations.AvailabilityOf(f.Rules, f.QMgr), aliases: aliasesByBase(f.Sample),
		destinations: f.Way.Destinations,
	}
	for i := range f.Way.Backlogs {
		if s := judge.stallOf(&f.Way.Backlogs[i]); s.Level != "" {
			list = append(list, s)
		}
	}
	slices.SortFunc(list, func(a, b *Stall) int {
		byLevel := cmp.Compare(slices.Index(stallLevels, a.Level), slices.Index(stallLevels, b.Level))
		return cmp.Or(byLevel, cmp.Compare(a.Channel, b.Channel), cmp.Compare(a.XmitQ, b.XmitQ))
	})
	return list
}

// aliasesByBase returns the names of the sampled aliases of each local queue.
func aliasesByBase(sample *sample.Observation) map[string][]string {
	if sample == nil {
		return nil
	}
	names := map[string][]string{}
	for i := range sample.Rows {
		if row := &sample.Rows[i]; row.Base != row.Queue && !row.Indirect {
			names[row.Base] = append(names[row.Base], row.Queue)
		}
	}
	return names
}

// stallJudge compares backlogs with the rules.
type stallJudge struct {
	qmgr         string
	at           time.Time
	limit        time.Duration // for messages without a rule
	ruleOf       func(*sample.Row) *rule.Situation
	aliases      map[string][]string
	destinations xmitq.Destinations
}

// stallOf returns a Stall without a Level if no message has waited too long.
func (j *stallJudge) stallOf(b *xmitq.Backlog) *Stall {
	s := &Stall{Backlog: b, at: j.at}
	for _, w := range b.Waiting {
		wait := j.at.Sub(w.Since)
		switch rule, row := j.protection(b, &w); {
		case rule == nil && wait > j.limit:
			s.Others = append(s.Others, w)
		case rule != nil && rule.Served.Includes(j.at):
			isLate := wait > rule.MaxWait && wasServedForMaxWait(rule, j.at)
			s.addQueue(StalledQueue{Rule: rule, Row: row, Messages: w.Messages, Wait: wait, Late: isLate, suspended: j.destinations.Suspended[w.Queue]})
		}
	}
	slices.SortStableFunc(s.Queues, func(a, b StalledQueue) int { return cmp.Compare(b.Wait, a.Wait) })
	s.HasOldGap = b.Gap != xmitq.NoGap && j.at.Sub(b.GapSince) > j.limit
	switch {
	case len(s.lateQueues()) > 0:
		s.Level = apitype.StallLate
	case s.HasOldGap && !b.Gap.IsRefusal():
		s.Level = apitype.StallUnknown
	case s.HasOldGap, len(s.Others) > 0, s.awaitsResolve():
		s.Level = apitype.StallWarning
	}
	return s
}

// namesOf returns a row for each name of a destination. A gateway has no instance, so the channel's clusters stand
// for those of the queue.
func (j *stallJudge) namesOf(b *xmitq.Backlog, w *xmitq.Waiting) (rows []*sample.Row) {
	names := []string{w.Queue}
	if w.Target != "" {
		names = append(names, w.Target)
	}
	names = append(names, j.aliases[cmp.Or(w.Target, w.Queue)]...)
	for _, name := range names {
		row := &sample.Row{Queue: name, Base: name, Clusters: b.Clusters}
		if len(b.Clusters) == 0 { // such a row matches the rules of all clusters
			row.Missing = []string{"CLUSTER", "CURDEPTH"}
		}
		rows = append(rows, row)
	}
	if target, isAlias := j.destinations.Aliases[b.Member].TargetOf(w); isAlias {
		rows = append(rows, &sample.Row{Queue: target.Queue, Base: target.Queue, Clusters: target.Clusters})
	}
	return rows
}

// protection returns the rule that protects a destination under any of its names, or nil.
func (j *stallJudge) protection(b *xmitq.Backlog, w *xmitq.Waiting) (*rule.Situation, *sample.Row) {
	for _, row := range j.namesOf(b, w) {
		rule := j.ruleOf(row)
		if rule == nil {
			continue
		}
		env := sample.Attributes{QUEUE: row.Queue, QMGR: j.qmgr}
		if i := slices.IndexFunc(row.Clusters, rule.Watch.Cluster.Match); i >= 0 {
			env.CLUSTER = row.Clusters[i]
		}
		row.Env = env
		return rule, row
	}
	return nil, nil
}

// wasServedForMaxWait reports whether the rule has expected readers during the whole last max_wait. Its hours have
// whole minutes.
func wasServedForMaxWait(rule *rule.Situation, now time.Time) bool {
	for at := now.Add(-rule.MaxWait); at.Before(now); at = at.Add(time.Minute) {
		if !rule.Served.Includes(at) {
			return false
		}
	}
	return true
}

// addQueue adds a queue, or merges it with the same queue under another name.
func (s *Stall) addQueue(q StalledQueue) {
	i := slices.IndexFunc(s.Queues, func(o StalledQueue) bool { return o.Row.Queue == q.Row.Queue })
	if i < 0 {
		s.Queues = append(s.Queues, q)
		return
	}
	known := &s.Queues[i]
	known.Messages += q.Messages
	known.Wait = max(known.Wait, q.Wait)
	known.Late = known.Late || q.Late
	known.suspended = slices.Concat(known.suspended, q.suspended)
}

func (s *Stall) lateQueues() []StalledQueue {
	return slices.DeleteFunc(slices.Clone(s.Queues), func(q StalledQueue) bool { return !q.Late })
}

func (s *Stall) otherMessages() (n int) {
	for i := range s.Others {
		n += s.Others[i].Messages
	}
	return n
}

// StalledChannels returns the stalls as the status lists them.
func StalledChannels(f *Facts) (list []apitype.StalledChannel) {
	for _, s := range Stalls(f) {
		remedy := s.remedy(f)
		c := apitype.StalledChannel{
			Channel: s.Channel, State: s.State, Member: s.Member, XmitQ: s.XmitQ, Level: s.Level, Queues: []apitype.WaitingQueue{},
			Others: s.otherMessages(), Problem: s.problem(), Helps: remedy.String(), Commands: remedy.commands(),
		}
		for _, q := range s.Queues {
			c.Queues = append(c.Queues, apitype.WaitingQueue{
				Queue: q.Row.Queue, Messages: q.Messages, WaitS: q.Wait.Seconds(), MaxWaitS: q.Rule.MaxWait.Seconds(), Late: q.Late,
			})
		}
		list = append(list, c)
	}
	return list
}
