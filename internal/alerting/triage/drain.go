package triage

import (
	"cmp"
	"slices"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/alerting/notify"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// IsClusterQueue reports whether a row is a cluster queue of applications.
func IsClusterQueue(row *sample.Row) bool {
	return len(row.Clusters) > 0 && !row.System && !row.Transmission
}

// MustDrain reports whether a queue must be empty before its queue manager stops.
func MustDrain(row *sample.Row) bool { return IsClusterQueue(row) || row.Transmission }

// WhyRunLeft returns the reason why a finished run left messages on its queue.
func WhyRunLeft(job *actions.Job) string {
	if obstacle := runObstacle(job); obstacle != nil {
		return obstacle.why.Clause()
	}
	return cmp.Or(job.Reason, "the last attempt moved none of them")
}

// drainExcuses reports whether an item only shows that readers are missing on a drained queue manager. Late or
// stranded messages, and actions that fail, still need a person.
func (j *Judgement) drainExcuses(it *Item) bool {
	switch {
	case !j.Drain.InEffect(), it.Key.Item().Group != sample.GroupQueue, it.Phase == situations.Inactive:
		return false
	case it.Late, it.stranded != nil, it.stray > 0, it.Action.Failure != "":
		return false
	case !it.aboutReaders && it.Messages > 0: // the drain does not explain a full queue, or dead letters
		return false
	}
	return it.lacksReader() || it.Phase == situations.Recovering || j.Sample == nil
}

// stoppedAfterDrain reports whether a drained queue manager does not answer, and left no messages on its cluster
// queues and transmission queues. Such a stop is the purpose of a drain.
func (j *Judgement) stoppedAfterDrain() bool {
	return j.Runner.SampleErr != "" && !j.StopIsUnplanned && j.IsDrainedAndEmpty()
}

// IsDrainedAndEmpty reports whether the queue manager is drained, and the last sample shows no messages on its cluster
// queues and transmission queues. Once drain has found that it could stop, only the protected queues count.
func (j *Judgement) IsDrainedAndEmpty() bool {
	if !j.Drain.InEffect() || slices.ContainsFunc(j.LostMoves, func(m LostMove) bool { return m.HoldsMessages }) {
		return false
	}
	return j.Sample == nil || !slices.ContainsFunc(j.Sample.Rows, func(row sample.Row) bool {
		n, _ := WaitingMessages(&row)
		if j.DrainCounts != nil {
			return n > 0 && j.DrainCounts(row.Queue)
		}
		return n > 0 && MustDrain(&row)
	})
}

// withoutExcused removes the alerts that a drain explains.
func (j *Judgement) withoutExcused(alerts []notify.Alert, keyOf func(int) rule.Key) []notify.Alert {
	if !j.Drain.InEffect() {
		return alerts
	}
	var out []notify.Alert
	items, stopped := j.itemsByKey(), j.stoppedAfterDrain()
	for i := range alerts {
		it := items[keyOf(i)]
		isExcused := it != nil && it.excused
		isExpected := stopped && alerts[i].Name() == notify.AlertBlind
		if isExcused || isExpected {
			continue
		}
		out = append(out, alerts[i])
	}
	return out
}

// checkDrains finds a drain of this queue manager, and of stopped peers.
func (f *finder) checkDrains() {
	switch d := f.Drain; {
	case d == nil:
	case !d.InEffect():
		f.add(catalog.DrainIncomplete, Plain(f.QMgr+" is not suspended in "+wording.Series(d.Active)+"."))
	default:
		by := ""
		if d.By != "" {
			by = " by " + d.By
		}
		f.add(catalog.Drained, Plain(f.QMgr+" was drained"+by+". Missing readers raise no alert; late or stranded messages do."))
	}
	if names := f.peersIn(PeerDrained); len(names) > 0 {
		f.add(catalog.PeerDrained, Plain(wording.Series(names)+wording.Agree(len(names), " was drained, and does", " were drained, and do")+" not answer."))
	}
}
