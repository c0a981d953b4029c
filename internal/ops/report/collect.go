package report

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/internal/ops/replay"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/sample"
)

// maxQueues limits the queues of a part.
const maxQueues = 50_000

// collector reduces the samples of one daemon to timelines. Its memory does not grow with the number of
// samples.
type collector struct {
	rules     ruleIndex
	only      []string // see Sources.Queues
	assessor  situations.Assessor
	timelines timelines
	queues    map[string]*localQueue
	// names and byRow belong to the rows of the last sample. A queue is nil if the report ignores it.
	names []string
	byRow []*localQueue

	sampled     []Span // the last span has no end yet
	last, every int64  // the time of the last good sample, and its interval
	lastFailure error  // of a sample in the period
	repository  bool   // the last sample reached a full repository, so an instance that it lacks is deleted
	tooMany     bool
	// hasShare is set once a row has SHARE. Earlier releases recorded NOSHARE for all queues unless a rule
	// needed that attribute from IBM MQ.
	hasShare bool
}

// localQueue is the state of one queue. It has no timelines until it is in a cluster or a rule acts on it.
type localQueue struct {
	row       sample.Row // without values; for matching rules
	history   *situations.ServiceHistory
	instances []*timeline // the local one first
	present   bool        // the last sample had a row
	// waits is a timeline whose state is unserved while a message is late, and unknown without MONQ.
	waits       *timeline
	longestWait time.Duration
	waiting     bool // a message waited at the last sample
}

func newCollector(p Period, rules ruleIndex) *collector {
	return &collector{rules: rules, queues: map[string]*localQueue{}, timelines: timelines{period: p.span(), limit: maxSpans, most: maxSpans}}
}

// add processes the next record.
func (c *collector) add(r *replay.Record) {
	obs, period := r.Observation, c.timelines.period
	at := obs.At.UnixMilli()
	switch {
	case at > period.To:
		c.assessor = situations.Assessor{} // the next sample within the period must not continue the last one
		return
	case obs.Err != nil:
		if at >= period.From {
			c.lastFailure = obs.Err
		}
		return
	case obs.Woken:
		c.addWoken(r)
		return
	}
	continues := c.assessor.Begin(&r.Sampled)
	if !continues {
		c.interrupt(at)
	}
	c.last = at
	c.every = r.Every.Milliseconds()
	c.repository = obs.Repository
	c.align(obs)
	for i, q := range c.byRow {
		switch {
		case q == nil:
		case !continues || r.Changed[i]:
			c.takeDefinitions(q, &obs.Rows[i])
			c.assess(q, &obs.Rows[i])
		case q.history != nil && !c.assessor.Skip(q.history):
			c.assess(q, &obs.Rows[i])
		case q.waiting:
			c.takeWait(q)
		}
	}
	c.timelines.compact()
}

// addWoken assesses the few rows of a woken sample. It never begins a span, because it lacks the other queues.
func (c *collector) addWoken(r *replay.Record) {
	obs, assessor := r.Observation, c.assessor
	if !assessor.Begin(&r.Sampled) {
		return
	}
	c.assessor, c.last = assessor, obs.At.UnixMilli()
	for i := range obs.Rows {
		if q := c.queues[obs.Rows[i].Queue]; q != nil && q.present {
			c.assess(q, &obs.Rows[i])
		}
	}
}

// end returns the time until which the last sample applies.
func (c *collector) end() int64 { return c.last + c.every }

// interrupt ends the current span of continuous samples and begins a new one.
func (c *collector) interrupt(at int64) {
	if n := len(c.sampled); n > 0 {
		c.sampled[n-1].To = c.end()
		c.timelines.interrupt(c.end(), at)
	}
	c.sampled = append(c.sampled, Span{From: at})
	for _, q := range c.queues {
		if q.history != nil {
			q.history.Interrupt()
		}
	}
}

// align finds the queue of each row. Most samples have the same rows as the last one.
func (c *collector) align(obs *sample.Observation) {
	same := len(obs.Rows) == len(c.names)
	for i := 0; same && i < len(c.names); i++ {
		same = obs.Rows[i].Queue == c.names[i]
	}
	if same {
		return
	}
	for _, q := range c.queues {
		q.present = false
	}
	c.names, c.byRow = c.names[:0], c.byRow[:0]
	for i := range obs.Rows {
		c.names, c.byRow = append(c.names, obs.Rows[i].Queue), append(c.byRow, c.queueOf(&obs.Rows[i]))
	}
	for name, q := range c.queues {
		switch {
		case q.present:
		case q.history == nil:
			delete(c.queues, name)
		default:
			c.markMissing(q, obs.Complete)
		}
	}
}

