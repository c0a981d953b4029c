package ibmmq

import (
	"maps"
	"slices"
	"strings"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
)

// assemble assembles the Sample from the collected answers.
func (sb *sampleBuilder) assemble() *Sample {
	out := &Sample{
		Started: sb.started, Displayed: map[Display][]map[string]string{}, refusedDisplays: sb.refusedDisplays,
		Problems: sb.problems, Known: map[string]bool{}, Aliases: sb.requestedAliases(), Took: sb.took,
	}
	for _, refusal := range sb.refusedDisplays {
		out.addRefusal(refusal)
	}
	slices.SortFunc(out.Refused, func(a, b Refusal) int { return strings.Compare(a.Noun+" "+a.Name, b.Noun+" "+b.Name) })
	if sb.damagedRecord != "" {
		out.Problems = append(out.Problems, sb.damagedRecord)
	}
	sb.convertTimes(out)
	unknown := sb.unknownQueues(out)
	out.Complete = !sb.mayLackQueues
	out.Queues = make([]Queue, 0, len(sb.locals)+len(unknown))
	locals := slices.AppendSeq(make([]*queueRecord, 0, len(sb.locals)), maps.Values(sb.locals))
	slices.SortFunc(locals, func(a, b *queueRecord) int { return strings.Compare(a.Name, b.Name) }) // cheaper than sorting the queues
	for _, q := range locals {
		sb.markUnread(out, q)
		sb.addTriggerObjects(q)
		out.Queues = append(out.Queues, sb.finishQueue(out, q))
	}
	for name, q := range sb.aliases {
		base := sb.locals[q.Base]
		switch {
		case !q.isClustered() || sb.locals[name] != nil:
		case base != nil:
			q.QueueCounts = base.QueueCounts
			q.ipprocs = base.ipprocs
			q.inputHandles = base.inputHandles
			q.outputHandles = base.outputHandles
			q.Measures = base.Measures
			q.attributes.ClwlUseQ = base.attributes.ClwlUseQ
			q.Missing = append(q.Missing, base.Missing...)
			out.Queues = append(out.Queues, sb.finishQueue(out, q))
		case unknown[q.Base] != "":
			q.Unknown = unknown[q.Base]
			out.Queues = append(out.Queues, sb.finishQueue(out, q))
		}
	}
	for name, reason := range unknown {
		q, ok := sb.conn.last.queue(name)
		if !ok {
			q = Queue{QueueStatus: local.QueueStatus{Name: name, Type: "QLOCAL"}}
		}
		q.Unknown = reason
		out.Queues = append(out.Queues, q)
	}
	if len(out.Queues) > len(locals) {
		slices.SortFunc(out.Queues, func(a, b Queue) int { return strings.Compare(a.Name, b.Name) })
	}
	return out
}

// unknownQueues returns the expected queues that could not be read, with the reason, and
// reports the refusals behind them.
func (sb *sampleBuilder) unknownQueues(out *Sample) map[string]string {
	unknown := map[string]string{}
	for _, r := range sb.refusedQueues {
		if isPattern(r.Name) && !sb.explainsAllFailures(r) {
			sb.mayLackQueues = true
			out.addRefusal(r)
		}
	}
	for _, name := range sb.expectedButAbsent() {
		genericRefusal := sb.refusedQueues.thatHides(name, false)
		r, checked := sb.checkedByName[name]
		if !checked {
			r = genericRefusal
		}
		if r == nil {
			continue
		}
		unknown[name] = r.Answer
		if genericRefusal == nil || genericRefusal.Partial || genericRefusal.Name == name { // otherwise the refusal of the generic name already covers this queue
			out.addRefusal(r)
		}
	}
	return unknown
}

// explainsAllFailures reports whether the follow-up inquiries by name account for every failure in the answer to a
// generic name such as PAY.*. If so, no watched queue is hidden behind that refusal.
func (sb *sampleBuilder) explainsAllFailures(r *Refusal) bool {
	if !r.Partial || sb.mayLackQueues {
		return false
	}
	if !slices.ContainsFunc(sb.need.Queues, func(p string) bool { return isPattern(p) && Covers(r.Name, p) }) {
		return true // the generic name only replaces a long list of exact names
	}
	failed := 0
	for name, refusal := range sb.checkedByName {
		if refusal != nil && Covers(r.Name, name) {
			failed++
		}
	}
	return r.failures > 0 && failed >= r.failures
}

// markUnread marks an attribute of a local queue as missing if its inquiry failed or was not made.
func (sb *sampleBuilder) markUnread(out *Sample, q *queueRecord) {
	if !q.hasStatus {
		q.Missing = append(q.Missing, "UNCOM")
		if r := sb.refusedStatus.thatHides(q.Name, false); r != nil {
			out.addRefusal(r)
		}
	}
	r := sb.refusedHandles.thatHides(q.Name, q.hasHandles)
	hasNoHandles := q.ipprocs == 0 && q.OpProcs == 0
	if r == nil || (r.Partial && hasNoHandles) {
		return
	}
	// IPPROCS and OPPROCS may include the daemon's own handles. Without the list of handles those cannot be
	// subtracted, so a count above 0 is unknown.
	out.addRefusal(r)
	if q.ipprocs > 0 {
		q.Missing = append(q.Missing, "IPPROCS")
	}
	if q.OpProcs > 0 {
		q.Missing = append(q.Missing, "OPPROCS")
	}
}

// finishQueue completes a queue with its readers and clusters.
func (sb *sampleBuilder) finishQueue(out *Sample, r *queueRecord) Queue {
	attrs := &r.attributes
	listed := false
	switch {
	case attrs.Cluster != "":
		attrs.Clusters = []string{attrs.Cluster}
	case attrs.ClusNL != "":
		attrs.Clusters, listed = sb.namelists[attrs.ClusNL]
		if refusal := sb.refusedNamelists.thatHides(attrs.ClusNL, listed); refusal != nil {
			r.Unknown = refusal.Answer // the guards need the queue's clusters
			out.addRefusal(refusal)
		}
	}
	if r.Unknown != "" || slices.Contains(r.Missing, "CLUSTER") {
		if last, _ := sb.conn.last.queue(r.Name); last.Attributes != nil && len(attrs.Clusters) == 0 {
			attrs.Clusters = last.Attributes.Clusters // so that the same rules watch the queue
		}
	}
	r.Attributes = attrs
	r.Readers = readerList(r.ipprocs, r.inputHandles)
	r.OwnOut = slices.DeleteFunc(slices.Clone(r.outputHandles), func(w api.Reader) bool { return w.Owner == "" })
	r.Missing = append(r.Missing, sb.unrequestedAttrs...)
	return r.Queue
}

// maxReaders limits the length of the list that readerList builds from IPPROCS.
const maxReaders = 1 << 16

// readerList returns a list with IPPROCS entries, the daemon's own handles first. The handles were
// read a moment after IPPROCS, so the list is cut or padded to that length.
func readerList(ipprocs int, handles []api.Reader) []api.Reader {
	ipprocs = min(ipprocs, maxReaders)
	if ipprocs <= 0 {
		return nil
	}
	list := slices.Clone(handles)
	slices.SortStableFunc(list, func(a, b api.Reader) int { return strings.Compare(b.Owner, a.Owner) })
	if len(list) > ipprocs {
		return list[:ipprocs]
	}
	return append(list, make([]api.Reader, ipprocs-len(list))...)
}
