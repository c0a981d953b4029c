package console

import (
	"cmp"
	"slices"

	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/apitype"
)

// This file has the two lists of queues in /api/v1/overview. No page shows them.

// The lengths of the lists, unless the request asks for all.
const (
	defaultQueueRows = 6
	defaultSiteRows  = 12
	maxSiteRows      = 40
)

// QueueList is one page of the queue manager's queues.
type QueueList struct {
	Total int        `json:"total"` // the number of queues that match the filter
	Sort  string     `json:"sort"`
	Page  int        `json:"page"`
	Pages int        `json:"pages"`
	Rows  []QueueRow `json:"rows"`
}

// QueueRow sums up the instances of a queue. A value is null if it is unknown for all instances.
type QueueRow struct {
	Queue     string       `json:"queue"`
	Cluster   string       `json:"cluster"`
	State     triage.State `json:"state"` // the worst state among its items, or open if another instance needs a person; "" if no rule watches it
	Instances int          `json:"instances"`
	// Known is the number of instances that the sums cover.
	Known    int  `json:"known"`
	Readers  *int `json:"readers"`
	Messages *int `json:"messages"`
	OldestS  *int `json:"oldest_s"` // the age of the oldest message on the local instance
	triage.Flow
}

var rowSorts = map[string]func(x, y *QueueRow) int{
	"name":      func(x, y *QueueRow) int { return 0 },
	"state":     func(x, y *QueueRow) int { return triage.StateRank(x.State) - triage.StateRank(y.State) },
	"instances": func(x, y *QueueRow) int { return x.Instances - y.Instances },
	"readers":   func(x, y *QueueRow) int { return compareOptional(x.Readers, y.Readers) },
	"messages":  func(x, y *QueueRow) int { return compareOptional(x.Messages, y.Messages) },
	"oldest":    func(x, y *QueueRow) int { return compareOptional(x.OldestS, y.OldestS) },
}

// localQueues lists the local queues. Their sums come from the daemon's sample and the reports of its peers.
func (snap *snapshot) localQueues(q *query, whole *siteState) QueueList {
	states := map[string]triage.State{}
	for _, it := range slices.Backward(snap.Items) {
		if triage.StateRank(it.State) < triage.StateRank(states[it.Key.Queue]) {
			states[it.Key.Queue] = it.State
		}
	}
	filter := query{search: q.search, pattern: q.pattern, protected: q.protected}
	var rows []QueueRow
	for i := range snap.Queues { // the instances of a queue are adjacent
		in := &snap.Queues[i]
		if n := len(rows); n == 0 || rows[n-1].Queue != in.Queue {
			rows = append(rows, QueueRow{Queue: in.Queue, Cluster: in.Cluster, State: whole.StateOf(snap.Judgement, in.Queue, states[in.Queue]), OldestS: snap.oldestOn(in.Queue)})
		}
		row := &rows[len(rows)-1]
		row.Readers, row.Messages = addOptional(row.Readers, in.IPProcs), addOptional(row.Messages, in.CurDepth)
		row.Instances++
		row.Known += oneIf(in.IPProcs != nil)
	}
	rows = slices.DeleteFunc(rows, func(row QueueRow) bool {
		return (q.watched == "no" && row.State != "") || !filter.picks(cmp.Or(whole.Record(row.Queue), &apitype.QueueRecord{Queue: row.Queue}))
	})
	sortRows(rows, q.sort, rowSorts, func(r *QueueRow) string { return r.Queue })
	out := QueueList{Total: len(rows), Sort: q.sort}
	size := defaultQueueRows
	if q.all == "queues" || q.search != "" || q.watched == "no" {
		size = maxRows
	}
	out.Rows, out.Page, out.Pages = paginate(rows, q.page, size, size == maxRows)
	for i := range out.Rows { // only for this page, because FlowOf runs the workload algorithm for each queue
		out.Rows[i].Flow = snap.FlowOf(snap.Rows[out.Rows[i].Queue])
	}
	return out
}

// oldestOn returns the age of the oldest message on a local queue, or nil.
func (snap *snapshot) oldestOn(queue string) *int {
	row := snap.Rows[queue]
	if env, ok := triage.EnvOf(row); ok && env.CURDEPTH > 0 {
		return apitype.Sampled(row, "MSGAGE", env.MSGAGE)
	}
	return nil
}

// listGuarded fills in one page of the guarded queues.
func (v *SiteView) listGuarded(q *query) {
	var rows []triage.SiteQueue
	for i := range v.whole.Queues {
		if row := &v.whole.Queues[i]; q.picks(&row.QueueRecord) {
			rows = append(rows, *row)
			v.Observed += oneIf(row.Reason == apitype.ReasonOnlyObserved)
		}
	}
	v.Total, v.Protected = len(rows), len(rows)-v.Observed
	if q.all == "site" {
		v.Queues, v.Page, v.Pages = paginate(rows, q.page, maxSiteRows, true)
	} else {
		v.Queues, v.Page, v.Pages = paginate(rows, 1, defaultSiteRows, false)
	}
}
