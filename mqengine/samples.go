package mqengine

import (
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/internal/samples"
	"github.com/situationd/situationd/mqengine/local"
)

// sampleSince returns the rows that changed after revision since. Every row has its attributes, and Known
// marks the rows whose attributes have not changed since then.
func sampleSince(table *samples.Table, since uint64) *local.SampleRows {
	s := table.Since(since)
	out := &local.SampleRows{Sample: local.Sample{Revision: s.Revision, Full: s.Full, Started: s.Started, Deleted: s.Deleted}}
	if len(s.Rows) == 0 {
		return out
	}
	out.Queues, out.Known = make([]local.QueueStatus, len(s.Rows)), make([]bool, len(s.Rows))
	for i, r := range s.Rows {
		out.Queues[i] = local.QueueStatus{Name: r.Name, Type: r.Type, Base: r.Base, Attributes: r.Attributes, QueueCounts: r.Counts}
		out.Known[i] = s.Known(r)
	}
	return out
}

// changeOf returns the kinds of change between two published states of a queue.
func changeOf(old, now *samples.Row) local.ChangeKind {
	if old == nil || now.Gone {
		return local.ReadersChanged | local.AttributesChanged
	}
	var kind local.ChangeKind
	a, b := &old.QueueStatus, &now.QueueStatus
	if !sameReaders(a.Counts.Readers, b.Counts.Readers) {
		kind |= local.ReadersChanged
	}
	if a.Attributes != b.Attributes {
		kind |= local.AttributesChanged
	}
	if b.Attributes != nil {
		high := b.Attributes.MaxDepth * b.Attributes.QDepthHi / 100
		low := b.Attributes.MaxDepth * b.Attributes.QDepthLo / 100
		full := b.Attributes.MaxDepth
		becameHigh := a.Counts.CurDepth < high && b.Counts.CurDepth >= high
		becameFull := a.Counts.CurDepth < full && b.Counts.CurDepth >= full
		if becameHigh || becameFull {
			kind |= local.DepthHigh
		}
		if a.Counts.CurDepth > low && b.Counts.CurDepth <= low {
			kind |= local.DepthLow
		}
	}
	return kind
}

func sameReaders(a, b []api.Reader) bool {
	if len(a) != len(b) {
		return false
	}
	if len(a) == 0 || &a[0] == &b[0] {
		return true
	}
	for i := range a {
		if a[i] != b[i] {
			return false
		}
	}
	return true
}
