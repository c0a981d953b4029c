package actions

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/statedb"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// peersTimeout limits the total time of the two requests to the peers about one lowering.
const peersTimeout = 5 * time.Second

// agreeWithPeers publishes a lowering and finds its witnesses. If it returns false, the intent waits
// for the next sample. A lowering that affects several instances needs witnesses for each of them.
func (e *executor) agreeWithPeers(s *step) bool {
	lever := s.lever(e.opt.V6)
	if s.decision.Kind != decide.KindLowering || e.opt.Peers == nil || decide.IsQueuePriority(lever) {
		return true
	}
	if e.peerSlots != nil {
		if !acquire(e.workCtx, e.peerSlots) {
			return false
		}
		defer func() { <-e.peerSlots }()
		e.mu.Lock()
		wanted := e.stillWanted(s) // the wait may have been long
		e.mu.Unlock()
		if !wanted {
			return false
		}
	}
	ctx, cancel := context.WithTimeout(e.workCtx, peersTimeout)
	defer cancel()
	e.mu.Lock()
	qmid := e.guards.qmid()
	rows := e.guards.affectedInstances(s, lever)
	guarded := e.guards.guardedInstances(s, lever)
	published := e.guards.published.isPlanned(s.target.Target)
	e.mu.Unlock()

	result, why := decide.PeersAllow, ""
	if !published {
		// This first request is only a precheck. A daemon that cannot lower anyway should not publish,
		// because it would stop being a witness for the others.
		result, why = e.askPeers(ctx, s, guarded, qmid)
	}
	if result <= decide.PeersWait && !e.opt.Observe {
		e.mu.Lock()
		e.guards.published.publish(s.target.Target, rows)
		e.mu.Unlock()
		result, why = e.askPeers(ctx, s, guarded, qmid)
	}
	if result != decide.PeersAllow {
		e.waitForPeers(s, result, why)
		return false
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	s.entry.holds = nil
	return true
}

// keepRefusalOfPeers drops the holds of an action that the local guards allow. A refusal by the peers stands until they
// have been asked again, or else a blocked lowering would look begun at each sample. The lock is held.
func (en *entry) keepRefusalOfPeers(kind decide.Kind) {
	wasRefused := len(en.holds) == 1 && (en.holds[0].Code == decide.HoldPeers || en.holds[0].Code == decide.HoldLastInstance)
	if !wasRefused || kind != decide.KindLowering || en.peersRefusedSample == 0 {
		en.holds = nil
	}
}

// askPeers queries the peers, and returns the strictest decision among the given instances.
func (e *executor) askPeers(ctx context.Context, s *step, rows []*sample.Row, qmid string) (result decide.PeerResult, why string) {
	if len(rows) == 0 {
		return decide.PeersAllow, ""
	}
	if qmid == "" {
		return decide.PeersWithdraw, "the QMID of this queue manager is not known"
	}
	queue := ""                                   // one request for all queues: there may be thousands
	if rows[0].Queue == rows[len(rows)-1].Queue { // the views of one queue follow each other
		queue = rows[0].Queue
	}
	reply, err := e.opt.Peers.Look(ctx, queue)
	if err != nil {
		return decide.PeersWithdraw, "the peers cannot be asked: " + err.Error()
	}
	answers := decide.SplitByQueue(&reply, rows, queue)
	q := decide.WitnessQuery{QMID: qmid, Lever: s.lever(e.opt.V6), ServedOnly: s.entry.intent.Origin != rule.ByHand}
	for _, row := range rows {
		q.Row, q.Need = row, decide.RequiredInstances(s.action(), &s.entry.intent.Guard, row, q.Lever)
		if rowResult, reason := decide.ByWitnesses(&q, answers[row.Queue]); rowResult > result {
			result, why = rowResult, reason
		}
	}
	return result, why
}

// waitForPeers delays a step until the next sample. It writes a journal line if the code of the hold
// has changed.
func (e *executor) waitForPeers(s *step, result decide.PeerResult, why string) {
	code := decide.HoldPeers
	if result == decide.PeersTooFew {
		code = decide.HoldLastInstance
	}
	e.mu.Lock()
	if result != decide.PeersWait {
		e.guards.unpublish(s.target.Target)
	}
	s.entry.setHolds([]decide.Hold{{Code: code, Text: why}}, time.Now())
	s.entry.peersRefusedSample = e.guards.view.sampleCount
	e.guards.refund(s)
	isNew := s.entry.reportedHolds != string(code)
	s.entry.reportedHolds = string(code)
	e.mu.Unlock()
	if isNew {
		e.journalHeld(s, why)
	}
}

// publication is a lowering that the peers can see. While it exists, this daemon is not a witness for
// the affected queues.
type publication struct {
	queues  map[string]bool
	all     bool // every queue; set after a restart for a target that is not a queue
	planned bool // the change is planned or under way
	// An attempted change stays published until both conditions are met.
	until       time.Time // this time has passed, so that the repositories know of the change
	sampleAfter time.Time // a good sample began after this time, and shows the result
}

// publications maps each target to its publication. The engine's lock guards it.
type publications map[decide.Target]*publication

// newPublications publishes the lowerings that were under way or had failed when the daemon ended.
// The queue manager may still carry them out.
func newPublications(stored []statedb.StoredIntent, now time.Time) publications {
	ps := publications{}
	for i := range stored {
		in := &stored[i].Intent
		t := decide.TargetOf(in)
		if a, changes := possibleLowering(&stored[i]); a != nil && !decide.IsQueuePriority(decide.LeverOn(t, a, changes, false)) {
			until := now.Add(in.Interval)
			ps[t] = &publication{queues: map[string]bool{}, all: t.Item().Group != sample.GroupQueue, until: until, sampleAfter: until}
			if !ps[t].all {
				ps[t].queues[t.Queue] = true
			}
		}
	}
	return ps
}

// possibleLowering returns the action of a stored intent whose last attempt may yet lower an instance, or nil.
// The direction of an attempt is not stored once it has ended, so every unfinished change counts.
func possibleLowering(stored *statedb.StoredIntent) (*rule.Action, []decide.Change) {
	p, actions := &stored.Progress, stored.Intent.Actions
	switch f := p.Flight; {
	case f != nil && f.Kind == decide.KindLowering && f.Index < len(actions):
		return &actions[f.Index], f.Changes
	case f == nil && p.Attempt > 0 && p.Next < len(actions) && decide.AltersAttributes(&actions[p.Next]):
		return &actions[p.Next], nil
	}
	return nil, nil
}

func (ps publications) isPlanned(t decide.Target) bool { return ps[t] != nil && ps[t].planned }

// publish announces to the peers that lowering a target will take these instances out of the
// balancing.
func (ps publications) publish(t decide.Target, rows []*sample.Row) {
	p := ps[t]
	if p == nil {
		p = &publication{queues: map[string]bool{}}
		ps[t] = p
	}
	p.planned = true
	for _, row := range rows {
		p.queues[row.Queue] = true
	}
}

// recordAttempt records the end of an attempt to lower a target. A command without a reply may still wait
// in the queue manager, so only a sample that begins an interval later shows its result.
func (ps publications) recordAttempt(t decide.Target, now time.Time, interval time.Duration, confirmed bool) {
	if !ps.isPlanned(t) {
		return
	}
	p := ps[t]
	p.planned = false
	p.until = now.Add(interval)
	p.sampleAfter = now
	if !confirmed {
		p.sampleAfter = p.until
	}
}

// withdraw cancels the plan to lower a target. An earlier attempt stays published until a sample shows
// its result.
func (ps publications) withdraw(t decide.Target) {
	if p := ps[t]; p != nil {
		p.planned = false
		if p.until.IsZero() {
			delete(ps, t)
		}
	}
}

// obsolete reports whether the publication is no longer needed, given the last successful sample.
func (p *publication) obsolete(now time.Time, good *sample.Observation) bool {
	return !p.planned && now.After(p.until) && good != nil && good.At.After(p.sampleAfter)
}

// Publishing lists the lowerings that this daemon plans, and the attempted lowerings whose result no
// sample has shown yet. The peers read the list in this daemon's status.
func (e *Engine) Publishing() []decide.PeerIntent {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.publishedIntents()
}

func (st *state) publishedIntents() []decide.PeerIntent {
	now := time.Now()
	var out []decide.PeerIntent
	for t, p := range st.guards.published {
		if p.obsolete(now, st.guards.view.lastGood) {
			delete(st.guards.published, t)
			continue
		}
		if good := st.guards.view.lastGood; p.all && good != nil {
			for i := range good.Rows {
				p.queues[good.Rows[i].Queue] = true
			}
		}
		for queue := range p.queues {
			out = append(out, decide.PeerIntent{QMgr: st.opt.QMgr, QMID: st.guards.qmid(), Queue: queue})
		}
	}
	slices.SortFunc(out, func(a, b decide.PeerIntent) int { return strings.Compare(a.Queue, b.Queue) })
	return slices.Compact(out)
}
