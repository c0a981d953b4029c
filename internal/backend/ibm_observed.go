package backend

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/situations"
)

const (
	// maxObservedAge limits how long the samples of faster rules reuse the observed queues. It is short, because peers
	// assume that every row is as recent as its sample.
	maxObservedAge = 5 * time.Second
	// observedTimeout leaves time for the inquiry of the acting rules.
	observedTimeout = 15 * time.Second
	// observedPause is the wait after the second failed inquiry in a row, because each delays the acting rules. It
	// doubles with every further failure, up to maxPauseDoublings times. The connection often corrects the cause of a
	// first failure by itself, such as a reply queue that was too small.
	observedPause     = time.Minute
	maxPauseDoublings = 4
	// An inquiry is slow if it takes longer than minSlowInquiry and half the interval of the acting rules. After the
	// second in a row, the pause is slowPauseFactor times its duration.
	minSlowInquiry  = 2 * time.Second
	slowPauseFactor = 10
)

const slowProblem = "the queues of observing rules are unknown most of the time, because reading them delays the acting rules; observe fewer queues"

// observedQueues reads the queues that only observing rules watch. They have an inquiry of their own, so that its
// size, refusals and failures do not affect the sample of the acting rules.
type observedQueues struct {
	sample    *ibmmq.Sample // nil before the first inquiry
	names     []string      // the names of all rules at the last inquiry
	readAt    time.Time
	failures  int // in a row
	slow      int // slow inquiries in a row
	retryAt   time.Time
	forbidden bool // the user may not display all queues
}

// refresh reads the observed queues, unless the last answer is recent. need is the request of the acting rules.
func (o *observedQueues) refresh(ctx context.Context, conn *ibmmq.Conn, needs *situations.Needs, need ibmmq.Need, watched func(*ibmmq.Queue) bool) {
	now, observed := time.Now(), &needs.Observed
	if len(observed.Queues) == 0 {
		*o = observedQueues{}
		return
	}
	recent := now.Sub(o.readAt) < min(observed.Every/2, maxObservedAge) && slices.Equal(o.names, needs.Queues)
	if recent {
		return
	}
	if now.Before(o.retryAt) {
		if !o.readAt.IsZero() { // the answer of a slow inquiry has expired
			o.markUnknown(slowProblem)
		}
		return
	}
	ctx, cancel := context.WithTimeout(ctx, observedTimeout)
	defer cancel()
	sample, err := conn.Survey(ctx, ibmmq.Need{
		Queues: observed.Queues, Attributes: need.Attributes, Status: need.Status, Measures: need.Measures, Cluster: need.Cluster,
		Handles: observed.Readers, Triggers: need.Triggers,
	})
	if err != nil {
		o.markUnknown("cannot read the queues of observing rules: " + err.Error())
		if o.failures++; o.failures > 1 {
			o.retryAt = time.Now().Add(observedPause << min(o.failures-2, maxPauseDoublings))
		}
		return
	}
	sample.Queues = keepWatched(sample.Queues, func(q *ibmmq.Queue) bool {
		_, named := slices.BinarySearch(observed.Queues, q.Name)
		return named || watched(q)
	})
	o.forbidden = false
	for _, refusal := range sample.Refused {
		if isExpectedInSurvey(&refusal) {
			o.forbidden = true
			sample.Problems = slices.DeleteFunc(sample.Problems, func(p string) bool { return p == refusal.Error() })
		}
	}
	o.sample, o.names, o.readAt, o.failures = sample, needs.Queues, now, 0
	o.pauseIfSlow(time.Since(now), observed.ActingEvery)
}

// pauseIfSlow limits the time that the acting rules spend waiting for inquiries that succeed.
func (o *observedQueues) pauseIfSlow(took, actingEvery time.Duration) {
	if actingEvery == 0 || took <= max(actingEvery/2, minSlowInquiry) {
		o.slow = 0
		return
	}
	if o.slow++; o.slow > 1 {
		o.retryAt = time.Now().Add(slowPauseFactor * took)
		o.sample.Problems = append(o.sample.Problems, slowProblem)
	}
}

// keepWatched returns the watched queues and the base queues of watched aliases. A generic name also finds SYSTEM
// queues, dynamic queues and those in no cluster, which would fill the recorded samples and the metrics.
func keepWatched(queues []ibmmq.Queue, watched func(*ibmmq.Queue) bool) []ibmmq.Queue {
	keep := make(map[string]bool, len(queues))
	for i := range queues {
		if q := &queues[i]; watched(q) {
			keep[q.Name], keep[cmp.Or(q.Base, q.Name)] = true, true
		}
	}
	return slices.DeleteFunc(queues, func(q ibmmq.Queue) bool { return !keep[q.Name] })
}

// isExpectedInSurvey reports whether a refusal means only that the user may not display every queue, such as the
// SYSTEM queues. The refusal of all local queues is not expected.
func isExpectedInSurvey(r *ibmmq.Refusal) bool {
	return r.Name == "*" && r.Reason == mqi.MQRC_NOT_AUTHORIZED && r.Noun != "CLUSQMGR" && (r.Partial || r.Noun != "QLOCAL")
}

// markUnknown keeps the names of the queues, so that they count as unknown and not as deleted.
func (o *observedQueues) markUnknown(problem string) {
	unknown := &ibmmq.Sample{Problems: []string{problem}}
	if o.sample != nil {
		unknown.Queues = slices.Clone(o.sample.Queues)
	}
	for i := range unknown.Queues {
		unknown.Queues[i].Unknown = problem
	}
	o.sample, o.readAt = unknown, time.Time{}
}

// addTo adds the observed queues that a sample lacks, with their instances. asked lists the names that the sample
// requested. If they cover a queue that the sample lacks, that queue was deleted.
func (o *observedQueues) addTo(sample *ibmmq.Sample, asked []string) {
	if o.sample == nil {
		return
	}
	asked, own := ibmmq.Generic(asked, ibmmq.MaxNames), sample.Queues
	isNew := func(name string) bool {
		_, found := slices.BinarySearchFunc(own, name, func(q ibmmq.Queue, name string) int { return strings.Compare(q.Name, name) })
		return !found && !slices.ContainsFunc(asked, func(generic string) bool { return ibmmq.Covers(generic, name) })
	}
	added := make(map[string]bool, len(o.sample.Queues))
	sample.Queues = slices.Grow(slices.Clone(own), len(o.sample.Queues))
	for i := range o.sample.Queues {
		if q := &o.sample.Queues[i]; isNew(q.Name) {
			sample.Queues, added[q.Name] = append(sample.Queues, *q), true
			if known, clustered := o.sample.Known[q.Name]; clustered {
				sample.Known[q.Name] = known
			}
		}
	}
	slices.SortFunc(sample.Queues, func(a, b ibmmq.Queue) int { return strings.Compare(a.Name, b.Name) })
	sample.Instances = append(sample.Instances, slices.DeleteFunc(slices.Clone(o.sample.Instances), func(in api.Instance) bool { return !added[in.Queue] })...)
	sample.Problems = slices.Compact(slices.Sorted(slices.Values(slices.Concat(sample.Problems, o.sample.Problems))))
}
