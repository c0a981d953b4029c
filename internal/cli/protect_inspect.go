package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/internal/peers/estate"
	"github.com/situationd/situationd/internal/protection/setup"
	"github.com/situationd/situationd/internal/tools/report"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations"
)

const (
	// historyLimit is the time that protect spends on the last 7 days.
	historyLimit = 2 * time.Second
	// maxInspections limits the wait for an unfinished protect, which is checked once a second.
	maxInspections = 60
)

// inspected is a daemon with its answer.
type inspected = estate.Reply[httpapi.Inspection]

// protectSite holds the members' answers about some queues, and the failures of one protect.
type protectSite struct {
	env     *cmdutil.Env
	timeout time.Duration
	// active has the best informed daemon of each member that takes part, and spare the other daemons that do.
	active, spare []*inspected
	byQueue       map[string][]setup.Instance
	silent        []string // the members whose instances are unknown
	failed        []string
	code          int
	loginRefused  bool // a daemon does not let this login make changes
}

// inspect asks all members. It waits for the end of an unfinished protect, whose values would falsify the plan.
// With --yes it ends a change that it finds twice, because the command that began it is probably gone.
func (f *protectFlags) inspect(ctx context.Context, env *cmdutil.Env, queues []string) (*protectSite, error) {
	previous := ""
	for round := 1; ; round++ {
		answers, err := askEstate(ctx, env, &f.which, estate.Options{Work: changeTimeout}, func(ctx context.Context, d *estate.Daemon) (v httpapi.Inspection, err error) {
			if err = d.Get(ctx, "/api/v1/protect?"+url.Values{"queue": queues}.Encode(), &v); estate.IsStatus(err, http.StatusNotFound) {
				err = errors.New("the daemon's release has no protect; upgrade it")
			}
			return v, err
		})
		if err != nil {
			return nil, err
		}
		s := &protectSite{env: env, timeout: f.which.members.timeout, byQueue: map[string][]setup.Instance{}}
		open, holders, decider := findUnfinished(answers)
		switch {
		case open == nil:
			for i := range answers {
				s.add(&answers[i], f.print)
			}
			if hint := f.which.loginHint(env); hint != "" && s.loginRefused {
				fmt.Fprintln(env.Stderr, "note:", hint)
			}
			return s, nil
		case decider == nil:
			return nil, cmdutil.Unreachablef("protect: %s; then try again", open.DescribeWait())
		case round == maxInspections:
			return nil, cmdutil.Failedf("protect: an earlier protect is still unfinished on %s; its daemon's log has the reason", holders[0].Status.QMgr)
		case open.ID != previous:
			fmt.Fprintln(env.Stderr, cmdutil.OneLine("waiting for the end of an unfinished protect by "+open.By))
		case f.which.members.yes && s.takeOver(ctx, open.ID, decider, holders):
			previous = ""
			continue
		}
		previous = open.ID
		select {
		case <-ctx.Done():
			return nil, cmdutil.Failedf("protect: %w", context.Cause(ctx))
		case <-time.After(time.Second):
		}
	}
}

// findUnfinished returns an open change, the daemons that have it, and its decider if that answers.
func findUnfinished(answers []estate.Answer[httpapi.Inspection]) (open *httpapi.UnfinishedProtect, holders []*inspected, decider *inspected) {
	for i := range answers {
		if r := answers[i].BestInformed(); r != nil && r.Value.Unfinished != nil {
			if open = cmp.Or(open, r.Value.Unfinished); r.Value.Unfinished.ID == open.ID {
				holders = append(holders, r)
			}
		}
	}
	for i := range answers {
		if a := &answers[i]; open != nil && a.QMgr == open.Decider && a.Silence() == "" {
			decider = a.BestInformed()
		}
	}
	return open, holders, decider
}

// add records the answer of a member. With anyway, a daemon that would refuse a change takes part too.
func (s *protectSite) add(a *estate.Answer[httpapi.Inspection], anyway bool) {
	silence, best := a.Silence(), a.BestInformed()
	if reason := cmp.Or(silence, a.Failures()); reason != "" {
		s.fail(a.QMgr, cmdutil.ExitUnreachable, "no answer: "+a.QMgr+": "+reason)
	}
	if silence != "" {
		s.silent = append(s.silent, a.QMgr)
		return
	}
	for i := range a.Replies {
		r := &a.Replies[i]
		if r.Err != nil {
			continue
		}
		refusal := cmp.Or(r.Value.Refusal, r.Status.Refusal)
		switch {
		case refusal != "" && !anyway:
			s.fail(a.QMgr, cmdutil.ExitRefused, "refused: "+a.QMgr+": "+refusal)
			s.loginRefused = s.loginRefused || r.Status.Refusal != ""
		case r == best:
			s.active = append(s.active, r)
		default:
			s.spare = append(s.spare, r)
		}
	}
	for _, in := range best.Value.Instances {
		if in.QMgr = a.QMgr; !slices.Contains(s.active, best) {
			in.Obstacle = "the daemon refuses the change"
		}
		s.byQueue[in.Queue] = append(s.byQueue[in.Queue], in)
	}
}

