package daemon

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/internal/protection/setup"
	"github.com/situationd/situationd/internal/util/atomicfile"
	"github.com/situationd/situationd/situations"
)

const (
	protectStateFile = "protect.json"
	maxEndedChanges  = 100
	maxWithinSeconds = 3600
)

// preparer carries out this daemon's part of situationd protect, a two-phase commit. One member, the decider,
// holds the outcome: it cancels a change that nobody confirms in time, and the other members ask it. So all
// members keep a change or all put it back, even if the command or a daemon dies between two steps. Only a
// decider that is silent for httpapi.DeciderWait can end up with another outcome than the rest.
type preparer struct {
	d       *Daemon
	inspect *inspector
	wake    chan struct{}
	// outcomes maps ids to outcomes. Peers read it without waiting for work.
	outcomes   atomic.Pointer[map[string]string]
	unfinished atomic.Pointer[httpapi.UnfinishedProtect]
	// waiting is set while the open change is overdue and its outcome is unknown.
	waiting atomic.Bool

	work       sync.Mutex // guards the fields below, and serializes the steps
	state      protectState
	deadline   time.Time // zero after a restart
	firstAsked time.Time // when the waiting began. It is not stored, so that a site that was down waits anew.
}

// protectState is the content of protectStateFile.
type protectState struct {
	Open  *openChange
	Ended [][2]string // id and outcome, oldest first
}

type openChange struct {
	ID, By, Decider, Outcome string
	Rules                    []setup.Rule
	Changes                  []setup.Change
	Altered                  bool // all changes were made
}

func newPreparer(d *Daemon, x *inspector) *preparer {
	t := &preparer{d: d, inspect: x, wake: make(chan struct{}, 1)}
	x.describe = t.describe
	data, err := os.ReadFile(filepath.Join(d.dir, protectStateFile))
	if err == nil {
		err = json.Unmarshal(data, &t.state)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		d.logger.Error("cannot read the state of protect; compare the priorities of the queues that it changed last", "error", err)
	}
	t.publish()
	return t
}

func (t *preparer) publish() {
	m := map[string]string{}
	for _, e := range t.state.Ended {
		m[e[0]] = e[1]
	}
	var unfinished *httpapi.UnfinishedProtect
	if o := t.state.Open; o != nil {
		m[o.ID], unfinished = o.Outcome, &httpapi.UnfinishedProtect{ID: o.ID, By: o.By, Decider: o.Decider}
	}
	if unfinished == nil || m[unfinished.ID] != httpapi.Pending {
		t.waiting.Store(false)
	}
	t.unfinished.Store(unfinished)
	t.outcomes.Store(&m)
}

// save makes a state durable before it takes effect.
func (t *preparer) save(next protectState) error {
	data, err := json.Marshal(next)
	if err == nil {
		err = atomicfile.Write(filepath.Join(t.d.dir, protectStateFile), data, 0o640)
	}
	if err != nil {
		return fmt.Errorf("record the step of protect: %w", err)
	}
	t.state = next
	t.publish()
	return nil
}

// ProtectOutcome returns the outcome of a change, or "" for an unknown one.
func (t *preparer) ProtectOutcome(id string) string { return (*t.outcomes.Load())[id] }

