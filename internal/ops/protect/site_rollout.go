package protect

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/peers/estate"
	"github.com/situationd/situationd/internal/protection/setup"
	"github.com/situationd/situationd/internal/util/wording"
)

// maxBatch limits the queues of one change, so that a step fits into a request.
const maxBatch = 100

// maxNamed limits the names in one message.
const maxNamed = 20

// rollout sends the steps of one change to the members.
type rollout struct {
	site        *Site
	plans       []*setup.Plan
	id, decider string
	limit       time.Duration // of a step without progress
	hosts       []*inspected  // they hold the change open
	failed      []string
}

func (s *Site) newRollout(plans []*setup.Plan) *rollout {
	const timePerQueue = 250 * time.Millisecond
	return &rollout{site: s, plans: plans, id: rand.Text(), limit: s.cmd.Timeout + time.Duration(len(plans))*timePerQueue}
}

// send sends a step to some daemons at the same time, and returns their errors. It is an error if a daemon answers
// with another outcome than want, unless that is "".
func (r *rollout) send(ctx context.Context, to []*inspected, step apitype.ProtectStep, want apitype.ChangeOutcome) []error {
	daemons := daemonsOf(to)
	waiting := slices.DeleteFunc(daemonsOf(r.hosts), func(d *estate.Daemon) bool { return slices.Contains(daemons, d) })
	wait := patience{daemons: append(waiting, daemons...), id: r.id, limit: r.limit}
	ctx, stop := wait.watch(ctx)
	defer stop()
	// All at once, because a daemon that waits for its turn would fail with those that stand still.
	options := estate.Options{Timeout: apitype.SlowAnswerTimeout, Parallel: len(daemons)}
	return estate.Again(ctx, daemons, options, func(ctx context.Context, d *estate.Daemon) error {
		request := wait.request(step)
		request.Decider = r.decider
		for _, p := range r.plans {
			q := apitype.ProtectQueue{Rule: p.Rule, Priority: p.Priorities[d.Status.QMgr]}
			if in := instanceOn(p.Instances, d); in != nil {
				q.Seen = &in.Priority
			}
			request.Queues = append(request.Queues, q)
		}
		var answer apitype.ProtectOutcome
		if err := d.Post(ctx, "/api/v1/protect", request, &answer); err != nil || want == "" || answer.Outcome == want {
			return err
		}
		return fmt.Errorf("the change is %q, not %s", answer.Outcome, want)
	})
}

// step is like send, but passes on the failures, and reports whether there was none.
func (r *rollout) step(ctx context.Context, to []*inspected, step apitype.ProtectStep, want apitype.ChangeOutcome) (ok bool) {
	ok = true
	for i, err := range r.send(ctx, to, step, want) {
		if qmgr := to[i].Status.QMgr; err != nil {
			r.site.cmd.Reporter.StepFailed(&to[i].Daemon, step, err)
			r.failed = append(r.failed, qmgr)
			ok = false
		}
	}
	return ok
}

func (r *rollout) failure(consequence string) error {
	return fmt.Errorf("protect failed on %s; %s", wording.List(slices.Compact(slices.Sorted(slices.Values(r.failed))), maxNamed), consequence)
}

// Apply carries out the plans, in batches.
func (s *Site) Apply(ctx context.Context, plans []*setup.Plan) error {
	done := 0
	for batch := range slices.Chunk(plans, maxBatch) {
		if err := s.apply(ctx, batch); err != nil {
			return err
		}
		s.appliedAt = time.Now()
		done += len(batch)
		if len(plans) > maxBatch {
			s.cmd.Reporter.Progress(done, len(plans))
		}
	}
	return nil
}

// apply has all members with an instance make the changes, or none. The other daemons then store the rules.
func (s *Site) apply(ctx context.Context, plans []*setup.Plan) error {
	hosts, others := s.hostsOf(plans)
	r := s.newRollout(plans)
	r.hosts = hosts
	r.decider = hosts[0].Status.QMgr
	if !r.step(ctx, hosts[:1], apitype.StepBegin, apitype.Pending) || !r.step(ctx, hosts[1:], apitype.StepBegin, apitype.Pending) || !r.step(ctx, hosts, apitype.StepAlter, apitype.Pending) {
		err := r.failure("the members restore their previous values; correct the fault, and run protect again")
		r.step(ctx, hosts, apitype.StepCancel, "")
		return err
	}
	if !r.step(ctx, hosts[:1], apitype.StepConfirm, apitype.Confirmed) {
		return r.failure("that member decides whether all members keep the change or all undo it; run protect again")
	}
	r.step(ctx, hosts[1:], apitype.StepConfirm, apitype.Confirmed)
	r.step(ctx, others, apitype.StepStore, "")
	return nil
}

// takeOver ends a change of another command, and reports whether it has. The decider cancels the change unless it is
// confirmed. If the decider has no record, as after a failover, the daemons must settle the change themselves.
func (c *Command) takeOver(ctx context.Context, id string, decider *inspected, holders []*inspected) bool {
	r := &rollout{id: id, limit: c.Timeout}
	for _, end := range []struct {
		outcome apitype.ChangeOutcome
		step    apitype.ProtectStep
	}{{apitype.Abandoned, apitype.StepCancel}, {apitype.Confirmed, apitype.StepConfirm}} {
		if r.send(ctx, []*inspected{decider}, apitype.StepCancel, end.outcome)[0] == nil {
			return errors.Join(r.send(ctx, holders, end.step, end.outcome)...) == nil
		}
	}
	return false
}

// hostsOf returns the daemons that act for an instance of the plans, and all others.
func (s *Site) hostsOf(plans []*setup.Plan) (hosts, others []*inspected) {
	others = slices.Clone(s.spare)
	for _, d := range s.active {
		if slices.ContainsFunc(plans, func(p *setup.Plan) bool { return instanceOn(p.Instances, &d.Daemon) != nil }) {
			hosts = append(hosts, d)
		} else {
			others = append(others, d)
		}
	}
	return hosts, others
}

func daemonsOf(to []*inspected) []*estate.Daemon {
	daemons := make([]*estate.Daemon, len(to))
	for i := range to {
		daemons[i] = &to[i].Daemon
	}
	return daemons
}
