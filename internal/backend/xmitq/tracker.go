package xmitq

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

// Report is the knowledge of a Tracker after a look. It must not be modified.
type Report struct {
	At time.Time
	// Backlogs has every channel whose messages may have waited for half of max_wait, and may have others.
	Backlogs []Backlog
	Refusals []string // see Look
	// Destinations is empty in the result of a Tracker.
	Destinations Destinations
}

// Tracker follows the looks at one queue manager. The zero value has seen none.
type Tracker struct {
	queues map[string]*trackedQueue
}

// trackedQueue is the knowledge about one transmission queue.
type trackedQueue struct {
	depth int
	// clearAt is the time before which no message outside of backlogs has begun to wait. It is zero if unknown.
	clearAt  time.Time
	backlogs []Backlog
	// unconfirmed lists the destinations in backlogs that only one look has shown, on a channel that can send.
	unconfirmed map[destination]bool
	refusedAt   time.Time // the last browse, if it was refused

	// batchesAt is the time before which no batch outside of batches has begun. It is zero if unknown.
	batchesAt time.Time
	batches   []trackedBatch
}

type destination struct{ channel, queue string }

type trackedBatch struct {
	Batch
	since time.Time
}

// ageRounding is added to MSGAGE, which has whole seconds.
const ageRounding = time.Second

// Need returns the details that a look must read: those of messages that may have waited for half of maxWait.
func (t *Tracker) Need(q *Queue, now time.Time, maxWait time.Duration) Need {
	if q.IsEmpty() {
		return Need{}
	}
	var known trackedQueue
	if before := t.queues[q.Name]; before != nil {
		known = *before
	}
	known.applyStatus(q, now)
	isOld := func(since time.Time) bool { return now.Sub(since) >= maxWait/2 }
	mayBrowse := now.Sub(known.refusedAt) >= maxWait // IBM MQ logs each refusal
	return Need{
		Headers: q.Depth > 0 && mayBrowse && isOld(known.earliestWait()),
		Batches: q.Uncommitted && isOld(known.earliestBatch()),
	}
}

// Add takes the next look.
func (t *Tracker) Add(look *Look) *Report {
	report := &Report{At: look.At, Refusals: look.Refusals}
	queues := make(map[string]*trackedQueue, len(look.Queues))
	for i := range look.Queues {
		q := &look.Queues[i]
		known := cmp.Or(t.queues[q.Name], &trackedQueue{})
		known.applyStatus(q, look.At)
		if q.Read.Headers {
			known.applyHeaders(q, look.At)
		}
		if q.Read.Batches {
			known.applyBatches(q, look.At)
		}
		queues[q.Name] = known
		report.Backlogs = append(report.Backlogs, known.confirmedBacklogs()...)
	}
	t.queues = queues
	return report
}

// IsSure reports whether the last report has left out no waiting messages for want of a second look.
func (t *Tracker) IsSure() bool {
	for known := range maps.Values(t.queues) {
		if len(known.unconfirmed) > 0 {
			return false
		}
	}
	return true
}

// applyStatus uses the values of DISPLAY QSTATUS. It changes no list in place, so it can work on a copy.
func (k *trackedQueue) applyStatus(q *Queue, now time.Time) {
	hasFallen := q.Depth < k.depth
	k.depth = q.Depth
	if !q.Uncommitted {
		k.batches = nil
		k.batchesAt = now
	}
	switch {
	case q.Depth == 0:
		k.clearAt = now
		k.backlogs = nil
		k.unconfirmed = nil
	case q.HasAge:
		k.limitWaits(now.Add(-q.Age - ageRounding))
	case hasFallen && !k.refusedAt.IsZero(): // without ages and headers, only the depth shows progress
		k.clearAt = now
		k.backlogs = slices.DeleteFunc(slices.Clone(k.backlogs), func(b Backlog) bool { return b.Channel == "" || !b.IsBlocked() })
	}
}

// limitWaits records that no message has waited since before a time. A blocked channel keeps its waits, because a
// reallocation may reset the ages of its messages.
func (k *trackedQueue) limitWaits(earliest time.Time) {
	k.clearAt = later(k.clearAt, earliest)
	k.backlogs = slices.Clone(k.backlogs)
	for i := range k.backlogs {
		b := &k.backlogs[i]
		b.GapSince = later(b.GapSince, earliest)
		if b.IsBlocked() {
			continue
		}
		b.Waiting = slices.Clone(b.Waiting)
		for n := range b.Waiting {
			b.Waiting[n].Since = later(b.Waiting[n].Since, earliest)
		}
	}
}

// earliestWait returns the time before which no message has begun to wait. It is zero if unknown.
func (k *trackedQueue) earliestWait() time.Time {
	if k.clearAt.IsZero() {
		return time.Time{}
	}
	since := k.clearAt
	for i := range k.backlogs {
		b := &k.backlogs[i]
		if b.Gap != NoGap {
			since = earlier(since, b.GapSince)
		}
		for _, w := range b.Waiting {
			since = earlier(since, w.Since)
		}
	}
	return since
}

