package protect

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/internal/peers/estate"
	"github.com/situationd/situationd/internal/protect/setup"
	"github.com/situationd/situationd/situations"
)

// maxInspections limits the wait for an unfinished protect, which is checked once a second.
const maxInspections = 60

// Reporter receives the events of a command as they happen.
type Reporter interface {
	Note(text string)
	Silent(qmgr, reason string)
	// Refused reports a daemon that accepts no change. byLogin is set if the caller's login is a cause.
	Refused(qmgr, reason string, byLogin bool)
	StepFailed(d *estate.Daemon, step string, err error)
}

// Command describes one run of situationd protect.
type Command struct {
	// Ask sends a request to all members.
	Ask      func(context.Context, estate.Request[httpapi.Inspection]) ([]estate.Answer[httpapi.Inspection], error)
	Reporter Reporter
	Timeout  time.Duration // of one request without work
	// ReadOnly includes the daemons that would refuse a change.
	ReadOnly bool
	// TakesOver ends a change that is found twice, because the command that began it is probably gone.
	TakesOver bool
}

// UndecidedError reports an unfinished change whose decider does not answer.
type UndecidedError struct{ open *httpapi.UnfinishedProtect }

func (e *UndecidedError) Error() string {
	return "protect: " + e.open.DescribeWait() + "; then try again"
}

// inspected is a daemon with its answer.
type inspected = estate.Reply[httpapi.Inspection]

// Site holds the members' answers about some queues.
type Site struct {
	cmd *Command
	// active has the best informed daemon of each member that takes part, and spare the other daemons that do.
	active, spare []*inspected
	byQueue       map[string][]setup.Instance
	silent        []string // the members whose instances are unknown
}

// Inspect asks all members. It waits for the end of an unfinished protect, whose values would falsify the plan.
func (c *Command) Inspect(ctx context.Context, queues []string) (*Site, error) {
	previous := ""
	for round := 1; ; round++ {
		answers, err := c.Ask(ctx, func(ctx context.Context, d *estate.Daemon) (v httpapi.Inspection, err error) {
			if err = d.Get(ctx, "/api/v1/protect?"+url.Values{"queue": queues}.Encode(), &v); estate.IsStatus(err, http.StatusNotFound) {
				err = errors.New("the daemon's release has no protect; upgrade it")
			}
			return v, err
		})
		if err != nil {
			return nil, err
		}
		s := &Site{cmd: c, byQueue: map[string][]setup.Instance{}}
		open, holders, decider := findUnfinished(answers)
		switch {
		case open == nil:
			for i := range answers {
				s.add(&answers[i])
			}
			return s, nil
		case decider == nil:
			return nil, &UndecidedError{open}
		case round == maxInspections:
			return nil, fmt.Errorf("protect: an earlier protect is still unfinished on %s; its daemon's log has the reason", holders[0].Status.QMgr)
		case open.ID != previous:
			c.Reporter.Note("waiting for the end of an unfinished protect by " + open.By)
		case c.TakesOver && s.takeOver(ctx, open.ID, decider, holders):
			previous = ""
			continue
		}
		previous = open.ID
		select {
		case <-ctx.Done():
			return nil, fmt.Errorf("protect: %w", context.Cause(ctx))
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

// add records the answer of a member.
func (s *Site) add(a *estate.Answer[httpapi.Inspection]) {
	silence, best := a.Silence(), a.BestInformed()
	if reason := cmp.Or(silence, a.Failures()); reason != "" {
		s.cmd.Reporter.Silent(a.QMgr, reason)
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
		case refusal != "" && !s.cmd.ReadOnly:
			s.cmd.Reporter.Refused(a.QMgr, refusal, r.Status.Refusal != "")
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

// Plans fails for a named queue that cannot be protected, and leaves out such a queue of a pattern.
func (s *Site) Plans(queues []string, o *setup.Options, note func(string)) (plans []*setup.Plan, err error) {
	found := slices.Sorted(maps.Keys(s.byQueue))
	for _, q := range queues {
		switch names := situations.NewNames(q); {
		case slices.ContainsFunc(found, names.Match):
		case len(s.silent) > 0:
			return nil, fmt.Errorf("protect: no member that answers has a queue %s; nothing was changed", q)
		default:
			return nil, fmt.Errorf("protect: no member has a queue %s; check the spelling and the case", q)
		}
	}
	o.Silent = s.silent
	for _, name := range found {
		switch plan, err := setup.Make(s.byQueue[name], s.storedRule(s.byQueue[name]), o); {
		case err == nil:
			plans = append(plans, plan)
		case slices.Contains(queues, name):
			return nil, fmt.Errorf("protect: %w; nothing was changed", err)
		default:
			note("left out: " + err.Error())
		}
	}
	if len(plans) == 0 {
		return nil, fmt.Errorf("protect: none of these queues can be protected; nothing was changed")
	}
	return plans, nil
}

// storedRule returns the stored rule of a queue, or nil. Only members with an instance count: they change together,
// whereas another member may have missed a protect or an unprotect.
func (s *Site) storedRule(instances []setup.Instance) *setup.Rule {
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

// IsApplied reports whether a plan would change nothing.
func (s *Site) IsApplied(p *setup.Plan) bool {
	want := p.Rule.String()
	return len(p.Commands) == 0 && !slices.ContainsFunc(slices.Concat(s.active, s.spare), func(d *inspected) bool {
		return !slices.ContainsFunc(d.Value.Stored, func(r setup.Rule) bool { return r.Queue == p.Rule.Queue && r.String() == want })
	})
}

// IsNew reports whether the queue of a plan has no stored rule.
func (s *Site) IsNew(p *setup.Plan) bool { return s.storedRule(p.Instances) == nil }
