package accept

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/situationd/situationd/mqengine/local"
)

// Site is a queue manager of the test.
type Site struct {
	Name string
	// Command runs one MQSC command and returns the attributes of each displayed object. A missing
	// object is no error.
	Command func(ctx context.Context, text string) ([]map[string]string, error)
	// Connect opens a connection for puts and gets. It is nil if the connect mode cannot put and get.
	Connect func(ctx context.Context) (local.Conn, error)
	// Kill kills the process behind a connection from Connect. It is nil if a connection has no process of its own.
	Kill func(local.Conn) error
	// ParsesRFH2 is set if a get turns an RFH2 into properties, unless it asks for the header.
	ParsesRFH2 bool
}

// Daemon is the daemon under test. It shares no state with other daemons.
type Daemon interface {
	// Start runs the daemon with the given rules. With fresh it deletes the earlier state first.
	Start(ctx context.Context, rules string, fresh bool) error
	Stop() error
	// Queue returns a queue of the last sample.
	Queue(name string) (Queue, bool)
	// Trouble returns the reason why the daemon does not act on a queue, or "".
	Trouble(queue string) string
	// Disconnected returns the reason why the daemon has no connection, nil if it has one.
	Disconnected() error
	// Move moves the messages of a queue once, and waits for the end of the run.
	Move(ctx context.Context, queue string) (Moved, error)
	// MoveAlias is Move for a clustered alias, as under a rule with address: true.
	MoveAlias(ctx context.Context, alias string) (Moved, error)
	// MoveBeside is Move while an application has the queue open, as under a rule with backlog: true.
	MoveBeside(ctx context.Context, queue string) (Moved, error)
	// Asking reports whether a queue has readers, and all of them wait in an MQGET.
	Asking(ctx context.Context, queue string) (bool, error)
	// Inactive returns the reason why the daemon may not act for its queue manager, or "".
	Inactive() string
	// SampleTime is the duration of the last sample.
	SampleTime() time.Duration
	// Pulse sends one pulse for the queues of a generic name.
	Pulse(ctx context.Context, generic string) (Pulse, error)
	// Authorities checks the rights of the daemon's user, as doctor does.
	Authorities(ctx context.Context) Authorities
	// KillHelpers kills the daemon's helper processes, and returns their number.
	KillHelpers() int
}

// Queue is a queue as the daemon sees it.
type Queue struct {
	Depth, Readers int
	Instances      int // on other queue managers
	// SinceGet is LGETAGE, if GetKnown is set.
	SinceGet time.Duration
	GetKnown bool
}

// Pulse is the result of one pulse.
type Pulse struct {
	Unread int // the queues without a reader
	Took   time.Duration
	Limit  time.Duration // slower pulses find no dead reader
}

// Authorities is the result of the check of a user's rights.
type Authorities struct {
	Lacking []string
	// Untested is the reason why the test proves nothing about authorities, or "" if it is conclusive.
	Untested string
	// OnQMgr lists the user's authorities on the queue manager. It is empty if they are unknown.
	OnQMgr          []string
	IsAdministrator bool
}

// Moved is the result of a run.
type Moved struct {
	Messages, Remaining int
	Reason              string
}

// Options of Run. Site and Daemon are required.
type Options struct {
	Site   *Site
	Daemon Daemon
	// Second is another daemon of the same queue manager. It is required with Records.
	Second Daemon
	// Other is another queue manager of the same cluster, nil for none.
	Other *Site
	// Moves is set if the connect mode can move messages.
	Moves bool
	// Helper is set if the daemon's calls go through a helper process.
	Helper bool
	// Strict is set if only persistent messages move, and neither replies nor reports.
	Strict bool
	// Records is set if the queue manager stores the lowered values.
	Records bool
	// Pulses is set if the connect mode has a pulse.
	Pulses bool
	// Suspend allows the steps that suspend the queue manager.
	Suspend bool
	// Restart stops and starts the queue manager. If it is nil, that step is skipped.
	Restart func(ctx context.Context) error
	// Queues is the number of queues for the step that measures a large sample; 0 skips it.
	Queues int
	// Sample is the daemon's sample interval. 0 means two seconds.
	Sample time.Duration
	// Patience limits each wait of a step. 0 means one minute.
	Patience time.Duration
	// IgnoreSpeed passes a step whose only fault is a duration above its limit. The project's own tests set it,
	// because their machine may be busy.
	IgnoreSpeed bool
	// Progress is called after each step.
	Progress func(Step)
}

// skip is the error of a step that cannot run in this test.
type skip string

func (s skip) Error() string { return string(s) }

const errNoMessages = skip("this kind of connection cannot get a message")

type run struct {
	Options
	steps       []Step
	made        []object // in the order of their creation
	tracked     map[object]bool
	reused      []string // objects of an earlier test that were still open
	rules       string
	cluster     string // a cluster of both queue managers; blank without Other
	suspension  *suspension
	interrupted bool

	suspendAnswer string             // suspendAccepted or suspendRefused; blank before either
	measured      map[string]float64 // by the current step
}

