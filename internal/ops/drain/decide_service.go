package drain

import (
	"fmt"
	"maps"
	"slices"

	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations/sample"
)

const (
	// namesInText limits a list of names within a sentence.
	namesInText = 3
	// maxSendersNamed limits the lasting risks of one queue, and its passing ones.
	maxSendersNamed = 5
)

// checkService finds the queues whose messages would not be read after the stop.
func (d *decision) checkService() {
	for _, q := range d.clusterQueues() {
		first := len(d.out.Risks)
		d.checkServiceOf(q)
		for i := first; i < len(d.out.Risks); i++ {
			d.out.Risks[i].Protected = q.IsProtected
		}
	}
	for _, name := range d.SoleGateways {
		if !d.except(name) {
			d.risk(note(apitype.DrainUnserved, name, "%s is the gateway for this queue, and knows no other instance that is put-enabled and not suspended", d.QMgr), false)
		}
	}
	for _, gap := range d.Gaps {
		d.risk(note(apitype.DrainUnreadable, "", "%s", gap), false)
	}
}

// checkServiceOf checks each cluster of a queue by itself, because a sender knows only the instances of its own clusters.
// The routes of a sender in several clusters may lead to any served instance.
func (d *decision) checkServiceOf(q *Queue) {
	isReturning := slices.ContainsFunc(q.Instances, func(in sample.Instance) bool { return d.peer(in.QMgr).isReturning() })
	depth, isKnown := triage.WaitingMessages(&q.Row)
	isIdle := !q.IsRead && isKnown && depth == 0
	views := q.SenderViews()
	unserved := slices.IndexFunc(views, func(view *sample.Row) bool { return len(d.servedIn(view)) == 0 })
	switch {
	case unserved < 0:
		d.checkRoutes(q, d.servedIn(&q.Row), isReturning)
	case isIdle:
		d.remark(apitype.DrainIdle, q.Queue, "it is empty, and no application reads it here")
	default:
		d.risk(note(apitype.DrainUnserved, q.Queue, "%s", d.whyUnserved(views[unserved])), isReturning)
	}
}

// servedIn returns the queue managers of the other instances that can take over.
func (d *decision) servedIn(q *sample.Row) (served []string) {
	for i := range q.Instances {
		if in := &q.Instances[i]; !in.Local && !slices.Contains(served, in.QMgr) && whyUnfit(in, d.peer(in.QMgr)) == "" {
			served = append(served, in.QMgr)
		}
	}
	return served
}

// whyUnfit completes the sentence "The instance on QM3 ...". It returns "" for an instance that can take over. Only its
// own daemon knows that, because the cluster may not have published its last change yet.
func whyUnfit(in *sample.Instance, p *Peer) string {
	switch {
	case p == nil:
		return "is unchecked: it " + noDaemon
	case p.IsDraining, in.Peer.Withdrawn:
		return "is suspended or drained"
	case !p.hasView():
		return "is unchecked: " + p.QMgr + " " + p.Unchecked
	case in.Peer.Fault != "":
		return in.Peer.Fault.Clause()
	case !in.Put:
		return "is put-disabled"
	case in.Fails():
		return "has a reader that rejects far more messages than another"
	case in.ServiceState() == sample.StateBehind:
		return "is behind"
	case !in.IsServed():
		return "is not served"
	}
	return ""
}

func (d *decision) whyUnserved(q *sample.Row) string {
	if !q.InstancesKnown {
		return "its other instances are not known"
	}
	var reasons []string
	for in := range q.OtherInstances() {
		reasons = append(reasons, "the instance on "+in.QMgr+q.InView()+" "+whyUnfit(in, d.peer(in.QMgr)))
	}
	if len(reasons) == 0 {
		return "it has no other instance" + q.InView()
	}
	return wording.List(reasons, namesInText)
}

// sender is a member that may send messages to a queue.
type sender struct {
	qmgr       string
	successors []string
	down       []apitype.PeerChannel
}

// checkRoutes finds the members from which no message would reach a served instance. Any member that knows the local
// instance may send. So may this queue manager, whose channels also stand in for those of the unchecked members.
func (d *decision) checkRoutes(q *Queue, served []string, isReturning bool) {
	senders := []sender{{d.QMgr, q.Successors, downChannels(d.Members, d.QMgr)}}
	for _, cluster := range slices.Sorted(maps.Keys(q.SuccessorsIn)) {
		senders = append(senders, sender{d.QMgr, q.SuccessorsIn[cluster], senders[0].down})
	}
	for i := range d.Peers {
		p := &d.Peers[i]
		if successors, knows := p.View.Successors[q.Queue]; knows {
			senders = append(senders, sender{p.QMgr, successors, p.View.Down})
		}
	}
	var risks []apitype.DrainNote
	for i := range senders {
		if risk, isFound := d.routeRisk(q, &senders[i], served); isFound {
			risk.Passing = risk.Passing || isReturning
			if !slices.Contains(risks, risk) {
				risks = append(risks, risk)
			}
		}
	}
	for _, isPassing := range []bool{false, true} { // a short list must keep a lasting risk
		alike := slices.DeleteFunc(slices.Clone(risks), func(n apitype.DrainNote) bool { return n.Passing != isPassing })
		d.out.Risks = append(d.out.Risks, alike[:min(len(alike), maxSendersNamed)]...)
	}
}

