package drain

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/peers"
	"github.com/situationd/situationd/internal/sampler"
	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

const (
	// membershipTimeout limits the wait for one suspension or resumption.
	membershipTimeout = 25 * time.Second
	// restoreTimeout limits the wait of an undo for the rules to restore the served queues.
	restoreTimeout = 2 * time.Second
	pollInterval   = 100 * time.Millisecond
	// takeoverTime is how long a daemon may need to act after it has connected.
	takeoverTime = time.Minute
	// suspendTries allows for a person's RESUME QMGR, after which the first try only drops the earlier claim.
	suspendTries = 2
)

// Options are the parts of the daemon that a Drainer uses. Only Peers may be nil.
type Options struct {
	QMgr     string
	V6       bool // the workload algorithm is that of MQ 6 and 7
	Config   *config.Config
	Link     *backend.Link
	Source   *sampler.Source
	Engine   *actions.Engine
	Peers    *peers.Client
	Reporter *peers.Reporter
	Rules    func() *rule.Set
	// ClosedWays returns the fault of each channel that has failed its last ping.
	ClosedWays func() map[string]string
	// LookAt reads the status of a local queue. rows has the queues that may be asked for next.
	LookAt func(ctx context.Context, queue string, rows []sample.Row) (backend.Look, bool)
	// SampleSoon asks for one sample, and KeepSampling for one after another until ctx ends.
	SampleSoon   func()
	KeepSampling func(ctx context.Context)
	StartMove    func(ctx context.Context, r actions.MoveRequest) error
	// CheckReason validates the reason of a request, and Explain gives an error of the engine its HTTP status.
	CheckReason func(reason string) error
	Explain     func(err error) error
}

// Drainer serves the requests about the drain of one queue manager. The engine stores the drain, and a Command does the
// waiting.
type Drainer struct {
	*looker
	Scrapers Scrapers

	turn     chan struct{} // semaphore of size 1: one request at a time; it guards history
	history  history
	verdict  atomic.Pointer[clearance]
	undoneAt atomic.Pointer[time.Time]
}

// clearance is a verdict that the queue manager could stop.
type clearance struct {
	drainedAt time.Time
	counted   map[string]bool // the protected queues that --except has not named
}

// New returns a Drainer.
func New(o Options) *Drainer {
	return &Drainer{looker: &looker{Options: o, drains: actions.DrainsOf(o.Engine), viewing: make(chan struct{}, maxViews)}, turn: make(chan struct{}, 1)}
}

// begin validates a request, and waits for its turn. The caller calls end.
func (d *Drainer) begin(ctx context.Context, r *apitype.DrainRequest) (end func(), err error) {
	if err := errors.Join(d.CheckReason(r.Reason), r.Check()); err != nil {
		return nil, err
	}
	if d.Link.Standby() {
		return nil, fmt.Errorf("%w: %s is active on another host; run the command there", apitype.ErrRefused, d.QMgr)
	}
	select {
	case d.turn <- struct{}{}:
		return func() { <-d.turn }, nil
	case <-ctx.Done():
		return nil, fmt.Errorf("%w: another request about the drain is under way; try again", apitype.ErrUnavailable)
	}
}

// DrainState implements httpapi.Drainer.
func (d *Drainer) DrainState(ctx context.Context, r apitype.DrainRequest) (apitype.DrainState, error) {
	end, err := d.begin(ctx, &r)
	if err != nil {
		return apitype.DrainState{}, err
	}
	defer end()
	return d.judge(ctx, "", &r)
}

// ContinueDrain implements httpapi.Drainer.
func (d *Drainer) ContinueDrain(ctx context.Context, by string, r apitype.DrainRequest) (apitype.DrainState, error) {
	end, err := d.begin(ctx, &r)
	if err != nil {
		return apitype.DrainState{}, err
	}
	defer end()
	return d.judge(ctx, by, &r)
}