func (c *collector) queueOf(row *sample.Row) *localQueue {
	if row.System || row.Dynamic || row.Transmission || row.Absent {
		return nil
	}
	q := c.queues[row.Queue]
	if q == nil {
		if len(c.only) > 0 && !slices.Contains(c.only, row.Queue) {
			return nil
		}
		if len(c.queues) >= maxQueues {
			c.tooMany = true
			return nil
		}
		q = &localQueue{}
		c.queues[row.Queue] = q
	}
	q.present = true
	return q
}

// markMissing records that a sample lacks a queue.
func (c *collector) markMissing(q *localQueue, deleted bool) {
	q.history.Interrupt()
	c.takeWait(q)
	for _, t := range q.instances {
		c.timelines.set(t, c.last, sample.ServiceUnknown, 0)
	}
	if local := q.instances[0]; deleted && !local.Deleted {
		local.Deleted, local.Seen = true, c.last
	}
}

func (c *collector) assess(q *localQueue, row *sample.Row) {
	if q.history != nil {
		state, depth := c.assessor.Assess(q.history, withKnownGet(row))
		c.timelines.set(q.instances[0], c.last, state, depth)
		c.takeWait(q)
	}
}

// takeWait records the wait of the local instance at the last sample.
func (c *collector) takeWait(q *localQueue) {
	w, state := c.assessor.Waiting(q.history), sample.ServiceUnknown
	if w.Late {
		state = sample.ServiceUnserved
	} else if w.Measured {
		state = sample.ServiceServed
	}
	c.timelines.set(q.waits, c.last, state, 0)
	q.waiting = w.Age > 0
	if c.last >= c.timelines.period.From {
		q.longestWait = max(q.longestWait, w.Age)
	}
}

// withKnownGet corrects a row from an earlier release, which recorded GET(DISABLED) unless a rule needed GET
// from IBM MQ. Such a row also lacks DEFBIND and MAXDEPTH.
func withKnownGet(row *sample.Row) *sample.Row {
	if env, ok := row.QueueAttrs(); !ok || env.GET != sample.Disabled || env.DEFBIND != "" || env.MAXDEPTH != 0 {
		return row
	}
	corrected := *row
	corrected.Missing = append(slices.Clone(row.Missing), "GET")
	corrected.BaseGetDisabled = false
	return &corrected
}

// takeDefinitions reads everything in a row except the service state of the local instance.
func (c *collector) takeDefinitions(q *localQueue, row *sample.Row) {
	env, ok := row.QueueAttrs()
	readable := ok && !slices.Contains(row.Missing, "CLWLPRTY")
	if readable && (q.row.Queue == "" || q.row.Type != row.Type || !slices.Equal(q.row.Clusters, row.Clusters)) {
		q.row = sample.Row{Queue: row.Queue, Type: row.Type, Clusters: row.Clusters}
		rule := c.rules.of(&q.row)
		if q.history == nil && (len(row.Clusters) > 0 || rule != nil) {
			q.history, q.instances = situations.NewServiceHistory(rule), []*timeline{c.timelines.add(c.rules.qmgr)}
			q.waits = c.timelines.add(c.rules.qmgr)
		}
	}
	if q.history == nil {
		return
	}
	if readable {
		row, q.row.InstancesKnown = withKnownGet(row), row.InstancesKnown
		c.hasShare = c.hasShare || env.SHARE == "YES"
		q.instances[0].Definition = Definition{
			Seen: c.last, Priority: env.CLWLPRTY, Rank: env.CLWLRANK, DefBind: env.DEFBIND, Triggered: row.CanTrigger(),
			NoShare:     row.Type == "QLOCAL" && env.SHARE == "NO" && !slices.Contains(row.Missing, "SHARE"),
			GetDisabled: row.GetDisabled(),
		}
		// If UNCOM is missing too, the sample has no queue status at all.
		if slices.Contains(row.Missing, "MSGAGE") && !slices.Contains(row.Missing, "UNCOM") && !slices.Contains(row.Missing, "IPPROCS") {
			q.instances[0].NoMonQ = cmp.Or(row.Base, row.Queue)
		}
	}
	c.takeRemote(q, row)
}

