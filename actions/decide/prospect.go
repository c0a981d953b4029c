package decide

import (
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// Prospect predicts what the guards would decide if the readers of an instance failed now. Its methods are pure,
// and call the functions that decide real actions. They skip the guards that expire with time, and those that
// depend on the daemon's state instead of the cluster.
type Prospect struct {
	Rule *rule.Situation
	// Lower and Move are the rule's actions that lower the instance and move its messages. Either may be nil.
	Lower, Move *rule.Action
	Sample      *sample.Observation
	Row         *sample.Row
	V6          bool // see actions.Options
	Careful     bool
	Peers       bool // the daemon has peers
}

func (p *Prospect) intent() *rule.Intent {
	in := p.Rule.IntentFor(rule.Key{Situation: p.Rule.Name, QMgr: p.Sample.QMgr, Queue: p.Row.Queue})
	return &in
}

func (p *Prospect) facts() *Facts {
	return &Facts{
		Target: Target{QMgr: p.Sample.QMgr, Queue: p.Row.Queue}, Row: *p.Row, Queues: p.Sample.Rows, Repository: p.Sample.Repository,
		V6: p.V6, Careful: p.Careful, Peers: p.Peers,
	}
}

// LeavesTriggerAlone reports whether the queue's trigger keeps the rule from acting, however many messages wait.
func (p *Prospect) LeavesTriggerAlone() bool {
	row := *p.Row
	row.BelowTriggerDepth = false
	return leavesTriggerAlone(p.intent(), &row)
}

// RequiredInstances returns how many other instances must remain available after the lowering.
func (p *Prospect) RequiredInstances() int {
	if p.Lower == nil {
		return 0
	}
	return RequiredInstances(p.Lower, &p.Rule.Guard, p.Row, leverOf(p.Lower, p.V6))
}

// LoweringHolds returns the holds on the lowering. It uses the peers' last reports instead of querying them.
func (p *Prospect) LoweringHolds() []Hold {
	if p.Lower == nil {
		return nil
	}
	in, lever := p.intent(), leverOf(p.Lower, p.V6)
	holds := loweringHolds(p.facts(), p.Lower, lever, in)
	if len(holds) > 0 || !p.Peers || IsQueuePriority(lever) {
		return holds
	}
	for _, view := range affectedViews(p.Row, lever, p.Row.Clusters) {
		need := RequiredInstances(p.Lower, &p.Rule.Guard, view, lever)
		q := &WitnessQuery{Row: view, Lever: lever, Need: need, ServedOnly: in.Origin != rule.ByHand}
		if result, why := ByWitnesses(q, lookFromReports(view)); result != PeersAllow {
			return []Hold{{Code: HoldPeers, Text: why}}
		}
	}
	return nil
}

// PutObstacles returns the definitions because of which the lowering would wait with HoldBound.
func (p *Prospect) PutObstacles() []PutObstacle {
	if p.Lower == nil {
		return nil
	}
	return PutObstacles(p.Lower, &p.Rule.Guard, p.Row)
}

// lookFromReports returns the answers that the peers would give, going by their reports in a sample.
func lookFromReports(row *sample.Row) *PeerLook {
	look := &PeerLook{}
	for in := range row.OtherInstances() {
		if in.HasReport() && !in.Peer.NoWitness {
			look.Instances = append(look.Instances, PeerInstance{
				QMgr: in.QMgr, QMID: in.QMID, Put: in.Put, ClwlRank: in.ClwlRank, ClwlPrty: in.ClwlPrty,
				State: in.Peer.Grade(in.Readers), Withdrawn: in.Peer.Withdrawn,
			})
		}
	}
	return look
}

// MoveRefusal returns the reason why the rule's move could never begin, or "". It is AliasNeedsAddress,
// PatternNeedsNames or PatternSkipsReplies.
func (p *Prospect) MoveRefusal() string {
	return MoveRefusal(p.intent(), p.Move, p.Row)
}

// MoveLacksTarget reports whether, according to the peers' reports, no instance may get the messages.
func (p *Prospect) MoveLacksTarget() bool {
	return NoTargetReason(p.intent(), p.Move, p.Row, p.V6, p.Careful) != ""
}

// MoveNeedsReport reports whether messages move only to an instance that its daemon confirms as served.
func (p *Prospect) MoveNeedsReport() bool {
	confirm := RequiredConfirmation(p.intent(), p.Move, p.Careful && p.Row.Type == "QALIAS")
	return confirm == ConfirmServed || (confirm == ConfirmNone && p.Careful)
}
