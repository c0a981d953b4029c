package enginetest

import (
	"maps"
	"slices"

	"github.com/situationd/situationd/mqengine/internal/samples"
	"github.com/situationd/situationd/mqengine/local"
)

// collectSamples stores the turn's queue changes in t, to be published once the turn is durable.
func (n *node) collectSamples(t *turn) {
	if n.sampleData == nil {
		return
	}
	t.cluster = n.fx.ClusterChanged
	t.sampleData = samples.AppendTouched(nil, n.m, n.fx.Touched)
}

// publishSamples makes a turn's changes visible to Sample and notifies watchers.
func (n *node) publishSamples(t *turn) {
	if n.sampleData == nil || (len(t.sampleData) == 0 && !t.cluster) {
		return
	}
	n.sampleData.Publish(t.sampleData, make([]*samples.Row, len(t.sampleData)))
	for _, c := range slices.SortedFunc(maps.Values(n.conns), func(a, b client) int { return a.order() - b.order() }) {
		if c, ok := c.(*Session); ok && c.watch != nil {
			c.watch()
		}
	}
}

// sample returns the queues that changed after revision since.
func (n *node) sample(since uint64) *local.Sample {
	s := n.sampleData.Since(since)
	out := &local.Sample{Revision: s.Revision, Started: s.Started, Full: s.Full, Deleted: s.Deleted}
	for _, r := range s.Rows {
		out.Queues = append(out.Queues, local.QueueStatus{Name: r.Name, Type: r.Type, Base: r.Base, Attributes: r.Attributes, QueueCounts: r.Counts})
	}
	return out
}