// fail prints a line on a member's failure, and records its exit code.
func (s *protectSite) fail(qmgr string, code int, line string) {
	fmt.Fprintln(s.env.Stderr, cmdutil.OneLine(line))
	if s.code = worseCode(s.code, code); !slices.Contains(s.failed, qmgr) {
		s.failed = append(s.failed, qmgr)
	}
}

// errorf returns an error with the exit code of the members' failures.
func (s *protectSite) errorf(format string, args ...any) error {
	return &cmdutil.ExitError{Code: worseCode(s.code, cmdutil.ExitFailed), Err: fmt.Errorf(format, args...)}
}

// end returns err, or else an error for the members that were left out.
func (s *protectSite) end(err error) error {
	if err != nil || len(s.failed) == 0 {
		return err
	}
	return s.errorf("protect has left out %s, where the rule may be missing; run protect again when that is mended", wording.List(s.failed, maxNamed))
}

// plans fails for a named queue that cannot be protected, and leaves out such a queue of a pattern.
func (s *protectSite) plans(notes io.Writer, queues []string, o *setup.Options) (plans []*setup.Plan, err error) {
	found := slices.Sorted(maps.Keys(s.byQueue))
	for _, q := range queues {
		switch names := situations.NewNames(q); {
		case slices.ContainsFunc(found, names.Match):
		case len(s.silent) > 0:
			return nil, s.errorf("protect: no member that answers has a queue %s; nothing was changed", q)
		default:
			return nil, s.errorf("protect: no member has a queue %s; check the spelling and the case", q)
		}
	}
	o.Silent = s.silent
	for _, name := range found {
		switch plan, err := setup.Make(s.byQueue[name], s.storedRule(s.byQueue[name]), o); {
		case err == nil:
			plans = append(plans, plan)
		case slices.Contains(queues, name):
			return nil, s.errorf("protect: %w; nothing was changed", err)
		default:
			fmt.Fprintln(notes, cmdutil.OneLine("left out: "+err.Error()))
		}
	}
	if len(plans) == 0 {
		return nil, s.errorf("protect: none of these queues can be protected; nothing was changed")
	}
	return plans, nil
}

// storedRule returns the stored rule of a queue, or nil. Only members with an instance count: they change together,
// whereas another member may have missed a protect or an unprotect.
func (s *protectSite) storedRule(instances []setup.Instance) *setup.Rule {
	for _, d := range s.active {
		i := slices.IndexFunc(d.Value.Stored, func(r setup.Rule) bool { return r.Queue == instances[0].Queue })
		if i >= 0 && instanceOn(instances, &d.Daemon) != nil {
			return &d.Value.Stored[i]
		}
	}
	return nil
}

// instanceOn returns the clustered instance on a daemon's queue manager, or nil.
func instanceOn(instances []setup.Instance, d *estate.Daemon) *setup.Instance {
	if i := slices.IndexFunc(instances, func(in setup.Instance) bool { return in.QMgr == d.Status.QMgr && len(in.Clusters) > 0 }); i >= 0 {
		return &instances[i]
	}
	return nil
}

// isApplied reports whether a plan would change nothing.
func (s *protectSite) isApplied(p *setup.Plan) bool {
	want := p.Rule.String()
	return len(p.Commands) == 0 && !slices.ContainsFunc(slices.Concat(s.active, s.spare), func(d *inspected) bool {
		return !slices.ContainsFunc(d.Value.Stored, func(r setup.Rule) bool { return r.Queue == p.Rule.Queue && r.String() == want })
	})
}

// history returns a sentence on the last 7 days of each queue, as far as the report is ready within historyLimit.
func (f *protectFlags) history(ctx context.Context, env *cmdutil.Env, plans []*setup.Plan) map[string]string {
	r := reportFlags{which: f.which, since: "7d", format: "table"}
	if f.print || r.check(time.Now()) != nil {
		return nil
	}
	r.which.members.qmgrs = nil
	for _, p := range plans {
		for i := range p.Instances {
			r.which.members.qmgrs = append(r.which.members.qmgrs, p.Instances[i].QMgr)
		}
	}
	ctx, cancel := context.WithTimeout(ctx, historyLimit)
	defer cancel()
	quiet, merger := *env, report.NewMerger(r.period)
	quiet.Stderr = io.Discard
	scope, err := r.askMembers(ctx, &quiet, merger)
	if err != nil || len(scope.Silent) > 0 {
		return nil
	}
	sentences, queues := map[string]string{}, merger.Report(scope).Queues
	for i := range queues {
		sentences[queues[i].Name] = historyText(&queues[i])
	}
	return sentences
}
