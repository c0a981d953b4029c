package drain

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/util/sleep"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/internal/util/yamlfile"
)

// The pause between two requests is a share of the time waited, within these limits. Each look costs every member of the
// site a few commands.
const (
	minPause   = time.Second
	maxPause   = 5 * time.Second
	pauseShare = 20
)

// Requests are the requests of a Command to its daemon.
type Requests interface {
	State(ctx context.Context, r apitype.DrainRequest) (apitype.DrainState, error)
	Begin(ctx context.Context, r apitype.DrainRequest) (apitype.DrainState, error)
	Continue(ctx context.Context, r apitype.DrainRequest) (apitype.DrainState, error)
	Undo(ctx context.Context, r apitype.DrainRequest) (apitype.DrainUndone, error)
	// IsUnreachable reports whether an error only means that the daemon or its queue manager did not answer.
	IsUnreachable(err error) bool
}

// Command does the waiting of situationd drain, which no single request does.
type Command struct {
	Daemon  Requests
	Request apitype.DrainRequest // without TimeoutS
	Timeout time.Duration
	// Progress gets each new reason for waiting.
	Progress func(text string)
	// State is the daemon's last answer.
	State apitype.DrainState

	waited time.Duration
	shown  string
}

// Look reads the state, and changes nothing.
func (c *Command) Look(ctx context.Context) (err error) {
	c.Request.TimeoutS = c.Timeout.Seconds()
	c.State, err = c.Daemon.State(ctx, c.Request)
	return err
}

// AwaitStart looks until the drain may begin, if its obstacles are of a kind that passes. After the undo on another member, its
// channels and readers need a moment.
func (c *Command) AwaitStart(ctx context.Context) error {
	began := time.Now()
	defer func() { c.waited = time.Since(began) }()
	for wasPassing := false; ; {
		asked := time.Now()
		if err := c.Look(ctx); err != nil {
			return err
		}
		wasPassing = wasPassing || c.State.IsObstaclePassing() // a reader may take longer to start than its daemon expects
		isWorthWaiting := c.State.Obstacle(c.Request.Force) != "" && c.State.Refusal == "" && wasPassing
		if !isWorthWaiting || time.Since(began) >= c.Timeout {
			return nil
		}
		c.show(c.State.Risks[0].String())
		if !pause(ctx, began, asked) {
			return errors.New("interrupted; nothing was changed")
		}
	}
}

// Begin suspends the queue manager.
func (c *Command) Begin(ctx context.Context) error {
	state, err := c.Daemon.Begin(ctx, c.Request)
	if err == nil {
		c.State = state
	}
	return err
}

// AwaitSafe looks until the queue manager is safe to stop, and otherwise returns the reason. It outlasts a restart of
// the daemon.
func (c *Command) AwaitSafe(ctx context.Context) error {
	began := time.Now()
	deadline := began.Add(max(c.Timeout-c.waited, c.Timeout/2)) // the verdict itself may need half of the timeout
	for asked := began; ; {
		if !pause(ctx, began, asked) {
			return fmt.Errorf("interrupted; %s stays drained; repeat the command, or end the drain with --undo", c.State.QMgr)
		}
		asked = time.Now()
		isLate := asked.After(deadline)
		next, err := c.Daemon.Continue(ctx, c.Request)
		switch {
		case ctx.Err() != nil:
			continue
		case err != nil && (isLate || !c.Daemon.IsUnreachable(err)):
			return err
		case err != nil:
			c.show(err.Error())
			continue
		}
		c.State = next
		switch {
		case next.Drained == nil || len(next.Active) > 0:
			return fmt.Errorf("%s was resumed meanwhile, and is not safe to stop; to see which rule or person resumed it, run situationd actions", next.QMgr)
		case next.Safe:
			return nil
		case awaitsOnlyNotices(&next, c.Request.Force) && asked.Before(deadline.Add(c.Timeout/2+2*maxPause)):
			// The daemon ends this wait itself, and then the verdict is safe.
		case isLate:
			return fmt.Errorf("%s is not safe to stop after %s: %s; it stays drained; repeat the command, or end the drain with --undo",
				next.QMgr, yamlfile.FormatDuration(c.Timeout), c.pending())
		}
		c.show(c.pending())
	}
}

// awaitsOnlyNotices reports whether the queue manager could stop, apart from the alerts that this might raise.
func awaitsOnlyNotices(s *apitype.DrainState, force bool) bool {
	isOther := func(n apitype.DrainNote) bool { return n.Code != apitype.DrainUninformed }
	isBlocked := len(s.Remaining) > 0 || (len(s.Risks) > 0 && !force)
	return !isBlocked && len(s.Waiting) > 0 && !slices.ContainsFunc(s.Waiting, isOther)
}

// pending returns the main reason why the queue manager is not safe to stop.
func (c *Command) pending() string {
	s := &c.State
	var reasons []string
	for _, q := range s.Remaining {
		reasons = append(reasons, describeRemainder(&q)+describeInflow(s, q.Queue))
	}
	switch {
	case len(reasons) > 0:
		return wording.List(reasons, namesInText)
	case len(s.Risks) > 0 && !c.Request.Force:
		return s.Risks[0].String()
	case len(s.Waiting) > 0:
		return s.Waiting[0].String()
	}
	return "the daemon gives no reason"
}

// describeInflow names the source of a queue's new messages, if there is one. Without it, a steady sender would show
// only if the last look happened to fall between two of its messages.
func describeInflow(s *apitype.DrainState, queue string) string {
	for _, note := range s.Waiting {
		if note.Code == apitype.DrainArriving && note.Queue == queue {
			return " (" + note.Text + ")"
		}
	}
	return ""
}

func describeRemainder(q *apitype.DrainRemainder) string {
	switch {
	case q.Depth == nil:
		return q.Queue + " cannot be read"
	case *q.Depth == 0:
		return q.Queue + " has uncommitted messages"
	}
	return q.Queue + " has " + wording.Count(*q.Depth, "message")
}

// Undo ends the drain. Just after the start of a queue manager, it waits until the daemon has connected.
func (c *Command) Undo(ctx context.Context) (apitype.DrainUndone, error) {
	began := time.Now()
	for {
		undone, err := c.Daemon.Undo(ctx, apitype.DrainRequest{Reason: c.Request.Reason})
		if err == nil || !c.Daemon.IsUnreachable(err) || time.Since(began) >= c.Timeout {
			return undone, err
		}
		c.show(err.Error())
		if !pause(ctx, began, time.Now()) {
			return undone, errors.New("interrupted; the queue manager may still be drained; repeat the command")
		}
	}
}

func (c *Command) show(text string) {
	if text != "" && text != c.shown && c.Progress != nil {
		c.Progress(text)
	}
	c.shown = text
}

// pause waits before the next request, at least as long as the last one took. It returns false if ctx ends first.
func pause(ctx context.Context, began, asked time.Time) bool {
	usual := min(max(time.Since(began)/pauseShare, minPause), maxPause)
	return sleep.For(ctx, max(usual, time.Since(asked)))
}
