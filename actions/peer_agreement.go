package actions

import (
	"context"
	"time"

	"github.com/situationd/situationd/actions/internal/decide"
	"github.com/situationd/situationd/situations"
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
	qmid, rows, guarded := e.guards.qmid(), e.guards.affectedInstances(s), e.guards.guardedInstances(s, lever)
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
	}
	return result == decide.PeersAllow
}

// askPeers queries the peers, and returns the strictest decision among the given instances.
func (e *executor) askPeers(ctx context.Context, s *step, rows []*situations.Row, qmid string) (result decide.PeerResult, why string) {
	if len(rows) == 0 {
		return decide.PeersAllow, ""
	}
	if qmid == "" {
		return decide.PeersWithdraw, "the QMID of this queue manager is not known"
	}
	queue := "" // one request for all queues: there may be thousands
	if len(rows) == 1 {
		queue = rows[0].Queue
	}
	reply, err := e.opt.Peers.Look(ctx, queue)
	if err != nil {
		return decide.PeersWithdraw, "the peers cannot be asked: " + err.Error()
	}
	answers := decide.SplitByQueue(&reply, rows, queue)
	q := decide.WitnessQuery{QMID: qmid, Lever: s.lever(e.opt.V6), ServedOnly: s.entry.intent.Version >= 2}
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
	code := HoldPeers
	if result == decide.PeersTooFew {
		code = HoldLastInstance
	}
	e.mu.Lock()
	if result != decide.PeersWait {
		e.guards.unpublish(s.target.Target)
	}
	s.entry.setHolds([]Hold{{Code: code, Text: why}}, time.Now())
	s.entry.peersRefusedSample = e.guards.view.sampleCount
	e.guards.refund(s)
	isNew := s.entry.reportedHolds != string(code)
	s.entry.reportedHolds = string(code)
	e.mu.Unlock()
	if isNew {
		e.journalHeld(s, why)
	}
}