// takeRemote reads the other instances of a row, with the reports of their daemons.
func (c *collector) takeRemote(q *localQueue, row *sample.Row) {
	for i := range row.Instances {
		if in, local := &row.Instances[i], q.instances[0]; in.Local {
			local.DefBind = cmp.Or(local.DefBind, in.DefBind) // samples have the queue's own DEFBIND only if a rule needs it
			local.ChannelRank, local.ChannelPriority = in.ChannelRank, in.ChannelPrty
		}
	}
	listed := 0
	for in := range row.OtherInstances() {
		n := slices.IndexFunc(q.instances[1:], func(t *timeline) bool { return t.QMgr == in.QMgr }) + 1
		if n == 0 {
			n = len(q.instances)
			q.instances = append(q.instances, c.timelines.add(in.QMgr))
		}
		listed++ // move the instances that the row lists to the front
		q.instances[listed], q.instances[n] = q.instances[n], q.instances[listed]
		q.instances[listed].Definition = Definition{
			Seen: c.last, Priority: in.ClwlPrty, Rank: in.ClwlRank, ChannelRank: in.ChannelRank, ChannelPriority: in.ChannelPrty, DefBind: in.DefBind,
		}
		c.timelines.set(q.instances[listed], c.last, reportedService(in), in.Peer.CurDepth)
	}
	for _, t := range q.instances[listed+1:] {
		c.timelines.set(t, c.last, sample.ServiceUnknown, 0)
		if row.InstancesKnown && c.repository && !t.Deleted {
			t.Deleted, t.Seen = true, c.last
		}
	}
}

// reportedService returns the timeline's state for another instance. A remembered verdict is no measurement.
func reportedService(in *sample.Instance) sample.Service {
	switch {
	case in.Health().Basis != sample.BasisReported:
		return sample.ServiceUnknown
	case in.IsServed():
		return sample.ServiceServed
	}
	return sample.ServiceUnserved
}

// maybeLowered returns the queues that have the priority 0 and an acting rule.
func (c *collector) maybeLowered() map[string]bool {
	names := map[string]bool{}
	for name, q := range c.queues {
		if q.history != nil && q.instances[0].Priority == 0 {
			if _, acts := c.rules.describe(&q.row); acts {
				names[name] = true
			}
		}
	}
	return names
}

// part ends the collection and returns its result.
func (c *collector) part(p Period, done *tally) *Part {
	if n := len(c.sampled); n > 0 {
		c.sampled[n-1].To = c.end()
	}
	sampled := union(c.sampled).and(spans{c.timelines.period})
	out := &Part{Version: Version, QMgr: c.rules.qmgr, Period: p, Sampled: append([]Span{}, sampled...), Queues: []PartQueue{}, Notes: []string{}}
	var cut []string
	for _, name := range slices.Sorted(maps.Keys(c.queues)) {
		q := c.queues[name]
		if q.history == nil || len(sampled) == 0 {
			continue
		}
		entry := PartQueue{Name: name, Type: q.row.Type, Clusters: q.row.Clusters, InstancesKnown: q.row.InstancesKnown}
		entry.Rule, entry.Acts = c.rules.describe(&q.row)
		done.fill(&entry)
		q.instances[0].NoShare = q.instances[0].NoShare && c.hasShare
		slices.SortFunc(q.instances[1:], func(a, b *timeline) int { return strings.Compare(a.QMgr, b.QMgr) })
		for _, t := range q.instances {
			if q.present && !t.Deleted && t.state != sample.ServiceUnknown {
				t.Seen = c.last // unchanged rows were not read
			}
			entry.Instances = append(entry.Instances, c.timelines.finish(t, c.end(), sampled))
		}
		waits := c.timelines.finish(q.waits, c.end(), sampled)
		entry.Waits = &PartWaits{Longest: q.longestWait.Milliseconds(), Late: waits.Unserved, Unknown: waits.Unknown}
		if q.waits.cutAt != 0 || slices.ContainsFunc(q.instances, func(t *timeline) bool { return t.cutAt != 0 }) {
			cut = append(cut, name)
		}
		out.Queues = append(out.Queues, entry)
	}
	if len(cut) > 0 {
		out.addNote("the readers of %s came and went too often for one report, so the last part of the period is unknown for those queues; choose a shorter period", wording.List(cut, 3))
	}
	if c.tooMany {
		out.addNote("the samples have more than %d queues, and the others are left out", maxQueues)
	}
	return out
}

func (p *Part) addNote(format string, args ...any) {
	p.Notes = append(p.Notes, fmt.Sprintf(format, args...))
}