func (k *trackedQueue) earliestBatch() time.Time {
	since := k.batchesAt
	for i := range k.batches {
		since = earlier(since, k.batches[i].since)
		for _, w := range k.batches[i].Waiting {
			since = earlier(since, w.Since)
		}
	}
	return since
}

// applyHeaders replaces the backlogs with those of a browse.
func (k *trackedQueue) applyHeaders(q *Queue, now time.Time) {
	k.unconfirmed = map[destination]bool{}
	k.refusedAt = time.Time{}
	backlogs := slices.Clone(q.Backlogs)
	for i := range backlogs {
		b := &backlogs[i]
		before := k.backlogOf(b.Channel)
		unseenSince := k.clearAt
		if before.Gap != NoGap {
			unseenSince = before.GapSince
		}
		b.Waiting = k.follow(b, before, unseenSince, now)
		if b.Gap != BadHeader { // those messages were seen, so their time is known
			b.GapSince = cmp.Or(unseenSince, b.GapSince)
		}
		b.GapSince = earlier(b.GapSince, now)
		if b.Gap.IsRefusal() {
			k.refusedAt = now
		}
	}
	k.backlogs = backlogs
	k.clearAt = now
}

// backlogOf returns an empty backlog if the channel has none.
func (k *trackedQueue) backlogOf(channel string) *Backlog {
	if i := slices.IndexFunc(k.backlogs, func(b Backlog) bool { return b.Channel == channel }); i >= 0 {
		return &k.backlogs[i]
	}
	return &Backlog{}
}

// follow returns the destinations of a backlog with corrected times. A put time alone can mislead. It is too early
// if the sender has committed long after its put, and too late if a reallocation has renewed it.
func (k *trackedQueue) follow(b, before *Backlog, unseenSince, now time.Time) []Waiting {
	known := map[string]Waiting{}
	for _, w := range before.Waiting {
		known[w.Queue] = w
	}
	list := slices.Clone(b.Waiting)
	for i := range list {
		w := &list[i]
		last, isKnown := known[w.Queue]
		delete(known, w.Queue)
		allHaveLeft := before.Gap == NoGap && w.Since.After(last.Newest)
		w.Since = earlier(w.Since, now)
		last.Since = earlier(last.Since, now) // the clock may have been set back
		switch {
		case isKnown && last.Oldest == w.Oldest && b.IsBlocked():
			w.Since = earlier(w.Since, last.Since)
		case isKnown && last.Oldest == w.Oldest:
			w.Since = last.Since
		case b.IsBlocked():
		case isKnown && !allHaveLeft:
			w.Since = later(w.Since, last.Since)
		default:
			w.Since = later(w.Since, unseenSince)
			k.unconfirmed[destination{b.Channel, w.Queue}] = true
		}
	}
	if b.Gap == OutOfTime && b.IsBlocked() { // a slow look must not end an alert
		list = slices.AppendSeq(list, maps.Values(known))
		slices.SortFunc(list, func(x, y Waiting) int { return cmp.Compare(x.Queue, y.Queue) })
	}
	return list
}

// applyBatches replaces the batches. A batch is the same as long as the channel confirms no message.
func (k *trackedQueue) applyBatches(q *Queue, now time.Time) {
	var batches []trackedBatch
	for _, b := range q.Batches {
		next := trackedBatch{Batch: b, since: now}
		if i := slices.IndexFunc(k.batches, func(o trackedBatch) bool { return o.Channel == b.Channel && o.After == b.After }); i >= 0 {
			next.since = k.batches[i].since
		}
		batches = append(batches, next)
	}
	k.batches = batches
	k.batchesAt = now
}

// confirmedBacklogs returns the backlogs without the unconfirmed destinations. A batch with unknown messages appears as a gap.
func (k *trackedQueue) confirmedBacklogs() []Backlog {
	list := slices.Clone(k.backlogs)
	for i := range list {
		b := &list[i]
		b.Waiting = slices.DeleteFunc(slices.Clone(b.Waiting), func(w Waiting) bool { return k.unconfirmed[destination{b.Channel, w.Queue}] })
	}
	for _, batch := range k.batches {
		i := slices.IndexFunc(list, func(b Backlog) bool { return b.Channel == batch.Channel })
		if i < 0 {
			i = len(list)
			list = append(list, Backlog{Sender: batch.Sender})
		}
		list[i].Waiting = mergeWaiting(list[i].Waiting, batch.Waiting)
		for _, w := range batch.Waiting {
			list[i].InDoubt += w.Messages
		}
		if list[i].Gap == NoGap && !batch.IsKnown {
			list[i].Gap = Unconfirmed
			list[i].GapSince = batch.since
		}
	}
	return list
}

// mergeWaiting adds more to list, which keeps one entry for each queue.
func mergeWaiting(list, more []Waiting) []Waiting {
	for _, w := range more {
		i, isListed := slices.BinarySearchFunc(list, w.Queue, func(x Waiting, queue string) int { return cmp.Compare(x.Queue, queue) })
		if !isListed {
			list = slices.Insert(list, i, w)
			continue
		}
		messages := list[i].Messages + w.Messages
		if w.Since.Before(list[i].Since) {
			list[i] = w
		}
		list[i].Messages = messages
	}
	return list
}
