package actions

import (
	"slices"
	"time"

	"github.com/situationd/situationd/actions/internal/decide"
	"github.com/situationd/situationd/situations"
)

// guards contains the data that decides whether an action must wait: the newest sample, the budget,
// people's holds, breakers and published lowerings. The engine's lock protects it.
type guards struct {
	view      sampleView
	budget    budget
	holds     personHolds
	breaker   breaker
	published publications
	// changedByAutomation maps each recently changed queue to whether automation made its last change.
	changedByAutomation map[string]bool
	// restoring is set only in the observer. It has the items that the acting engine is still restoring.
	restoring map[situations.Key]bool
}

func newGuards(opt *Options, stored *Stored) guards {
	return guards{
		budget: budget{configured: opt.Budget, chargedAt: stored.Budget}, holds: newHolds(stored.Holds),
		breaker: newBreaker(opt.Breaker, stored.Tripped), published: newPublications(stored.Intents, time.Now()),
	}
}

// unpublish withdraws the planned lowering of a target. The lock is held.
func (g *guards) unpublish(t Target) { g.published.withdraw(t) }

func (g *guards) qmid() string {
	if g.view.lastGood == nil {
		return ""
	}
	return g.view.lastGood.QMID
}

// refund undoes the budget charge of a step that did nothing. The lock is held.
func (g *guards) refund(s *step) {
	if !s.chargedAt.IsZero() {
		g.budget.refund(s.chargedAt)
		s.chargedAt = time.Time{}
	}
}

// decide.AffectedInstances lists the instances that a lowering takes out of the balancing. The lock is held.
func (g *guards) affectedInstances(s *step) []*situations.Row {
	var queues []situations.Row
	if g.view.lastGood != nil {
		queues = g.view.lastGood.Rows
	}
	return decide.AffectedInstances(s.target.Target, s.action(), &s.row, queues, decide.ClustersIn(s.decision.Changes))
}

// guardedInstances lists the affected instances whose queue must keep another instance. The lock is held.
func (g *guards) guardedInstances(s *step, lever Lever) []*situations.Row {
	return slices.DeleteFunc(g.affectedInstances(s), func(row *situations.Row) bool {
		return decide.RequiredInstances(s.action(), &s.entry.intent.Guard, row, lever) == 0
	})
}

// graceOf returns the start-up grace of an intent.
func (o *Options) graceOf(in *situations.Intent) time.Duration {
	return decide.GraceFor(in.Version, o.Grace, !o.GraceIsDefault, in.Interval)
}

func (g *guards) dirty() bool { return g.holds.dirty || g.breaker.dirty }

// flush adds the unsaved changes to a transaction.
func (g *guards) flush(u *Update) {
	u.Budget, u.Holds, u.Tripped = g.budget.flush(), g.holds.flush(), g.breaker.flush()
}

// markUnsaved marks the changes of a failed transaction as unsaved again.
func (g *guards) markUnsaved(u *Update) {
	g.budget.dirty = g.budget.dirty || u.Budget != nil
	g.holds.dirty = g.holds.dirty || u.Holds != nil
	g.breaker.dirty = g.breaker.dirty || u.Tripped != nil
}
