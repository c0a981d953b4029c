package daemon

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/internal/peers"
	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/internal/util/wording"
)

// membershipTimeout limits the wait for one suspension or resumption.
const membershipTimeout = 25 * time.Second

// drainer serves the requests of situationd drain. The engine stores the drain, and the command does the waiting.
type drainer struct {
	qmgr         string
	v6           bool
	link         *backend.Link
	source       *backend.Source
	engine       *actions.Engine
	drains       actions.Drains
	peers        *peers.Client // nil without peers
	moves        *manualMoves
	keepSampling func(context.Context)
	turn         chan struct{} // semaphore of size 1: one request at a time
}

var _ httpapi.Drainer = (*drainer)(nil)

// begin validates a request, and waits for its turn. The caller calls end.
func (d *drainer) begin(ctx context.Context, reason string) (end func(), err error) {
	if err := checkReason(reason); err != nil {
		return nil, err
	}
	if d.link.Standby() {
		return nil, fmt.Errorf("%w: %s is active on another host; run the command there", httpapi.ErrRefused, d.qmgr)
	}
	select {
	case d.turn <- struct{}{}:
		return func() { <-d.turn }, nil
	case <-ctx.Done():
		return nil, fmt.Errorf("%w: another request about the drain is under way; try again", httpapi.ErrUnavailable)
	}
}

// DrainState implements httpapi.Drainer.
func (d *drainer) DrainState(ctx context.Context) (httpapi.DrainState, error) {
	end, err := d.begin(ctx, "")
	if err != nil {
		return httpapi.DrainState{}, err
	}
	defer end()
	return d.readState(ctx, nil)
}

// ContinueDrain implements httpapi.Drainer.
func (d *drainer) ContinueDrain(ctx context.Context, by string, r httpapi.DrainRequest) (httpapi.DrainState, error) {
	end, err := d.begin(ctx, r.Reason)
	if err != nil {
		return httpapi.DrainState{}, err
	}
	defer end()
	if !d.drains.Current().InEffect() {
		return d.readState(ctx, nil)
	}
	return d.readState(ctx, &actions.MoveRequest{By: by, Reason: strings.TrimSuffix(actions.DrainName+": "+r.Reason, ": ")})
}

// BeginDrain implements httpapi.Drainer. If it fails, it takes back a drain that it has begun itself.
func (d *drainer) BeginDrain(ctx context.Context, by string, r httpapi.DrainRequest) (httpapi.DrainState, error) {
	end, err := d.begin(ctx, r.Reason)
	if err != nil {
		return httpapi.DrainState{}, err
	}
	defer end()
	before, err := d.readAllowed(ctx, r.Force)
	if err != nil {
		return before, err
	}
	state, err := d.suspend(ctx, by, r)
	if err != nil && before.Drained == nil {
		if undoErr := d.endDrain(context.WithoutCancel(ctx), by, "the drain could not begin"); undoErr != nil {
			err = fmt.Errorf("%w; the drain is incomplete, and %s ends it", err, cmdline.For(d.qmgr, "drain", "--undo"))
		}
	}
	return state, err
}

// suspend announces the drain before it checks the peers again. Of two daemons that begin at the same time, at least
// one then sees the other's drain.
func (d *drainer) suspend(ctx context.Context, by string, r httpapi.DrainRequest) (httpapi.DrainState, error) {
	if err := d.drains.Announce(by); err != nil {
		return httpapi.DrainState{}, d.explain(err)
	}
	state, err := d.readAllowed(ctx, r.Force)
	// After a person's RESUME QMGR, the first attempt only drops the claim of the earlier suspension.
	for try := 0; err == nil && len(state.Active) > 0 && try < 2; try++ {
		err = d.whileSampling(ctx, func(ctx context.Context) error { return d.drains.Suspend(ctx, by, r.Reason, state.Active) })
		if err != nil {
			return state, d.explainChange(err, "SUSPEND", state.Active)
		}
		state, err = d.readState(ctx, nil)
	}
	return state, err
}