// judge takes a look, and decides on it. If by names a person, a drain that is in effect also lowers queues and starts moves.
func (d *Drainer) judge(ctx context.Context, by string, r *apitype.DrainRequest) (apitype.DrainState, error) {
	l, err := d.look(ctx)
	if err != nil {
		return apitype.DrainState{}, err
	}
	f := &l.Facts
	if err := d.drains.MayBegin(); err != nil {
		f.Refusal = apitype.Text(d.explain(err))
	}
	d.history.follow(f, l.connectedAt)
	d.history.add(f, l.counters, time.Now())
	d.nameSenders(ctx, l)

	except := matching(r.Except)
	mayAct := by != "" && f.isInEffect() && f.Refusal == ""
	if mayAct {
		if err := d.lower(by, r.Reason, f, except); err != nil {
			return apitype.DrainState{}, d.explain(err)
		}
	}
	f.Lowering = d.drains.Lowering()
	request := actions.MoveRequest{Reason: strings.TrimSuffix(actions.DrainName+": "+r.Reason, ": ")}
	if mayAct && f.Drain.InEffect() {
		request.By = by
	}
	counted := d.describeMoves(ctx, l, except, request)
	if f.isInEffect() {
		d.addListeners(f, counted)
	}

	state, isClear := Decide(f, r)
	if isClear {
		d.history.clearSince = cmp.Or(d.history.clearSince, f.At)
		d.verdict.Store(&clearance{drainedAt: f.Drain.Since, counted: counted})
	}
	return state, nil
}

// lower lowers the queues that are protected by priority, also after a deployment has reset them.
func (d *Drainer) lower(by, reason string, f *Facts, except func(string) bool) (err error) {
	var queues, lowered []string
	for i := range f.Queues {
		q := &f.Queues[i]
		switch {
		case q.AnyName(except), d.priorityRule(&q.Row) == nil:
		case isLowered(&q.Row):
			lowered = append(lowered, q.Queue)
		default:
			queues = append(queues, q.Queue)
		}
	}
	if err := d.drains.Share(lowered); err != nil {
		return err
	}
	f.Unlowered, err = d.drains.Lower(by, reason, queues)
	return err
}

// addListeners adds the facts about those who must learn of the drain, and asks for a sample if one would help.
func (d *Drainer) addListeners(f *Facts, counted map[string]bool) {
	var sampledAt time.Time
	if latest := d.Source.Latest(); latest != nil {
		sampledAt = latest.Observation.At
	}
	hasMessages := func(q Queue) bool { return counted[q.Queue] && q.Move != "" }
	f.IsSampleOld = d.history.isSampleOld(!slices.ContainsFunc(f.Queues, hasMessages), f.At, sampledAt)
	f.ClearSince = d.history.clearSince
	f.Scrapers = d.Scrapers.uninformed(time.Now())
	if f.IsSampleOld || len(f.Lowering) > 0 || !f.Drain.InEffect() {
		d.SampleSoon()
	}
}

// Counts returns a function that reports whether messages on a queue contradict a planned stop. It returns nil until a
// look has found that the queue manager could stop. drain may be nil.
func (d *Drainer) Counts(drain *actions.Drain) func(queue string) bool {
	c := d.verdict.Load()
	if c == nil || drain == nil || !c.drainedAt.Equal(drain.Since) {
		return nil
	}
	return func(queue string) bool { return c.counted[queue] }
}

// BeginDrain implements httpapi.Drainer. If it fails, it takes back a drain that it has begun itself.
func (d *Drainer) BeginDrain(ctx context.Context, by string, r apitype.DrainRequest) (apitype.DrainState, error) {
	end, err := d.begin(ctx, &r)
	if err != nil {
		return apitype.DrainState{}, err
	}
	defer end()
	before, err := d.judgeAllowed(ctx, "", &r)
	if err != nil {
		return before, err
	}
	state, err := d.suspend(ctx, by, &r)
	if err != nil && before.Drained == nil {
		if undoErr := d.endDrain(context.WithoutCancel(ctx), by, "the drain could not begin"); undoErr != nil {
			err = fmt.Errorf("%w; the drain is incomplete; cancel it with %s", err, cmdline.For(d.QMgr, "drain", "--undo"))
		}
	}
	return state, err
}

