package protect

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"time"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/peers/estate"
	"github.com/situationd/situationd/internal/protection/setup"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations/rule"
)

// maxInspections limits the wait for an unfinished protect, which is checked once a second.
const maxInspections = 60

// QueueText is a text about one queue.
type QueueText struct{ Queue, Text string }

// Reporter receives the events of a command as they happen.
type Reporter interface {
	Note(text string)
	// LeftOut reports why some queues get no rule.
	LeftOut(reasons []QueueText)
	// Progress reports the finished queues of a change that has several batches.
	Progress(done, total int)
	Silent(qmgr, reason string)
	// Refused reports a daemon that accepts no change. byLogin is set if the caller's login is a cause.
	Refused(qmgr, reason string, byLogin bool)
	StepFailed(d *estate.Daemon, step apitype.ProtectStep, err error)
}

// Command describes one run of situationd protect.
type Command struct {
	// Ask sends a request to all members.
	Ask      func(context.Context, estate.Request[apitype.Inspection]) ([]estate.Answer[apitype.Inspection], error)
	Reporter Reporter
	Timeout  time.Duration // of one request without work
	// ReadOnly includes the daemons that would refuse a change.
	ReadOnly bool
	// TakesOver ends a change that is found twice, because the command that began it is probably gone.
	TakesOver bool
}

// UndecidedError reports an unfinished change whose decider does not answer.
type UndecidedError struct{ open *apitype.UnfinishedProtect }

func (e *UndecidedError) Error() string {
	return "protect: " + e.open.DescribeWait() + "; then try again"
}

// inspected is a daemon with its answer.
type inspected = estate.Reply[apitype.Inspection]

// Site holds the members' answers about some queues.
type Site struct {
	cmd *Command
	// active has the best informed daemon of each member that takes part, and spare the other daemons that do.
	active, spare []*inspected
	byQueue       map[string][]setup.Instance
	stored        map[*inspected]map[string]*setup.Rule // by queue
	silent        []string                              // the members whose instances are unknown
	appliedAt     time.Time                             // when Apply last changed the members
}

// Inspect asks all members about some queues or patterns.
func (c *Command) Inspect(ctx context.Context, queues []string) (*Site, error) {
	return c.askSettled(ctx, func(ctx context.Context, d *estate.Daemon) (apitype.Inspection, error) {
		return inspect(ctx, d, queues)
	})
}

// inspect asks one daemon. A long list of names takes several requests, because their headers are limited.
func inspect(ctx context.Context, d *estate.Daemon, queues []string) (all apitype.Inspection, _ error) {
	for names := range slices.Chunk(queues, maxBatch) {
		var part apitype.Inspection
		err := d.Get(ctx, "/api/v1/protect?"+url.Values{"queue": names}.Encode(), &part)
		if err != nil {
			return all, err
		}
		part.Instances = append(all.Instances, part.Instances...)
		part.Stored = append(all.Stored, part.Stored...)
		part.Unfinished = cmp.Or(part.Unfinished, all.Unfinished)
		all = part
	}
	slices.SortFunc(all.Instances, func(x, y setup.Instance) int { return cmp.Compare(x.Queue, y.Queue) })
	all.Instances = slices.CompactFunc(all.Instances, func(x, y setup.Instance) bool { return x.Queue == y.Queue })
	return all, nil
}

func (c *Command) newSite(answers []estate.Answer[apitype.Inspection]) *Site {
	s := &Site{cmd: c, byQueue: map[string][]setup.Instance{}, stored: map[*inspected]map[string]*setup.Rule{}}
	for i := range answers {
		s.add(&answers[i])
	}
	return s
}