// Protect carries out one step.
func (t *preparer) Protect(ctx context.Context, by string, r httpapi.ProtectRequest) (out httpapi.ProtectOutcome, err error) {
	if reason := t.d.protectRefusal(); reason != "" {
		return out, fmt.Errorf("%w: %s", httpapi.ErrRefused, reason)
	}
	if !setup.IsName(r.ID) {
		return out, badRequest("id has 1 to 48 letters and digits")
	}
	var rules []setup.Rule
	for _, q := range r.Queues {
		if err := q.Rule.Check(); err != nil || q.Priority < 0 || q.Priority > 9 {
			return out, badRequest("%v", cmp.Or(err, errors.New("a priority is at most 9")))
		}
		rules = append(rules, q.Rule)
	}
	t.work.Lock()
	defer t.work.Unlock()
	switch open := t.state.Open; {
	case r.Step == "begin" && len(rules) > 0:
		err = t.begin(ctx, by, &r, rules)
	case r.Step == "store" && len(rules) > 0:
		if _, err = t.instances(ctx, rules); err == nil {
			err = t.store(ctx, by, rules)
		}
	case !slices.Contains([]string{"alter", "confirm", "cancel"}, r.Step):
		err = badRequest("step is begin or store with queues, or alter, confirm or cancel")
	case open == nil || open.ID != r.ID: // the answer has the outcome
	case r.Step == "alter" && open.Outcome == httpapi.Pending:
		err = t.alter(ctx, *open)
	case r.Step == "confirm" && open.Altered:
		err = t.finish(ctx, httpapi.Confirmed)
	case r.Step == "cancel":
		err = t.finish(ctx, httpapi.Abandoned)
	}
	return httpapi.ProtectOutcome{Outcome: t.ProtectOutcome(r.ID)}, err
}

// begin derives the changes and records them. It changes no queue.
func (t *preparer) begin(ctx context.Context, by string, r *httpapi.ProtectRequest, rules []setup.Rule) error {
	if t.state.Open != nil || t.ProtectOutcome(r.ID) != "" {
		return t.busyError()
	}
	if reason := (coordination{t.d}).confirmLease(ctx); reason != "" {
		return fmt.Errorf("%w: %s", httpapi.ErrRefused, reason)
	}
	if r.Decider != t.d.qmgr && t.askDecider(ctx, r.Decider, r.ID) != httpapi.Pending {
		return fmt.Errorf("%w: the daemon cannot reach that of %.48s; name all members under peers", httpapi.ErrRefused, r.Decider)
	}
	if _, err := t.merged(rules); err != nil {
		return err
	}
	open := &openChange{ID: r.ID, By: by, Decider: r.Decider, Outcome: httpapi.Pending, Rules: rules}
	instances, err := t.instances(ctx, rules)
	if err != nil {
		return err
	}
	for _, q := range r.Queues {
		i := slices.IndexFunc(instances, func(in setup.Instance) bool { return in.Queue == q.Rule.Queue })
		if q.Seen != nil && (i < 0 || instances[i].Priority != *q.Seen) {
			return fmt.Errorf("%w: %s was changed after the plan was made", httpapi.ErrBusy, q.Rule.Queue)
		}
		if i < 0 {
			continue
		}
		in := &instances[i]
		for _, c := range setup.Changes(in, &q.Rule, q.Priority) {
			if c.From, err = t.read(ctx, &c); err != nil {
				return err
			}
			open.Changes = append(open.Changes, c)
		}
	}
	t.deadline = time.Now().Add(time.Duration(min(max(r.WithinS, 1), maxWithinSeconds)) * time.Second)
	select {
	case t.wake <- struct{}{}:
	default: // a signal is pending already
	}
	return t.save(protectState{open, t.state.Ended})
}

// instances returns the clustered instances of the rules' queues, unless one is on hold or cannot be protected.
func (t *preparer) instances(ctx context.Context, rules []setup.Rule) ([]setup.Instance, error) {
	var names []string
	for i := range rules {
		queue := rules[i].Queue
		if holds := actions.HoldsOn(t.inspect.facts.engine.Holds(), queue, nil, time.Now()); len(holds) > 0 {
			return nil, fmt.Errorf("%w: %s is %s; release it first", httpapi.ErrRefused, queue, holds[0].Sentence())
		}
		names = append(names, queue)
	}
	found, err := t.inspect.Inspect(ctx, names)
	list := slices.DeleteFunc(found.Instances, func(in setup.Instance) bool { return len(in.Clusters) == 0 })
	if i := slices.IndexFunc(list, func(in setup.Instance) bool { return in.Obstacle != "" }); i >= 0 {
		return nil, fmt.Errorf("%w: %s: %s", httpapi.ErrRefused, list[i].Queue, list[i].Obstacle)
	}
	return list, err
}

