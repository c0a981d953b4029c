package drain

import (
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/backend/xmitq"
	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/internal/util/wording"
)

const uncommitted = "a unit of work is not committed yet"

// checkQueues finds the messages that the stop would strand here.
func (d *decision) checkQueues() {
	var excepted []string
	for i := range d.Queues {
		q := &d.Queues[i]
		isLookedAt := slices.ContainsFunc(d.Transmission.Queues, func(x xmitq.Queue) bool { return x.Name == q.Queue })
		switch {
		case d.isExcepted(&q.Row):
			excepted = append(excepted, q.Queue)
		case !isLookedAt:
			d.checkDepth(q)
		}
	}
	for i := range d.Transmission.Queues {
		if q := &d.Transmission.Queues[i]; !q.IsEmpty() && !d.except(q.Name) {
			d.checkTransmission(q)
		}
	}
	if len(excepted) > 0 {
		d.remark(apitype.DrainExcepted, "", "because of --except, the drain ignores %s", wording.List(excepted, 2*namesInText))
	}
}

func (d *decision) checkDepth(q *Queue) {
	env, _ := triage.EnvOf(&q.Row)
	left := apitype.DrainRemainder{Queue: q.Queue, Depth: apitype.Sampled(&q.Row, "CURDEPTH", env.CURDEPTH), Uncommitted: env.UNCOM > 0}
	switch {
	case left.Depth == nil:
		left.Why = "its depth cannot be read"
	case *left.Depth == 0 && !left.Uncommitted:
		if q.OpenSenders != "" {
			d.out.Senders = append(d.out.Senders, apitype.DrainNote{Queue: q.Queue, Text: q.OpenSenders})
		}
		return
	case *left.Depth == 0:
		left.Why = uncommitted
	case q.Transmission:
		left.Why = "its channel has not sent them yet; check DISPLAY CHSTATUS(*)"
	case env.IPPROCS > 0:
		left.Why = wording.CountAs(env.IPPROCS, "reader has", "readers have") + " it open; " + q.Move
	default:
		left.Why = "no application reads it; " + q.Move
	}
	if q.OpenSenders != "" {
		left.Why += "; " + q.OpenSenders
	}
	d.out.Remaining = append(d.out.Remaining, left)
}

// checkTransmission decides on a cluster transmission queue that is not empty. The cluster's own messages may stay
// behind. So may a batch that is in doubt with an absent member, because only that member's return can settle it.
func (d *decision) checkTransmission(q *xmitq.Queue) {
	var reasons []string
	for i := range q.Backlogs {
		if reason := d.describeBacklog(&q.Backlogs[i]); reason != "" {
			reasons = append(reasons, reason)
		}
	}
	for _, b := range q.Batches {
		switch {
		case !b.IsBlocked():
			reasons = append(reasons, "the channel "+b.Channel+" is sending")
		case d.peer(b.Member).hasView():
			reasons = append(reasons, "a batch is in doubt; run START CHANNEL("+cmdline.MQSC(b.Channel)+")")
		default:
			d.remark(apitype.DrainInDoubt, q.Name, "a batch stays in doubt until the channel %s runs again", b.Channel)
		}
	}
	if q.Uncommitted && len(q.Batches) == 0 {
		reasons = append(reasons, uncommitted)
	}
	if len(reasons) > 0 {
		d.out.Remaining = append(d.out.Remaining, apitype.DrainRemainder{Queue: q.Name, Depth: &q.Depth, Uncommitted: q.Uncommitted, Why: wording.List(reasons, namesInText)})
		return
	}
	if !d.isInEffect() {
		return
	}
	for _, cluster := range d.Clusters {
		if !d.hasRepositoryNotice(cluster) {
			d.wait(apitype.DrainRepository, q.Name, "no full repository of %s has learned of the suspension yet", cluster)
		}
	}
}

// describeBacklog returns "" if --except names the destinations of all its messages.
func (d *decision) describeBacklog(b *xmitq.Backlog) string {
	var queues []string
	for _, w := range b.Waiting {
		if !d.except(w.Queue) {
			queues = append(queues, w.Queue)
		}
	}
	place := "wait for a channel"
	if b.Channel != "" {
		place = strings.TrimSuffix("wait for the channel "+b.Channel+", which is "+b.State, ", which is ")
	}
	switch {
	case len(queues) > 0:
		return "messages for " + wording.List(queues, namesInText) + " " + place
	case b.Gap != xmitq.NoGap:
		return "messages " + place + ", and the daemon cannot tell whether they are only internal cluster messages"
	}
	return ""
}

// hasRepositoryNotice reports whether a full repository knows of the suspension. Without that repository's daemon, a
// usable channel is the evidence.
func (d *decision) hasRepositoryNotice(cluster string) bool {
	others, isLocal := d.repositories(cluster)
	return isLocal || slices.ContainsFunc(others, func(m Member) bool {
		if p := d.peer(m.QMgr); p.hasView() {
			return !slices.Contains(p.View.SeesActive, cluster)
		}
		return isUsable(m.State)
	})
}

// checkArrivals finds the messages that still come, or that wait at their senders.
func (d *decision) checkArrivals() {
	for _, q := range d.clusterQueues() {
		report := d.remark
		if q.IsProtected {
			report = d.wait
		}
		if a := &q.Arrival; !a.At.IsZero() && d.At.Sub(a.At) < d.quiet {
			report(apitype.DrainArriving, q.Queue, "%s", describeArrival(a))
		}
		for i := range d.Peers {
			if p := &d.Peers[i]; slices.Contains(p.View.Waiting, q.Queue) {
				report(apitype.DrainAtSender, q.Queue, "messages for this instance wait on %s", d.describeAtSender(p))
			}
		}
		if why := d.Unlowered[q.Queue]; why != "" {
			d.remark(apitype.DrainLowering, q.Queue, "it is not lowered: %s", why)
		}
	}
	hasProtected := slices.ContainsFunc(d.clusterQueues(), func(q *Queue) bool { return q.IsProtected })
	for i := range d.Peers {
		p := &d.Peers[i]
		if unreadable := slices.DeleteFunc(slices.Clone(p.View.Unreadable), d.except); hasProtected && len(unreadable) > 0 {
			d.wait(apitype.DrainAtSender, "", "messages for %s may wait on %s of %s", d.QMgr, unreadable[0], d.describeAtSender(p))
		}
	}
	if len(d.Lowering) > 0 {
		d.wait(apitype.DrainLowering, "", "the lowering of %s", wording.List(d.Lowering, namesInText))
	}
}

func describeArrival(a *Arrival) string {
	var sources []string
	if len(a.Members) > 0 {
		sources = append(sources, "applications on "+wording.List(a.Members, namesInText)+", which may be bound to this instance")
	}
	if len(a.Applications) > 0 {
		sources = append(sources, "the local "+wording.Agree(len(a.Applications), "application ", "applications ")+wording.List(a.Applications, namesInText))
	}
	if len(sources) == 0 {
		sources = append(sources, "a local application")
	}
	from := strings.Join(sources, ", or from ")
	if a.IsGuess {
		return "messages may still arrive from " + from + "; to find out, turn MONQ on for the queue"
	}
	return "messages still arrive from " + from
}

// describeAtSender names a member, and the state of its channel to this one if that is down.
func (d *decision) describeAtSender(p *Peer) string {
	text := p.QMgr
	if c := bestChannel(p.View.Down, func(qmgr string) bool { return qmgr == d.QMgr }); c != nil {
		text += ": " + describeDown(p.QMgr, c)
	}
	return text
}