// askSettled asks all members. It waits for the end of an unfinished protect, whose values would falsify the plan.
func (c *Command) askSettled(ctx context.Context, request estate.Request[apitype.Inspection]) (*Site, error) {
	previous := ""
	for round := 1; ; round++ {
		answers, err := c.Ask(ctx, request)
		if err != nil {
			return nil, err
		}
		open, holders, decider := findUnfinished(answers)
		switch {
		case open == nil:
			return c.newSite(answers), nil
		case decider == nil:
			return nil, &UndecidedError{open}
		case round == maxInspections:
			return nil, fmt.Errorf("protect: an earlier protect is still unfinished on %s; its daemon's log has the reason", holders[0].Status.QMgr)
		case open.ID != previous:
			c.Reporter.Note("waiting for the end of an unfinished protect by " + open.By)
		case c.TakesOver && c.takeOver(ctx, open.ID, decider, holders):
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
func findUnfinished(answers []estate.Answer[apitype.Inspection]) (open *apitype.UnfinishedProtect, holders []*inspected, decider *inspected) {
	for i := range answers {
		if r := answers[i].BestInformed(); r != nil && r.Value.Unfinished != nil {
			open = cmp.Or(open, r.Value.Unfinished)
			if r.Value.Unfinished.ID == open.ID {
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
func (s *Site) add(a *estate.Answer[apitype.Inspection]) {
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
		s.stored[r] = byQueue(r.Value.Stored)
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
	refuses := !slices.Contains(s.active, best)
	for _, in := range best.Value.Instances {
		in.QMgr = a.QMgr
		if refuses {
			in.Obstacle = "the daemon refuses the change"
		}
		s.byQueue[in.Queue] = append(s.byQueue[in.Queue], in)
	}
}

// Plans fails for a named queue that cannot be protected, and leaves out such a queue of a pattern.
func (s *Site) Plans(queues []string, o *setup.Options, leftOut func([]QueueText)) (plans []*setup.Plan, err error) {
	found := slices.Sorted(maps.Keys(s.byQueue))
	for _, q := range queues {
		switch names := rule.NewNames(q); {
		case slices.ContainsFunc(found, names.Match):
		case len(s.silent) > 0:
			return nil, fmt.Errorf("protect: no member that answers has a queue %s; nothing was changed", q)
		case o.AsksSome:
			return nil, fmt.Errorf("protect: no selected member has a queue %s; check the spelling, or leave out --qmgr and --only", q)
		default:
			return nil, fmt.Errorf("protect: no member has a queue %s; check the spelling and the case", q)
		}
	}
	o.Silent = s.silent
	o.Named = queues
	o.Now = time.Now()
	var reasons []QueueText
	defer func() { leftOut(reasons) }()
	for _, name := range found {
		plan, err := setup.Make(s.byQueue[name], s.storedRule(name), o)
		if err == nil {
			err = checkReleases(&plan.Rule, s.daemons()...)
		}
		switch {
		case err == nil:
			plans = append(plans, plan)
		case slices.Contains(queues, name):
			return nil, fmt.Errorf("protect: %w; nothing was changed", err)
		default:
			reasons = append(reasons, QueueText{name, err.Error()})
		}
	}
	if len(plans) == 0 {
		return nil, fmt.Errorf("protect: none of these queues can be protected; nothing was changed")
	}
	return plans, nil
}

// checkReleases rejects a rule that some daemons cannot store. A member without an instance stores the rule too.
func checkReleases(r *setup.Rule, daemons ...*inspected) error {
	var refused, cure string
	switch {
	case r.HasHours():
		refused, cure = "hours from protect", "--served "+setup.Always
	case r.HasShortMaxJob():
		refused, cure = "max_job below 1s", "--max-job 1s"
	default:
		return nil
	}
	var old []string
	for _, d := range daemons {
		if !d.Status.Protocol.StoresAllRules() {
			old = append(old, d.Status.QMgr)
		}
	}
	if len(old) == 0 {
		return nil
	}
	return fmt.Errorf("the rule of %s cannot be stored on %s: a daemon of release 0.12.0 or earlier accepts no %s; upgrade situationd there, or protect the queue with %s",
		r.Queue, wording.List(slices.Compact(slices.Sorted(slices.Values(old))), maxNamed), refused, cure)
}

func (s *Site) daemons() []*inspected { return slices.Concat(s.active, s.spare) }

// storedRule returns the newest stored rule of a queue, or nil. Only members with an instance count: they change
// together, whereas another member may have missed a protect or an unprotect.
func (s *Site) storedRule(queue string) (newest *setup.Rule) {
	for _, d := range s.active {
		r := s.stored[d][queue]
		if r == nil || instanceOn(s.byQueue[queue], &d.Daemon) == nil {
			continue
		}
		if newest == nil || r.IsNewerThan(newest) {
			newest = r
		}
	}
	return newest
}

// has reports whether a daemon has stored a rule.
func (s *Site) has(d *inspected, r setup.Rule) bool {
	stored := s.stored[d][r.Queue]
	return stored != nil && !d.Value.Damaged && stored.Equal(&r)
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
	return len(p.Commands) == 0 && !slices.ContainsFunc(s.daemons(), func(d *inspected) bool { return !s.has(d, p.Rule) })
}

// IsNew reports whether the queue of a plan has no stored rule.
func (s *Site) IsNew(p *setup.Plan) bool { return s.storedRule(p.Rule.Queue) == nil }
