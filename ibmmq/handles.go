package ibmmq

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/mqengine/mqsc"
)

// allHandlesInterval is how often Need.ReaderNames reads all handles. A queue manager sends one reply for
// each handle, and these can outnumber all other replies of a sample.
const allHandlesInterval = 5 * time.Minute

const (
	// fewHandles are always worth their replies.
	fewHandles = 250
	// readerNamesTime is the time that the names of readers may add to a sample. A longer sample may double.
	readerNamesTime = time.Second
)

// addHandleInquiry adds the command for the handles under a name. It leaves out a crowd of writers.
func (sb *sampleBuilder) addHandleInquiry(b *batch, name string) {
	cmd := handlesCommand(name, sb.conn.canCheckProcessIDs())
	if isFirstRound := sb.replies == 0; isFirstRound { // the second round repairs a refusal
		cmd.Where = sb.conn.ReaderFilter(name)
	}
	if cmd.Where == nil {
		b.add(cmd, sb.readHandles)
		return
	}
	cmd.Text = cmd.String()
	b.add(cmd, func(result mqsc.Result, refusal *Refusal) {
		if refusal != nil {
			sb.refusedFilters = append(sb.refusedFilters, name)
			return
		}
		sb.readHandles(result, nil)
	})
}

// ReaderFilter returns a filter for the input handles under a name, if the last sample has shown a queue with very many
// writers there. Otherwise it returns nil.
func (c *Conn) ReaderFilter(name string) *mqsc.Where {
	known := c.catalog.Load()
	if known == nil || !slices.ContainsFunc(known.crowded, func(queue string) bool { return Covers(name, queue) }) {
		return nil
	}
	return &mqsc.Where{Keyword: "INPUT", Op: "NE", Value: "NO"}
}

// namesForReaders returns the names whose handles Need.ReaderNames asks for, as far as their replies take little time.
func (sb *sampleBuilder) namesForReaders() []string {
	if !sb.need.ReaderNames || sb.need.Handles {
		return nil
	}
	var wanted []*queueRecord
	for name, q := range sb.locals {
		last, _ := sb.conn.last.queue(name)
		if q.ipprocs > 0 && (sb.wantsAllHandles || q.ipprocs != len(last.Readers)) {
			wanted = append(wanted, q)
		}
	}
	total, allowed := sb.handleCount(), sb.affordableHandles()
	wantsMany := len(wanted) > MaxNames || (sb.wantsAllHandles && total > 0)
	if wantsMany && total <= allowed {
		return sb.names
	}
	return cheapestOf(wanted, allowed)
}

func (r *queueRecord) handleCount() int { return r.ipprocs + r.OpProcs }

func (sb *sampleBuilder) handleCount() (n int) {
	for _, q := range sb.locals {
		n += q.handleCount()
	}
	return n
}

// affordableHandles goes by the speed of the sample so far.
func (sb *sampleBuilder) affordableHandles() int {
	replyTime := max(time.Since(sb.at)/time.Duration(max(sb.replies, 1)), time.Microsecond)
	return max(fewHandles, sb.replies, int(readerNamesTime/replyTime))
}

// cheapestOf returns the sorted names of some queues that have at most so many handles together. Cluster queues go
// first, because only they can be protected.
func cheapestOf(queues []*queueRecord, handles int) (names []string) {
	slices.SortFunc(queues, func(a, b *queueRecord) int {
		return cmp.Or(a.handleCount()-b.handleCount(), strings.Compare(a.Name, b.Name))
	})
	for _, isClustered := range []bool{true, false} {
		for _, q := range queues {
			if q.isClustered() == isClustered && q.handleCount() <= handles && len(names) < MaxNames {
				names = append(names, q.Name)
				handles -= q.handleCount()
			}
		}
	}
	slices.Sort(names)
	return names
}
