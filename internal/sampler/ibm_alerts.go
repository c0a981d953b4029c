package sampler

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/internal/util/nameset"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

const (
	// maxInSlice limits the queues of a slice.
	maxInSlice = 64
	// maxAwaited limits the queues that are read by name before a sample.
	maxAwaited = 32
	// recountPause follows a refused list of names.
	recountPause = time.Minute
)

// alertQueues reads the queues that only alerting rules watch, while they would slow the samples. A round reads each
// of them once, one short prefix at a time. See pace.go.
type alertQueues struct {
	patterns []string
	every    time.Duration
	need     ibmmq.Need  // without the names
	sampled  nameset.Set // the names that the samples read

	isApart     bool // the samples leave these queues out
	isCounted   bool // count has decided that
	canList     bool // the connection can list the names of queues
	slowSamples int  // in a row
	recountAt   time.Time

	readings map[string]*observedReading
	results  map[string]sliceResult // by the first name of the inquiry
	hasAll   bool                   // a round is complete
	isWhole  bool                   // no slice of the last round has failed
	skipped  []string               // see alertRound

	round     alertRound
	nextAt    time.Time     // of the next step
	roundTime time.Duration // from the start of the last complete round to that of the next
	queueTime time.Duration // the cost of one queue in that round
}

type sliceResult struct {
	problems      []string
	lacksClusters bool // the next round need not ask the repository
}

// alertRound is the progress of one round.
type alertRound struct {
	beganAt   time.Time
	slices    []string
	skipped   []string // the slices that it has left to the samples
	done      int      // slices
	queues    int
	cost      time.Duration
	hasFailed bool
}

func (r *alertRound) isOver() bool { return r.done == len(r.slices) }

// update follows the rules. It runs before each sample.
func (a *alertQueues) update(ctx context.Context, conn *ibmmq.Conn, n *rule.Needs, patience time.Duration) {
	if len(n.Observed.AlertQueues) == 0 {
		*a = alertQueues{}
		return
	}
	if patterns := ibmmq.Generic(n.Observed.AlertQueues, ibmmq.MaxNames); !slices.Equal(patterns, a.patterns) {
		*a = alertQueues{patterns: patterns, readings: a.readings}
	}
	a.every = n.Observed.AlertEvery
	a.sampled = setOf(toSampleNeed(withoutAlerts(n)).Queues)
	all := toSampleNeed(n)
	a.need = ibmmq.Need{
		Attributes: slices.Concat(all.Attributes, metricAttributes), Measures: true, // a scrape cannot wait for another round
		Cluster: all.Cluster, Handles: n.Readers, Triggers: all.Triggers, NoSubscription: true, Brief: true, Exact: true,
	}
	if !a.isCounted && !a.isApart && !time.Now().Before(a.recountAt) {
		a.count(ctx, conn, setOf(n.Observed.AlertQueues), patience)
	}
}

// count decides where the queues are read at first. A sample of very many could outlast its time limit, so their first
// round measures them. A quick queue manager completes it within the patience.
func (a *alertQueues) count(ctx context.Context, conn *ibmmq.Conn, watched nameset.Set, patience time.Duration) {
	end := time.Now().Add(patience)
	names, err := conn.QueueNames(ctx, a.patterns)
	a.isCounted = err == nil
	if isRefused := err != nil && ctx.Err() == nil && !ibmmq.ConnectionLost(err); isRefused {
		a.recountAt = time.Now().Add(recountPause)
	}
	a.canList = err == nil && conn.Library() != nil
	addsNothing := func(name string) bool { return a.isSampled(name) || !watched.Covers(name) }
	if len(slices.DeleteFunc(names, addsNothing)) <= maxListed {
		a.readings = nil
		return
	}
	a.separate()
	for a.isStillReading() && ctx.Err() == nil && time.Now().Before(end) {
		if !a.step(ctx, conn) {
			return
		}
	}
}

func (a *alertQueues) separate() {
	a.isApart = true
	a.hasAll = false
	a.skipped = nil
	a.round = alertRound{}
	a.roundTime = 0
	a.nextAt = time.Now()
	a.results = map[string]sliceResult{}
	if a.readings == nil {
		a.readings = map[string]*observedReading{}
	}
}