// readAllowed returns the state, or an error if it forbids a drain.
func (d *drainer) readAllowed(ctx context.Context, force bool) (httpapi.DrainState, error) {
	state, err := d.readState(ctx, nil)
	if err == nil && state.Obstacle(force) != "" {
		err = fmt.Errorf("%w: %s", httpapi.ErrRefused, state.Obstacle(force))
	}
	return state, err
}

// UndoDrain implements httpapi.Drainer.
func (d *drainer) UndoDrain(ctx context.Context, by string, r httpapi.DrainRequest) (httpapi.DrainUndone, error) {
	out := httpapi.DrainUndone{QMgr: d.qmgr, Resumed: []string{}, Suspended: []string{}}
	end, err := d.begin(ctx, r.Reason)
	if err != nil {
		return out, err
	}
	defer end()
	before, err := d.readMembership(ctx)
	if err != nil {
		return out, err
	}
	if d.source.Latest() == nil { // the records of a drain come with the first sample
		return out, fmt.Errorf("%w: no sample of %s yet; %s waits for it", httpapi.ErrUnavailable, d.qmgr, cmdline.For(d.qmgr, "status", "--wait", "1m"))
	}
	if drain := d.drains.Current(); drain != nil {
		out.WasDrained = true
		if err := d.endDrain(ctx, by, r.Reason); err != nil {
			return out, d.explainChange(err, "RESUME", drain.Clusters)
		}
	}
	after, err := d.readMembership(ctx)
	if err != nil {
		return out, err
	}
	out.Suspended = append(out.Suspended, after.Suspended...)
	out.Resumed = append(out.Resumed, slices.DeleteFunc(before.Suspended, func(c string) bool { return slices.Contains(after.Suspended, c) })...)
	return out, nil
}

func (d *drainer) endDrain(ctx context.Context, by, reason string) error {
	return d.whileSampling(ctx, func(ctx context.Context) error { return d.drains.End(ctx, by, reason) })
}

// whileSampling runs a change of the engine, which needs a fresh sample.
func (d *drainer) whileSampling(ctx context.Context, change func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, membershipTimeout)
	var sampling sync.WaitGroup
	defer sampling.Wait()
	defer cancel()
	sampling.Go(func() { d.keepSampling(ctx) })
	return change(ctx)
}

// explain adds the next step to an error of the engine.
func (d *drainer) explain(err error) error {
	switch {
	case errors.Is(err, actions.ErrObserves):
		return fmt.Errorf("%w: %w; restart it with observe: false, or use SUSPEND QMGR and RESUME QMGR by hand", httpapi.ErrRefused, err)
	case errors.Is(err, actions.ErrUnavailable):
		return fmt.Errorf("%w: %w", httpapi.ErrUnavailable, err)
	}
	return wrapEngineError(d.qmgr, d.qmgr, err)
}

// explainChange is explain for a failed SUSPEND or RESUME. It does not advise to grant the authority, because a
// user with CHG on the queue manager can grant itself every other.
func (d *drainer) explainChange(err error, verb string, clusters []string) error {
	if text := err.Error(); !strings.Contains(text, "AMQ8135") && !strings.Contains(text, "NOT_AUTHORIZED") {
		return d.explain(err)
	}
	commands := make([]string, len(clusters))
	for i, c := range clusters {
		commands[i] = verb + " QMGR CLUSTER('" + c + "')"
	}
	return fmt.Errorf("%w: %s QMGR needs the authority CHG on %s, which the daemon's user lacks; run %s as an MQ administrator, then repeat this command",
		httpapi.ErrRefused, verb, d.qmgr, wording.Series(commands))
}

// peerDrain returns the stage of the drain for the peers, or "".
func peerDrain(d *actions.Drain) httpapi.PeerDrain {
	switch {
	case d == nil:
		return ""
	case d.InEffect():
		return httpapi.DrainInEffect
	}
	return httpapi.DrainAnnounced
}
