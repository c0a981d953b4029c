package daemon

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/internal/judgement"
	"github.com/situationd/situationd/internal/protect/setup"
	"github.com/situationd/situationd/internal/protection"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations"
)

// idleMovePause is the time between two moves of a drain if the first could move nothing.
const idleMovePause = 30 * time.Second

// peek samples the queue manager itself, and the queues of needs. It returns the queue manager's row too.
func (d *drainer) peek(ctx context.Context, needs situations.Needs) (*situations.Observation, *situations.Row, error) {
	needs.QMgr = true
	obs, err := d.source.Peek(ctx, backend.Wants{
		Watch:  func(row *situations.Row) bool { return needs.Clustered && judgement.IsClusterQueue(row) },
		Groups: func(g situations.Group) bool { return g == situations.GroupQMgr },
		Needs:  func() situations.Needs { return needs },
	})
	if err != nil {
		return nil, nil, fmt.Errorf("%w: cannot read %s: %w", httpapi.ErrUnavailable, d.qmgr, err)
	}
	i := slices.IndexFunc(obs.Others, func(row situations.Row) bool { return row.Item().Group == situations.GroupQMgr })
	if i < 0 {
		return nil, nil, fmt.Errorf("%w: cannot read the clusters of %s; the daemon's user needs the authority DSP on it", httpapi.ErrRefused, d.qmgr)
	}
	return obs, &obs.Others[i], nil
}

func (d *drainer) readMembership(ctx context.Context) (*situations.Row, error) {
	_, row, err := d.peek(ctx, situations.Needs{})
	return row, err
}

// readQueues samples all queues, because a stop also affects those that no rule watches. A partial repository knows
// the other instances of a queue only after it has asked for them.
func (d *drainer) readQueues(ctx context.Context) (*situations.Observation, *situations.Row, error) {
	needs := situations.Needs{Queues: []string{"*"}, Attributes: []string{"GET", "DEFBIND", "UNCOM"}, Clustered: true}
	obs, manager, err := d.peek(ctx, needs)
	if err != nil {
		return nil, nil, err
	}
	askCtx, cancel := context.WithTimeout(ctx, repositoryTimeout)
	defer cancel()
	asked := false
	for i := range obs.Rows {
		if row := &obs.Rows[i]; judgement.IsClusterQueue(row) && !row.InstancesKnown && askCtx.Err() == nil {
			asked = d.link.Ask(askCtx, row.Queue) == nil || asked // after a failure the queue is listed as a risk
		}
	}
	if asked {
		return d.peek(ctx, needs)
	}
	return obs, manager, nil
}