// isStillReading reports whether some queues have no reading yet. That also happens when they lose their acting rule.
func (a *alertQueues) isStillReading() bool {
	hasGap := slices.ContainsFunc(a.skipped, func(slice string) bool { return !a.isSampled(slice) })
	return a.isApart && (!a.hasAll || hasGap)
}

func (a *alertQueues) isSampled(name string) bool { return a.sampled.Covers(name) }

// withoutAlerts returns the needs without the names that only alerting rules have.
func withoutAlerts(n *rule.Needs) *rule.Needs {
	rest, o := *n, &n.Observed
	rest.Queues = slices.DeleteFunc(slices.Clone(n.Queues), func(name string) bool {
		_, onlyAlerts := slices.BinarySearch(o.AlertQueues, name)
		return onlyAlerts
	})
	rest.Observed.Queues = slices.Concat(o.Queues, o.SharedQueues)
	slices.Sort(rest.Observed.Queues)
	return &rest
}

// record takes the queues out of the samples if they have slowed them.
func (a *alertQueues) record(sample *ibmmq.Sample, at time.Time) {
	if a.isApart || !a.canList {
		return
	}
	own := 0
	for i := range sample.Queues {
		if !a.isSampled(sample.Queues[i].Name) {
			own++
		}
	}
	queueTime := timeForQueues(sample) / time.Duration(max(len(sample.Queues), 1))
	if time.Duration(own)*queueTime <= slowAlerts {
		a.slowSamples = 0
		return
	}
	a.slowSamples++
	if a.slowSamples < 2 {
		return
	}
	a.separate()
	maps.Copy(a.readings, readingsOf(sample, at))
	a.hasAll = true
	a.isWhole = sample.Complete
	a.queueTime = queueTime
	a.slowSamples = 0
}

// step begins a round, or reads its next slice.
func (a *alertQueues) step(ctx context.Context, conn *ibmmq.Conn) (isConnected bool) {
	ctx, waited := ibmmq.MeasureWaits(ctx)
	r, began := &a.round, time.Now()
	switch {
	case r.isOver():
		a.beginRound(ctx, conn)
	case a.isSampled(r.slices[r.done]):
		r.skipped = append(r.skipped, r.slices[r.done])
		r.done++
	case a.read(ctx, conn, r.slices[r.done:r.done+1]):
		r.done++
	default: // the round goes on after the reconnection
		a.nextAt = time.Now().Add(pulseInterval)
		return false
	}
	cost := time.Since(began) - waited()
	r.cost += cost
	a.nextAt = began.Add(alertShare * cost)
	if r.isOver() {
		a.endRound()
	}
	return true
}

// beginRound splits the queues into slices. Without their names, it uses the slices of the last round.
func (a *alertQueues) beginRound(ctx context.Context, conn *ibmmq.Conn) {
	ctx, cancel := context.WithTimeout(ctx, pulseTimeout)
	defer cancel()
	a.round = alertRound{beganAt: time.Now(), slices: a.round.slices, queues: a.round.queues}
	names, _ := conn.QueueNames(ctx, a.patterns)
	if len(names) == 0 && len(a.round.slices) > 0 {
		return
	}
	size := maxInSlice
	if a.queueTime > 0 {
		size = min(max(int(sliceTime/a.queueTime), minSlice), maxInSlice)
	}
	parts := ibmmq.SplitListing(a.patterns, names, size)
	a.round.slices = ibmmq.Generic(parts, len(parts))
	a.round.queues = len(names)
}

// endRound forgets the deleted queues, and returns the others to the samples if the round was quick.
func (a *alertQueues) endRound() {
	r := &a.round
	maps.DeleteFunc(a.readings, func(_ string, q *observedReading) bool { return q.at.Before(r.beganAt) })
	maps.DeleteFunc(a.results, func(slice string, _ sliceResult) bool { return !slices.Contains(r.slices, slice) })
	a.roundTime = max(a.nextAt.Sub(r.beganAt), a.every)
	a.nextAt = r.beganAt.Add(a.roundTime)
	a.queueTime = r.cost / time.Duration(max(r.queues, 1))
	a.hasAll = true
	a.isWhole = !r.hasFailed
	a.skipped = r.skipped
	if r.cost < slowTime && (!r.hasFailed || len(a.readings) <= maxListed) {
		a.isApart = false
		a.readings = nil
		a.results = nil
	}
}