// routeRisk returns the reason why messages of one sender would not be read.
func (d *decision) routeRisk(q *Queue, s *sender, served []string) (risk apitype.DrainNote, isFound bool) {
	isServed := func(qmgr string) bool { return slices.Contains(served, qmgr) }
	isDraining := func(qmgr string) bool { p := d.peer(qmgr); return p != nil && p.IsDraining }
	if slices.ContainsFunc(s.successors, isServed) {
		for in := range q.OtherInstances() {
			if in.Peer.Fault != "" && slices.Contains(s.successors, in.QMgr) {
				return note(apitype.DrainNoRoute, q.Queue, "%s would also choose the instance on %s, which %s", s.qmgr, in.QMgr, in.Peer.Fault.Clause()), true
			}
			isUnread := in.HasReport() && in.ServiceState() == sample.StateUnserved && !isDraining(in.QMgr)
			if q.IsProtected && isUnread && slices.Contains(s.successors, in.QMgr) {
				risk = note(apitype.DrainNoRoute, q.Queue, "%s would also choose the instance on %s, which is not served and not lowered", s.qmgr, in.QMgr)
				risk.Passing = !in.Peer.NoWitness // its daemon acts, and should lower it
				return risk, true
			}
		}
		return risk, false
	}
	if c := bestChannel(s.down, isServed); c != nil {
		risk = note(apitype.DrainNoChannel, q.Queue, "%s", describeDown(s.qmgr, c))
		risk.Passing = isRetrying(c.State)
		return risk, true
	}
	text := s.qmgr + " would not choose the served instance on " + wording.List(served, namesInText)
	if len(s.successors) > 0 {
		text += "; it would choose the one on " + wording.List(s.successors, namesInText)
	}
	risk = note(apitype.DrainNoRoute, q.Queue, "%s; compare CLWLRANK, CLWLPRTY and SUSPEND there", text)
	risk.Passing = slices.ContainsFunc(s.successors, isDraining) // its suspension is on the way
	return risk, true
}

// downChannels lists the channels of a queue manager that are not usable.
func downChannels(members []Member, own string) (down []apitype.PeerChannel) {
	for _, m := range members {
		c := *m.channel()
		if m.QMgr != own && !isUsable(m.State) && !slices.Contains(down, c) {
			down = append(down, c)
		}
	}
	return down
}

// bestChannel returns a channel to one of the wanted members, if possible one that may recover by itself, or nil.
func bestChannel(down []apitype.PeerChannel, isWanted func(qmgr string) bool) (best *apitype.PeerChannel) {
	for i := range down {
		if c := &down[i]; isWanted(c.QMgr) && (best == nil || !isRetrying(best.State)) {
			best = c
		}
	}
	return best
}

// isRetrying reports whether a channel that is not usable may become so without a person.
func isRetrying(state string) bool { return state != "STOPPED" && state != "STOPPING" }

func describeDown(from string, c *apitype.PeerChannel) string {
	if c.Fault != "" {
		return fmt.Sprintf("the channel from %s to %s failed its last ping (%s); once that is repaired, run START CHANNEL(%s) on %[1]s", from, c.QMgr, c.Fault, cmdline.MQSC(c.Channel))
	}
	return fmt.Sprintf("the channel from %s to %s is %s; run START CHANNEL(%s) on %[1]s", from, c.QMgr, c.State, cmdline.MQSC(c.Channel))
}

// checkRepositories finds the clusters that would lose their last running full repository. No sender would then learn
// of a lowered instance.
func (d *decision) checkRepositories() {
	for _, cluster := range d.Clusters {
		others, isLocal := d.repositories(cluster)
		if !isLocal {
			continue
		}
		if len(others) == 0 {
			d.remark(apitype.DrainRepository, "", "%s is the only full repository of %s; while it is down, no other member learns of a lowered instance", d.QMgr, cluster)
			continue
		}
		var reasons []string
		isPassing := false
		for i := range others {
			reason, passes := d.whyRepositoryIsDown(&others[i])
			reasons = append(reasons, reason)
			isPassing = isPassing || passes
		}
		if !slices.Contains(reasons, "") {
			d.risk(note(apitype.DrainRepository, "", "no other full repository of %s is known to stay up: %s", cluster, wording.List(reasons, namesInText)), isPassing)
		}
	}
}

// whyRepositoryIsDown returns "" for a full repository that stays up. Without its daemon, a suspension is the only sign
// of planned work.
func (d *decision) whyRepositoryIsDown(m *Member) (reason string, isPassing bool) {
	p := d.peer(m.QMgr)
	switch {
	case p != nil && p.IsDraining:
		return m.QMgr + " is drained", false
	case p != nil && p.Unchecked == blindDaemon:
		return m.QMgr + " " + blindDaemon, false
	case !p.hasView() && m.IsSuspended:
		return m.QMgr + " is suspended", false
	case !isUsable(m.State):
		return describeDown(d.QMgr, m.channel()), isRetrying(m.State)
	}
	return "", false
}
