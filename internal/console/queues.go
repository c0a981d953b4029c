package console

import (
	"cmp"
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/apitype"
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

// queueSorts maps the values of the parameter sort to comparison functions.
var queueSorts = map[string]func(x, y *QueueRow) int{
	"name": func(x, y *QueueRow) int { return 0 },
	"state": func(x, y *QueueRow) int {
		return cmp.Compare(triage.StateRank(x.State), triage.StateRank(y.State))
	},
	"instances": func(x, y *QueueRow) int { return cmp.Compare(x.Instances, y.Instances) },
	"readers":   func(x, y *QueueRow) int { return compareOptional(x.Readers, y.Readers) },
	"messages":  func(x, y *QueueRow) int { return compareOptional(x.Messages, y.Messages) },
	"oldest":    func(x, y *QueueRow) int { return compareOptional(x.OldestS, y.OldestS) },
}

// compareOptional compares two optional numbers. An unknown number sorts first.
func compareOptional(x, y *int) int {
	switch {
	case x == nil && y == nil:
		return 0
	case x == nil:
		return -1
	case y == nil:
		return 1
	}
	return cmp.Compare(*x, *y)
}

// searchableQueue is a queue together with the texts that a search matches.
type searchableQueue struct {
	QueueRow
	search []string
}

// allQueues sums up every queue. It runs once per snapshot.
func (snap *snapshot) allQueues() []searchableQueue {
	snap = snap.shared()
	snap.once.Do(func() {
		states, watching := map[string]triage.State{}, map[string][]string{}
		for _, it := range snap.Items {
			if old, ok := states[it.Key.Queue]; !ok || triage.StateRank(it.State) < triage.StateRank(old) {
				states[it.Key.Queue] = it.State
			}
			watching[it.Key.Queue] = append(watching[it.Key.Queue], it.Key.Situation)
		}
		for first := 0; first < len(snap.Queues); {
			last := first + 1 // the instances of a queue are adjacent
			for last < len(snap.Queues) && snap.Queues[last].Queue == snap.Queues[first].Queue {
				last++
			}
			row := searchableQueue{QueueRow: snap.queueRow(snap.Queues[first:last])}
			row.State = snap.QueueState(row.Queue, states[row.Queue])
			row.search = append([]string{row.Queue, row.Cluster}, watching[row.Queue]...)
			for i := first; i < last; i++ {
				row.search = append(row.search, snap.Queues[i].QMgr)
			}
			snap.queueRows = append(snap.queueRows, row)
			first = last
		}
	})
	return snap.queueRows
}

func (snap *snapshot) queues(q *query, whole *siteState) QueueList {
	var hidden map[string]bool
	if q.protected == "no" {
		hidden = whole.protectedQueues()
	}
	all := snap.allQueues()
	rows := make([]QueueRow, 0, len(all))
	for i := range all {
		if (q.watched != "no" || all[i].State == "") && !hidden[all[i].Queue] && q.matchesSearch(all[i].search...) {
			rows = append(rows, all[i].QueueRow)
		}
	}
	sortRows(rows, q.sort, queueSorts, func(r *QueueRow) string { return r.Queue })
	out := QueueList{Total: len(rows), Sort: q.sort, Page: 1, Pages: 1}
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

func (snap *snapshot) queueRow(instances []apitype.Queue) QueueRow {
	row := QueueRow{Queue: instances[0].Queue, Cluster: instances[0].Cluster, Instances: len(instances)}
	for i := range instances {
		in := &instances[i]
		row.Readers, row.Messages = addOptional(row.Readers, in.IPProcs), addOptional(row.Messages, in.CurDepth)
		if in.IPProcs != nil {
			row.Known++
		}
	}
	local := snap.Rows[row.Queue]
	if env, ok := triage.EnvOf(local); ok {
		if env.CURDEPTH > 0 && !slices.Contains(local.Missing, "MSGAGE") {
			row.OldestS = &env.MSGAGE
		}
	}
	return row
}

func addOptional(sum, n *int) *int {
	if n == nil {
		return sum
	}
	if sum == nil {
		sum = new(int)
	}
	total := *sum + *n
	return &total
}

// sortRows sorts rows by a column, in descending order if by starts with "-". Ties are sorted by name.
func sortRows[T any](rows []T, by string, columns map[string]func(x, y *T) int, name func(*T) string) {
	column, descending := strings.CutPrefix(by, "-")
	compare := columns[column]
	slices.SortFunc(rows, func(x, y T) int {
		if compare != nil {
			if c := compare(&x, &y); c != 0 && descending {
				return -c
			} else if c != 0 {
				return c
			}
		}
		if column == "name" && descending {
			return strings.Compare(name(&y), name(&x))
		}
		return strings.Compare(name(&x), name(&y))
	})
}

// paginate returns one page of rows.
func paginate[T any](rows []T, page, size int, paged bool) (part []T, current, pages int) {
	if !paged {
		return append([]T{}, rows[:min(size, len(rows))]...), 1, 1
	}
	pages = max(1, (len(rows)+size-1)/size)
	current = min(max(page, 1), pages)
	return append([]T{}, rows[(current-1)*size:min(current*size, len(rows))]...), current, pages
}