// read returns the present value. It fails for the priority of a lowered instance, which belongs to its rule.
func (t *preparer) read(ctx context.Context, c *setup.Change) (string, error) {
	if c.Attr == situations.AttrPriority && t.isLowered(c.Name) {
		return "", fmt.Errorf("%w: %s is lowered; try again when it is restored", httpapi.ErrBusy, c.Name)
	}
	values, err := backend.NewManager(t.d.link).ReadBack(ctx, c.Name, c.Type, []string{c.Attr})
	if err != nil {
		return "", err
	}
	return values[0].Value, nil
}

func (t *preparer) alter(ctx context.Context, open openChange) error {
	for _, c := range open.Changes {
		if err := t.set(ctx, &open, c, "protect"); err != nil {
			return err
		}
		if now, err := t.read(ctx, &c); err != nil || now != c.To {
			return cmp.Or(err, fmt.Errorf("%s of %s was changed meanwhile; try again", c.Attr, c.Name))
		}
	}
	open.Altered = true
	return t.save(protectState{&open, t.state.Ended})
}

// set makes a change, unless the attribute no longer has the value From.
func (t *preparer) set(ctx context.Context, open *openChange, c setup.Change, reason string) error {
	if now, err := t.read(ctx, &c); err != nil || now != c.From || now == c.To {
		return err
	}
	// The line has no Before and After, because a rebuilt state would take them for a lowering.
	line := journal.Entry{
		Time: time.Now().UTC(), ID: fmt.Sprintf("%s:%s:protect:%d", t.d.qmgr, c.Name, time.Now().UnixNano()), Attempt: 1, QMgr: t.d.qmgr, Queue: c.Name,
		Edge: situations.EdgeManual, Action: c.String(), By: open.By, Result: journal.Started, Reason: reason + "; it was " + c.From,
	}
	if err := t.d.folder.recorder.Append(line, true); err != nil {
		return err
	}
	err := backend.NewManager(t.d.link).Set(ctx, c.Name, c.Type, []actions.Value{{Attr: c.Attr, Value: c.To}})
	if line.Time, line.Result = time.Now().UTC(), journal.Done; err != nil {
		line.Result, line.Reason = journal.Failed, err.Error()
	}
	_ = t.d.folder.recorder.Append(line, false) // the recorder buffers a line that it cannot write
	return err
}

// finish records the outcome unless there is one, and then stores the rules or puts the values back.
func (t *preparer) finish(ctx context.Context, outcome string) (err error) {
	open := *t.state.Open
	if open.Outcome == httpapi.Pending {
		open.Outcome = outcome
		if err := t.save(protectState{&open, t.state.Ended}); err != nil {
			return err
		}
	}
	if open.Outcome == httpapi.Confirmed {
		err = t.store(ctx, open.By, open.Rules)
	} else {
		for _, c := range open.Changes {
			c.From, c.To = c.To, c.From
			if failure := t.set(ctx, &open, c, "protect was not confirmed"); failure != nil && !t.isDeleted(ctx, &c) {
				err = errors.Join(err, failure)
			}
		}
	}
	if err != nil {
		return err
	}
	ended := t.state.Ended[max(len(t.state.Ended)-maxEndedChanges+1, 0):]
	return t.save(protectState{Ended: slices.Concat(ended, [][2]string{{open.ID, open.Outcome}})})
}

// isDeleted reports whether the object of a change is gone, so that nothing remains to put back.
func (t *preparer) isDeleted(ctx context.Context, c *setup.Change) bool {
	found, err := backend.Display(ctx, t.d.link, c.Type, c.Name)
	return err == nil && len(found) == 0
}
