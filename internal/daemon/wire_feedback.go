package daemon

import (
	"slices"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/internal/alerting/notify"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/daemon/lease"
	"github.com/situationd/situationd/internal/peers"
	"github.com/situationd/situationd/internal/sampler"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/presence"
	"github.com/situationd/situationd/situations/sample"
)

// feedback carries the calls from a part to one that is built after it. For example, the runner takes its samples from
// the source, and the source asks the runner what it needs. The earlier part gets a method of feedback, and
// closeFeedback supplies the later parts. Nothing calls these methods before then.
//
// Adapters such as coordination, sink and judge hold the whole daemon instead, because they use most of its parts.
// They too are called only after wire has returned.
type feedback struct {
	link     *backend.Link
	lease    *lease.Lease // nil if no other daemon can act for the queue manager
	source   *sampler.Source
	grace    *graceSampler
	engine   *actions.Engine
	runner   *situations.Runner
	judge    *judge
	notifier *notify.Notifier // nil without Alertmanagers
}

// closeFeedback closes the circles among the parts. All of them must exist.
func (d *Daemon) closeFeedback() {
	d.feedback = feedback{
		link:     d.link,
		lease:    d.lease,
		source:   d.source,
		grace:    d.sampling.grace,
		engine:   d.engine,
		runner:   d.runner,
		judge:    d.checks.judge,
		notifier: d.checks.notifier,
	}
}

// connected runs after each new connection to the queue manager.
func (f *feedback) connected() {
	if f.lease != nil {
		f.lease.Reconnected(f.link.Platform())
	}
	f.grace.notifyConnected()
}

// latestRows returns the rows of the last sample, or nil.
func (f *feedback) latestRows() []sample.Row {
	if latest := f.source.Latest(); latest != nil {
		return latest.Observation.Rows
	}
	return nil
}

// queuesSharedWith lists the local queues that also have an instance on the given queue manager. That queue
// manager's daemon is asked only about these.
func (f *feedback) queuesSharedWith(qmgr, qmid string) []string {
	latest := f.source.Latest()
	if latest == nil {
		return nil
	}
	isThere := func(in sample.Instance) bool { return !in.Local && peers.SameQMgr(in.QMgr, in.QMID, qmgr, qmid) }
	var out []string
	for i := range latest.Observation.Rows {
		row := &latest.Observation.Rows[i]
		if slices.ContainsFunc(row.WithNamesakes().Instances, isThere) {
			out = append(out, row.Queue)
		}
	}
	return out
}

// loweredQueues returns the queues with a value that the daemon has lowered.
func (f *feedback) loweredQueues() map[string]bool {
	queues := map[string]bool{}
	for _, value := range f.engine.Lowered() {
		queues[value.Target.Queue] = true
	}
	return queues
}

func (f *feedback) overdue() time.Time { return f.engine.Overdue() }

func (f *feedback) currentDrain() *actions.Drain { return actions.DrainsOf(f.engine).Current() }

func (f *feedback) drainHasLeftMessages() bool { return !f.judge.afresh().IsDrainedAndEmpty() }

func (f *feedback) sampleSoon() { f.runner.SampleSoon() }

func (f *feedback) idleInterest(queue string) presence.Interest {
	return f.runner.Service(queue).Interest
}

// reapply makes a rule act again after something else has undone its lowering.
func (f *feedback) reapply(claim, item string) { f.runner.Reapply(claim, item) }

// kickNotifier makes the notifier check the alerts now.
func (f *feedback) kickNotifier() {
	if f.notifier != nil {
		f.notifier.Kick()
	}
}