// Run runs the steps. It resumes the queue manager and removes its objects afterwards, even if ctx is cancelled.
func Run(ctx context.Context, o Options) []Step { return runChecks(ctx, o, checks) }

func runChecks(ctx context.Context, o Options, list []check) []Step {
	if o.Patience <= 0 {
		o.Patience = time.Minute
	}
	if o.Sample <= 0 {
		o.Sample = 2 * time.Second
	}
	r := &run{Options: o, rules: fmt.Sprintf(rules, o.Sample), tracked: map[object]bool{}}
	if r.step(ctx, firstCheck) {
		for _, c := range list {
			r.step(ctx, c)
			if r.interrupted {
				break
			}
		}
	}
	r.step(context.WithoutCancel(ctx), lastCheck)
	return r.steps
}

// step runs a check. The check fails if ctx ends, since it may not have finished.
func (r *run) step(ctx context.Context, c check) bool {
	begin := time.Now()
	r.measured = nil
	text, err := c.perform(r, ctx)
	s := Step{Name: c.name, Result: Passed, Text: text, Measured: r.measured}
	r.interrupted = ctx.Err() != nil
	var skipped skip
	switch {
	case r.interrupted:
		s.Result, s.Text = Failed, "the test was interrupted"
	case errors.As(err, &skipped):
		s.Result, s.Text = Skipped, err.Error()
	case err != nil:
		s.Result, s.Text = Failed, err.Error()+". This affects "+c.affects
	}
	s.Seconds = time.Since(begin).Seconds()
	r.steps = append(r.steps, s)
	if r.Progress != nil {
		r.Progress(s)
	}
	return s.Result == Passed
}

// until waits for a condition. On a timeout, the error includes the last observation.
func (r *run) until(ctx context.Context, what string, met func() (bool, string)) error {
	return r.within(ctx, r.Patience, what, met)
}

// soon is until with a shorter timeout, for a condition that depends on neither a sample nor a channel.
func (r *run) soon(ctx context.Context, what string, met func() (bool, string)) error {
	if r.IgnoreSpeed {
		return r.until(ctx, what, met)
	}
	return r.within(ctx, r.Patience/6, what, met)
}

// tooSlow returns the result of a step that has measured a duration above its limit.
func (o *Options) tooSlow(finding string) (string, error) {
	if o.IgnoreSpeed {
		return finding + " (--ignore-speed)", nil
	}
	return "", errors.New(finding)
}

func (r *run) within(ctx context.Context, patience time.Duration, what string, met func() (bool, string)) error {
	limit := time.NewTimer(patience)
	defer limit.Stop()
	look := time.NewTicker(min(max(r.Sample/4, minPoll), maxPoll))
	defer look.Stop()
	for {
		ok, seen := met()
		if ok {
			return nil
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-limit.C:
			return fmt.Errorf("timed out after %s waiting for %s: %s", patience, what, seen)
		case <-look.C:
		}
	}
}

const minPoll, maxPoll = 100 * time.Millisecond, 500 * time.Millisecond

// pause waits for a time, or until ctx ends.
func pause(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(d):
		return nil
	}
}

// withConn runs a function on a connection of its own.
func withConn(ctx context.Context, site *Site, use func(local.Conn) error) error {
	conn, err := site.Connect(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Disconnect(context.WithoutCancel(ctx)) }() // the queue manager cleans up
	return use(conn)
}

// attributes displays some attributes of a local queue.
func attributes(ctx context.Context, site *Site, queue string, show ...string) (map[string]string, error) {
	rows, err := site.Command(ctx, "DISPLAY QLOCAL('"+queue+"') "+strings.Join(show, " "))
	if err != nil {
		return nil, err
	}
	if len(rows) != 1 {
		return nil, fmt.Errorf("%s has no queue %s", site.Name, queue)
	}
	return rows[0], nil
}

// shows waits until a queue has the wanted attribute values, each written like PUT(DISABLED).
func (r *run) shows(ctx context.Context, queue string, want ...string) error {
	names := make([]string, len(want))
	for i, w := range want {
		names[i], _, _ = strings.Cut(w, "(")
	}
	return r.until(ctx, strings.Join(want, " "), func() (bool, string) {
		have, err := attributes(ctx, r.Site, queue, names...)
		if err != nil {
			return false, err.Error()
		}
		var seen []string
		ok := true
		for i, name := range names {
			value := name + "(" + have[name] + ")"
			seen = append(seen, value)
			ok = ok && value == want[i]
		}
		text := strings.Join(seen, " ")
		if why := r.Daemon.Trouble(queue); why != "" && !ok {
			text += "; the daemon reports: " + why
		}
		return ok, text
	})
}