// readState reads the state of the drain. With a request, it also starts the moves that rules allow.
func (d *drainer) readState(ctx context.Context, move *actions.MoveRequest) (httpapi.DrainState, error) {
	obs, manager, err := d.readQueues(ctx)
	if err != nil {
		return httpapi.DrainState{}, err
	}
	out := httpapi.DrainState{
		QMgr: d.qmgr, Drained: httpapi.DrainedOf(d.drains.Current()),
		Clusters: append([]string{}, manager.Clusters...), Active: append([]string{}, actions.ActiveClusters(manager)...),
		Risks: []httpapi.DrainNote{}, Remaining: []httpapi.DrainRemainder{}, Senders: []httpapi.DrainNote{},
	}
	if err := d.drains.MayBegin(); err != nil {
		out.Refusal = httpapi.Text(d.explain(err))
	} else if len(out.Clusters) == 0 {
		out.Refusal = d.qmgr + " is in no cluster, so no other queue manager can take its work"
	}
	rows := slices.DeleteFunc(slices.Clone(obs.Rows), func(row situations.Row) bool { return !judgement.MustDrain(&row) })
	d.peers.DescribeNow(ctx, rows)
	attributes, _ := manager.Env.(situations.QMgrAttributes)
	jobs := d.engine.Snapshot().Jobs
	for i := range rows {
		row := &rows[i]
		if judgement.IsClusterQueue(row) {
			if risk := judgement.DrainRisk(row, d.v6); risk != "" {
				out.Risks = append(out.Risks, httpapi.DrainNote{Queue: row.Queue, Text: risk})
			}
		}
		env, _ := judgement.EnvOf(row)
		senders := judgement.ArrivalsDespiteSuspension(row, attributes.CLWLUSEQ)
		left := httpapi.DrainRemainder{Queue: row.Queue, Depth: httpapi.Sampled(row, "CURDEPTH", env.CURDEPTH), Uncommitted: env.UNCOM > 0}
		switch {
		case left.Depth == nil || *left.Depth > 0 || left.Uncommitted:
			left.Why = strings.TrimSuffix(d.whyRemaining(ctx, row, jobs, move)+"; "+senders, "; ")
			out.Remaining = append(out.Remaining, left)
		case senders != "":
			out.Senders = append(out.Senders, httpapi.DrainNote{Queue: row.Queue, Text: senders})
		}
	}
	out.Risks = append(out.Risks, d.gatewayRisks(ctx, rows)...)
	unread := slices.ContainsFunc(obs.Rows, func(row situations.Row) bool { return !row.System && slices.Contains(row.Missing, "CURDEPTH") })
	if !obs.Complete || unread {
		out.Risks = append(out.Risks, httpapi.DrainNote{Text: "the daemon cannot read all queues; its user needs the authority DSP on them"})
	}
	return out, nil
}

// whyRemaining explains why a queue is not empty yet.
func (d *drainer) whyRemaining(ctx context.Context, row *situations.Row, jobs []actions.Job, move *actions.MoveRequest) string {
	depth, known := judgement.WaitingMessages(row)
	switch {
	case !known:
		return "its depth cannot be read"
	case depth == 0:
		return "a unit of work is not committed yet"
	case row.Transmission:
		return "its channels have not sent them yet; check DISPLAY CHSTATUS(*)"
	}
	env, _ := judgement.EnvOf(row)
	readers := "no application reads it"
	if env.IPPROCS > 0 {
		readers = wording.CountAs(env.IPPROCS, "reader has", "readers have") + " it open"
	}
	return readers + "; " + d.moveOff(ctx, row, jobs, move)
}

// moveOff describes the move of a queue's messages. With a request, it starts that move with the options of the
// queue's rule.
func (d *drainer) moveOff(ctx context.Context, row *situations.Row, jobs []actions.Job, move *actions.MoveRequest) string {
	const underWay = "the messages are being moved"
	rule, action := protection.MoveRule(d.moves.rules(), d.qmgr, row)
	if rule == nil {
		return "no rule allows moving its messages"
	}
	env, _ := judgement.EnvOf(row)
	if env.IPPROCS > 0 && !action.Backlog {
		return "its rule moves no messages beside a reader"
	}
	if i := slices.IndexFunc(jobs, func(j actions.Job) bool { return j.Target.Queue == row.Queue }); i >= 0 {
		switch job := &jobs[i]; {
		case job.State == actions.RunMoving:
			return underWay
		case !job.Progressed && job.Remaining > 0 && time.Since(job.At) < idleMovePause:
			return "they cannot move: " + judgement.WhyRunLeft(job)
		}
	}
	if move == nil {
		return "its rule allows moving the messages"
	}
	request := *move
	request.Queue, request.Rule, request.Action = row.Queue, rule, action
	if _, err := startRun(ctx, d.moves.planner(), d.engine, request); err != nil {
		why := httpapi.Text(err)
		if strings.Contains(why, "return here") && env.CLWLUSEQ != "ANY" && row.Type == "QLOCAL" { // gentler than the mover's advice, PUT(DISABLED)
			why = "they would return here; " + setup.Alter("QLOCAL", row.Queue, "CLWLUSEQ", "ANY") + " prevents that"
		}
		return "they cannot move now: " + why
	}
	d.moves.runner.SampleSoon() // the run needs a fresh sample to start
	return underWay
}