// read reads the queues with some exact or generic names. A failure makes only these unknown.
func (a *alertQueues) read(ctx context.Context, conn *ibmmq.Conn, names []string) (isConnected bool) {
	if !a.isApart {
		return true
	}
	ctx, cancel := context.WithTimeout(ctx, pulseTimeout)
	defer cancel()
	need, at := a.need, time.Now()
	need.Queues = names
	need.Cluster = need.Cluster && (len(names) > 1 || !a.results[names[0]].lacksClusters)
	sample, err := conn.Look(ctx, need)
	if ibmmq.ConnectionLost(err) && ctx.Err() == nil { // the samples report that
		return false
	}
	if err != nil {
		sample = &ibmmq.Sample{Problems: []string{"cannot read the queues of rules that only alert: " + err.Error()}}
	}
	maps.Copy(a.readings, readingsOf(sample, at))
	a.results[names[0]] = sliceResult{problems: sample.Problems, lacksClusters: sample.Complete && !slices.ContainsFunc(sample.Queues, isInCluster)}
	if sample.Complete {
		return true
	}
	a.round.hasFailed = true
	for name, r := range a.readings {
		if anyCovers(names, name) && !hasQueue(sample.Queues, name) {
			r.queue.Unknown, r.at = "its inquiry has failed", at
		}
	}
	return true
}

// stepsFor returns the inquiries for some names and patterns: one for the first names, and then the slices that the
// patterns need, beginning with the one that was read longest ago.
func (a *alertQueues) stepsFor(awaited []string) (steps [][]string) {
	var names, patterns []string
	for _, name := range awaited {
		switch {
		case a.isSampled(name):
		case isPattern(name):
			patterns = append(patterns, name)
		case len(names) < maxAwaited && !slices.Contains(names, name):
			names = append(names, name)
		}
	}
	steps = slices.Collect(slices.Chunk(names, minSlice))
	patterns = ibmmq.Generic(patterns, len(patterns))
	r := &a.round
	for _, slice := range slices.Concat(r.slices[r.done:], r.slices[:r.done]) {
		overlaps := func(pattern string) bool { return ibmmq.Covers(pattern, slice) || ibmmq.Covers(slice, pattern) }
		if slices.ContainsFunc(patterns, overlaps) && !a.isSampled(slice) {
			steps = append(steps, []string{slice})
		}
	}
	return steps
}

// interval returns the time between two readings of a queue. During the first round it is an estimate.
func (a *alertQueues) interval() time.Duration {
	r := &a.round
	estimate := alertShare * r.cost / time.Duration(max(r.done, 1)) * time.Duration(len(r.slices))
	return max(cmp.Or(a.roundTime, estimate), a.every)
}

// addTo adds the queues that a sample lacks or does not know, and their times to readAt.
func (a *alertQueues) addTo(sample *ibmmq.Sample, readAt map[string]time.Time) {
	sample.Queues = slices.DeleteFunc(slices.Clone(sample.Queues), func(q ibmmq.Queue) bool {
		return q.Unknown != "" && !a.isSampled(q.Name) && a.readings[q.Name] != nil
	})
	own := sample.Queues
	sample.Queues = slices.Grow(own, len(a.readings))
	for _, name := range slices.Sorted(maps.Keys(a.readings)) {
		if hasQueue(own, name) || a.isSampled(name) {
			continue
		}
		r := a.readings[name]
		sample.Queues = append(sample.Queues, r.queue)
		if r.queue.Unknown == "" {
			r.addInstancesTo(sample)
			readAt[name] = r.at
		}
	}
	sortQueues(sample.Queues)
	sample.Complete = sample.Complete && a.isWhole && !a.isStillReading()
	for _, result := range a.results {
		sample.Problems = append(sample.Problems, result.problems...)
	}
	slices.Sort(sample.Problems)
	sample.Problems = slices.Compact(sample.Problems)
}

// stamp marks the rows that were read before their sample, so that the rules count each reading once.
func (a *alertQueues) stamp(rows []sample.Row, readAt map[string]time.Time) {
	every := a.interval().Round(a.every) // each change of it enlarges the recorded samples
	for i := range rows {
		if at, isEarlier := readAt[rows[i].Queue]; isEarlier {
			rows[i].ReadAt, rows[i].ReadEvery = at.UnixMilli(), every
		}
	}
}