// suspend announces the drain before it checks the peers again. Of two daemons that begin at the same time, at least
// one then sees the other's drain.
func (d *Drainer) suspend(ctx context.Context, by string, r *apitype.DrainRequest) (apitype.DrainState, error) {
	if err := d.drains.Announce(by); err != nil {
		return apitype.DrainState{}, d.explain(err)
	}
	state, err := d.judgeAllowed(ctx, by, r)
	for try := 0; err == nil && len(state.Active) > 0 && try < suspendTries; try++ {
		err = d.whileSampling(ctx, membershipTimeout, func(ctx context.Context) error { return d.drains.Suspend(ctx, by, r.Reason, state.Active) })
		if err != nil {
			return state, d.explainChange(err, "SUSPEND", state.Active)
		}
		state, err = d.judge(ctx, by, r)
	}
	return state, err
}

// judgeAllowed is like judge, but returns an error if the state forbids a drain.
func (d *Drainer) judgeAllowed(ctx context.Context, by string, r *apitype.DrainRequest) (apitype.DrainState, error) {
	state, err := d.judge(ctx, by, r)
	if err == nil && state.Obstacle(r.Force) != "" {
		err = fmt.Errorf("%w: %s", apitype.ErrRefused, state.Obstacle(r.Force))
	}
	return state, err
}

// UndoDrain implements httpapi.Drainer.
func (d *Drainer) UndoDrain(ctx context.Context, by string, r apitype.DrainRequest) (apitype.DrainUndone, error) {
	out := apitype.DrainUndone{QMgr: d.QMgr, Resumed: []string{}, Suspended: []string{}}
	d.awaitReconnect(ctx)
	end, err := d.begin(ctx, &r)
	if err != nil {
		return out, err
	}
	defer end()
	before, err := d.readMembership(ctx)
	if err != nil {
		return out, err
	}
	if latest := d.Source.Latest(); latest == nil || latest.Stale { // the records of a drain come with a sample
		d.SampleSoon()
		return out, fmt.Errorf("%w: no sample of %s yet", apitype.ErrUnavailable, d.QMgr)
	}
	if err := d.drains.Known(); err != nil {
		d.SampleSoon()
		return out, d.explain(err)
	}
	drain := d.drains.Current()
	if drain == nil {
		out.Suspended = append(out.Suspended, before.Suspended...)
		return out, nil
	}
	out.WasDrained = true
	if err := d.endDrain(ctx, by, r.Reason); err != nil {
		return out, d.explainChange(d.awaitingTakeover(err), "RESUME", drain.Clusters)
	}
	d.undoneAt.Store(new(time.Now()))
	out.Lowered = d.awaitRestore(ctx, drain.Queues)
	after, err := d.readMembership(ctx)
	if err != nil {
		return out, err
	}
	out.Suspended = append(out.Suspended, after.Suspended...)
	for _, cluster := range after.Clusters {
		wasSuspended := slices.Contains(before.Suspended, cluster) || slices.Contains(drain.Clusters, cluster)
		if wasSuspended && !slices.Contains(after.Suspended, cluster) {
			out.Resumed = append(out.Resumed, cluster)
		}
	}
	return out, d.checkResumed(drain, after)
}

// awaitReconnect lets a daemon on standby try to connect once more. The queue manager may have just become active here.
func (d *Drainer) awaitReconnect(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, backend.MaxReconnect+time.Second)
	defer cancel()
	for d.Link.Standby() {
		select {
		case <-ctx.Done():
			return
		case <-time.After(pollInterval):
		}
	}
}

