package decide

import (
	"slices"
	"time"

	"github.com/situationd/situationd/situations/sample"
)

// A lowering must not send all messages to readers that pass them to the backout queue. But a sound reader rejects some
// messages too, so a growing backout queue alone proves nothing. There are two proofs. The reader has set aside nearly
// all messages that were moved to it. Or it rejects about as many as reach the local instance, which gets the same share.

// onlyFailing names an instance whose reader fails, if no further instance is served, or returns "".
func onlyFailing(view *sample.Row, fails func(sample.Instance) bool) string {
	isUseless := func(in *sample.Instance) bool { return fails(*in) || in.ServiceState() == sample.StateUnserved }
	if i := slices.IndexFunc(view.Instances, fails); i >= 0 && allOthers(view, isUseless) {
		return view.Instances[i].QMgr
	}
	return ""
}

// whyOnlyFailing returns the reason against a lowering that the moved messages give, or "".
func whyOnlyFailing(view *sample.Row) string {
	if qmgr := onlyFailing(view, func(in sample.Instance) bool { return in.Peer.SetsAside }); qmgr != "" {
		return "the reader on " + qmgr + " has passed the moved messages to its backout queue, and no further instance is served"
	}
	return ""
}

// RejectWait is the beginning of a lowering's wait for the rejects of another reader. The zero value means none.
type RejectWait struct {
	QMgr  string // of that reader
	Since time.Time
	depth int // of the local queue
}

// Next returns the wait after a decision that had these holds.
func (w RejectWait) Next(holds []Hold, f *Facts) RejectWait {
	i := slices.IndexFunc(holds, func(h Hold) bool { return h.rejectsOn != "" })
	switch {
	case !f.Sampled:
		return w
	case i < 0:
		return RejectWait{}
	case w.QMgr == "":
		return RejectWait{holds[i].rejectsOn, f.Now, DepthOf(baseOf(&f.Row, f.Queues))}
	}
	return w
}

// holdIfOnlyRejecting returns a hold while the only other readers reject half as many messages as arrive here. It applies
// only before a lowering, because afterwards those readers get all bad messages, and no message arrives here.
func holdIfOnlyRejecting(view *sample.Row, f *Facts, interval time.Duration) *Hold {
	// A reader that rejects far more has traffic of its own, of which the local instance shows nothing.
	const farMore = 4
	arrivals, isSettled := arrivalsPerSample(f, interval)
	qmgr := onlyFailing(view, func(in sample.Instance) bool {
		rejects := in.Peer.RejectRate.PerSample()
		return in.Fails() && 2*rejects >= arrivals && (!isSettled || rejects <= farMore*arrivals)
	})
	if qmgr == "" {
		return nil
	}
	text := "the reader on " + qmgr + " rejects at least half as many messages as arrive here, and no further instance is served"
	return &Hold{Code: HoldLastInstance, Text: text, rejectsOn: qmgr}
}

// arrivalsPerSample estimates how many messages reach the local instance in one interval. MQ does not count them. All
// that came after the oldest one still wait, but that one may be a leftover, so the growth of the depth counts too.
// isSettled is set once the lowering has waited for an interval.
func arrivalsPerSample(f *Facts, interval time.Duration) (arrivals float64, isSettled bool) {
	perSample := func(count int, d time.Duration) float64 {
		return float64(max(count, 1)) / max(d.Seconds()/interval.Seconds(), 1)
	}
	base := baseOf(&f.Row, f.Queues)
	queue, _ := base.QueueAttrs()
	arrivals = 1
	if w := f.RejectWait; w.QMgr != "" {
		arrivals = perSample(queue.CURDEPTH-w.depth, f.Now.Sub(w.Since))
		isSettled = f.Now.Sub(w.Since) >= interval
	}
	if queue.CURDEPTH > 0 && !slices.Contains(base.Missing, "MSGAGE") {
		const byChance = 3 // so many may arrive together; the count of less than an interval is too low already
		count, age := queue.CURDEPTH, time.Duration(queue.MSGAGE+1)*time.Second
		if age > interval {
			count -= byChance
		}
		arrivals = max(arrivals, perSample(count, age))
	}
	return arrivals, isSettled
}
