package cli

import (
	"context"
	"crypto/rand"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/internal/peers/estate"
	"github.com/situationd/situationd/internal/protection/setup"
	"github.com/situationd/situationd/internal/util/wording"
)

// rollout sends the steps of one protect to the members.
type rollout struct {
	env         *cmdutil.Env
	plans       []*setup.Plan
	id, decider string
	limit       time.Duration // of one step
	failed      []string
}

// step sends a step to some daemons at the same time, and reports whether all have answered with the outcome want.
func (r *rollout) step(ctx context.Context, daemons []*estate.Daemon, step, want string) bool {
	before := len(r.failed)
	for i, err := range estate.Again(ctx, daemons, estate.Options{Timeout: r.limit}, func(ctx context.Context, d *estate.Daemon) error {
		request := httpapi.ProtectRequest{ID: r.id, Step: step, Decider: r.decider, WithinS: int(4 * r.limit.Seconds())}
		for _, p := range r.plans {
			request.Queues = append(request.Queues, httpapi.ProtectQueue{Rule: p.Rule, Priority: p.Priorities[d.Status.QMgr]})
		}
		var answer httpapi.ProtectOutcome
		if err := d.Post(ctx, "/api/v1/protect", request, &answer); err != nil || want == "" || answer.Outcome == want {
			return err
		}
		return fmt.Errorf("the change is %q, not %s", answer.Outcome, want)
	}) {
		if qmgr := daemons[i].Status.QMgr; err != nil {
			fmt.Fprintln(r.env.Stderr, cmdutil.OneLine(fmt.Sprintf("%s: %s: %v", qmgr, step, err)))
			r.failed = append(r.failed, qmgr)
		}
	}
	return len(r.failed) == before
}

func (r *rollout) failure(consequence string) error {
	return cmdutil.Failedf("protect failed on %s; %s", wording.List(slices.Compact(slices.Sorted(slices.Values(r.failed))), maxNamed), consequence)
}

// apply has all members make the changes, or none.
func (f *protectFlags) apply(ctx context.Context, env *cmdutil.Env, plans []*setup.Plan, answers []estate.Answer[httpapi.Inspection]) error {
	var active, standbys []*estate.Daemon
	for i := range answers {
		daemons := answers[i].Answering()
		active = append(active, daemons[0])
		standbys = append(standbys, slices.DeleteFunc(daemons[1:], func(d *estate.Daemon) bool { return d.Role() != estate.StandsBy })...)
	}
	r := &rollout{env: env, plans: plans, id: rand.Text(), decider: answers[0].QMgr, limit: f.which.members.timeout + time.Duration(len(plans))*250*time.Millisecond}
	if !r.step(ctx, active[:1], "begin", httpapi.Pending) || !r.step(ctx, active[1:], "begin", httpapi.Pending) || !r.step(ctx, active, "alter", httpapi.Pending) {
		err := r.failure("the members put their values back; run protect again when that is mended")
		r.step(ctx, active, "cancel", "")
		return err
	}
	if !r.step(ctx, active[:1], "confirm", httpapi.Confirmed) {
		return r.failure("all members keep the change or all put it back, as that member decides; run protect again in a minute")
	}
	r.step(ctx, active[1:], "confirm", httpapi.Confirmed)
	if r.step(ctx, standbys, "store", ""); len(r.failed) > 0 {
		return r.failure("the queues are prepared, but the rule may be missing there; run protect again")
	}
	state := "protected"
	if f.options.Observe {
		state = "observed"
	}
	var b strings.Builder
	for _, p := range plans {
		fmt.Fprintf(&b, "%s is %s.\n", p.Rule.Queue, state)
	}
	if f.format == "json" {
		return nil
	}
	_, err := fmt.Fprint(env.Stdout, b.String())
	return err
}