// awaitingTakeover makes a refusal a reason to try again while the connection is new. The daemon that seems to act may be
// the one of the host that has failed.
func (d *Drainer) awaitingTakeover(err error) error {
	_, since, _ := d.Link.Conn() // without a connection, the time is zero
	if errors.Is(err, actions.ErrInactive) && time.Since(since) < takeoverTime {
		return fmt.Errorf("%w: %w", actions.ErrUnavailable, err)
	}
	return err
}

// checkResumed returns an error for a suspension of the drain that is still there, unless a rule wants it too.
func (d *Drainer) checkResumed(drain *actions.Drain, manager *sample.Row) error {
	for _, cluster := range drain.Clusters {
		isRules := func(s decide.Standing) bool { return s.Attr == sample.AttrSuspend+"("+cluster+")" }
		if slices.Contains(manager.Suspended, cluster) && !slices.ContainsFunc(d.Engine.Lowered(), isRules) {
			return fmt.Errorf("the drain has ended, but %s is suspended in %s again; unless it was suspended on purpose, run RESUME QMGR CLUSTER(%s)", d.QMgr, cluster, cmdline.MQSC(cluster))
		}
	}
	return nil
}

func (d *Drainer) endDrain(ctx context.Context, by, reason string) error {
	ruleOf := func(queue string) string {
		if row := peers.RowNamed(d.sampledRows(), queue); row != nil && d.priorityRule(row) != nil {
			return d.priorityRule(row).Name
		}
		return ""
	}
	return d.whileSampling(ctx, membershipTimeout, func(ctx context.Context) error { return d.drains.EndFor(ctx, by, reason, ruleOf) })
}

// awaitRestore gives the rules a moment to restore some queues, and returns those that stay lowered.
func (d *Drainer) awaitRestore(ctx context.Context, queues []string) (lowered []string) {
	_ = d.whileSampling(ctx, restoreTimeout, func(ctx context.Context) error { // the timeout is no error
		for {
			lowered = nil
			for _, s := range d.Engine.Lowered() {
				if _, found := slices.BinarySearch(queues, s.Target.Queue); found {
					lowered = slices.Compact(append(lowered, s.Target.Queue))
				}
			}
			if len(lowered) == 0 {
				return nil
			}
			select {
			case <-ctx.Done():
				return ctx.Err()
			case <-time.After(pollInterval):
			}
		}
	})
	return lowered
}

// whileSampling runs a change of the engine, which needs a fresh sample.
func (d *Drainer) whileSampling(ctx context.Context, timeout time.Duration, change func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	var sampling sync.WaitGroup
	defer sampling.Wait()
	defer cancel()
	sampling.Go(func() { d.KeepSampling(ctx) })
	return change(ctx)
}

// explain adds the next step to an error of the engine.
func (d *Drainer) explain(err error) error {
	switch {
	case errors.Is(err, actions.ErrObserves):
		return fmt.Errorf("%w: %w; restart the daemon with observe: false, or use SUSPEND QMGR and RESUME QMGR by hand", apitype.ErrRefused, err)
	case errors.Is(err, actions.ErrUnavailable):
		return fmt.Errorf("%w: %w", apitype.ErrUnavailable, err)
	}
	return d.Explain(err)
}

// explainChange is explain for a failed SUSPEND or RESUME. It does not advise to grant the authority, because a
// user with CHG on the queue manager can grant itself every other. The engine stores a failure as text, so the
// queue manager's codes are searched in it.
func (d *Drainer) explainChange(err error, verb string, clusters []string) error {
	if text := err.Error(); !strings.Contains(text, "AMQ8135") && !strings.Contains(text, "NOT_AUTHORIZED") {
		return d.explain(err)
	}
	commands := make([]string, len(clusters))
	for i, c := range clusters {
		commands[i] = verb + " QMGR CLUSTER(" + cmdline.MQSC(c) + ")"
	}
	return fmt.Errorf("%w: the daemon's user is not authorized to run %s QMGR, which needs the authority CHG on %s, or perhaps the group mqm; "+
		"run %s as an MQ administrator, then repeat this command",
		apitype.ErrRefused, verb, d.QMgr, wording.Series(commands))
}
