package protect

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/protection/setup"
)

const (
	protectStateFile = "protect.json"
	maxEndedChanges  = 100
	maxWithinSeconds = 3600
)

// protectState is the content of protectStateFile.
type protectState struct {
	Open  *openChange
	Ended [][2]string // id and outcome, oldest first
}

type openChange struct {
	ID, By, Decider string
	Outcome         apitype.ChangeOutcome
	Rules           []setup.Rule
	Changes         []setup.Change
	Altered         bool // all changes were made
}

func (m *Member) publish() {
	outcomes := map[string]apitype.ChangeOutcome{}
	for _, e := range m.state.Ended {
		outcomes[e[0]] = apitype.ChangeOutcome(e[1])
	}
	var unfinished *apitype.UnfinishedProtect
	if o := m.state.Open; o != nil {
		outcomes[o.ID], unfinished = o.Outcome, &apitype.UnfinishedProtect{ID: o.ID, By: o.By, Decider: o.Decider}
	}
	if unfinished == nil || outcomes[unfinished.ID] != apitype.Pending {
		m.waiting.Store(false)
		m.awaitedUntil.Store(nil)
	}
	m.unfinished.Store(unfinished)
	m.outcomes.Store(&outcomes)
}

// save makes a state durable before it takes effect.
func (m *Member) save(next protectState) error {
	if err := writeJSON(filepath.Join(m.host.Dir, protectStateFile), next); err != nil {
		return fmt.Errorf("record the step of protect: %w", err)
	}
	m.state = next
	m.publish()
	return nil
}

// ProtectOutcome returns the outcome of a change, or "" for an unknown one.
func (m *Member) ProtectOutcome(id string) apitype.ChangeOutcome { return (*m.outcomes.Load())[id] }

// Protect carries out one step.
func (m *Member) Protect(ctx context.Context, by string, r apitype.ProtectRequest) (out apitype.ProtectOutcome, err error) {
	if reason := m.host.Refusal(); reason != "" {
		return out, fmt.Errorf("%w: %s", apitype.ErrRefused, reason)
	}
	if !setup.IsName(r.ID) {
		return out, badRequest("the id must have 1 to 48 letters and digits")
	}
	if r.Step == apitype.StepWait {
		return m.extend(&r), nil
	}
	var rules []setup.Rule
	for _, q := range r.Queues {
		if err := q.Rule.Check(); err != nil || q.Priority < 0 || q.Priority > 9 {
			return out, badRequest("%v", cmp.Or(err, errors.New("a priority must be at most 9")))
		}
		rules = append(rules, q.Rule)
	}
	m.work.Lock()
	defer m.work.Unlock()
	switch open := m.state.Open; {
	case r.Step == apitype.StepBegin && len(rules) > 0:
		err = m.begin(ctx, by, &r, rules)
	case r.Step == apitype.StepStore && len(rules) > 0: // also during a hold, because this step alters no queue
		if _, err = m.instances(ctx, rules); err == nil {
			err = m.store(ctx, by, rules)
		}
	case !slices.Contains([]apitype.ProtectStep{apitype.StepAlter, apitype.StepConfirm, apitype.StepCancel}, r.Step):
		err = badRequest("the step must be one of begin, store, alter, wait, confirm or cancel; begin and store need queues")
	case open == nil || open.ID != r.ID: // the answer has the outcome
	case r.Step == apitype.StepAlter && open.Outcome == apitype.Pending:
		err = m.alter(ctx, *open)
	case r.Step == apitype.StepConfirm && open.Altered:
		err = m.finish(ctx, apitype.Confirmed)
	case r.Step == apitype.StepCancel:
		err = m.finish(ctx, apitype.Abandoned)
	}
	return apitype.ProtectOutcome{Outcome: m.ProtectOutcome(r.ID)}, err
}

func deadlineOf(r *apitype.ProtectRequest) time.Time {
	return time.Now().Add(time.Duration(min(max(r.WithinS, 1), maxWithinSeconds)) * time.Second)
}

func (m *Member) noteProgress() { m.progressAt.Store(new(time.Now())) }

// extend carries out apitype.StepWait. It runs beside the slow step, and so without Member.work.
func (m *Member) extend(r *apitype.ProtectRequest) apitype.ProtectOutcome {
	out := apitype.ProtectOutcome{Outcome: m.ProtectOutcome(r.ID)}
	if out.Outcome == apitype.Pending {
		m.awaitedUntil.Store(new(deadlineOf(r)))
	}
	if at := m.progressAt.Load(); at != nil {
		out.QuietS = new(int(time.Since(*at).Seconds()))
	}
	return out
}

// begin derives the changes and records them. It changes no queue.
func (m *Member) begin(ctx context.Context, by string, r *apitype.ProtectRequest, rules []setup.Rule) error {
	if m.state.Open != nil || m.ProtectOutcome(r.ID) != "" {
		return m.busyError()
	}
	if reason := m.host.ConfirmLease(ctx); reason != "" {
		return fmt.Errorf("%w: %s", apitype.ErrRefused, reason)
	}
	if r.Decider != m.host.QMgr && m.askDecider(ctx, r.Decider, r.ID) != apitype.Pending {
		return fmt.Errorf("%w: this daemon cannot reach the daemon of %.48s; name all members under peers", apitype.ErrRefused, r.Decider)
	}
	if _, err := m.merged(rules); err != nil {
		return err
	}
	for i := range rules {
		if holds := decide.HoldsOn(m.host.Engine.Holds(), rules[i].Queue, nil, time.Now()); len(holds) > 0 {
			return fmt.Errorf("%w: %s is %s; release the hold first", apitype.ErrRefused, rules[i].Queue, holds[0].Sentence())
		}
	}
	open := &openChange{ID: r.ID, By: by, Decider: r.Decider, Outcome: apitype.Pending, Rules: rules}
	instances, err := m.instances(ctx, rules)
	if err != nil {
		return err
	}
	lowered := m.loweredQueues()
	for _, q := range r.Queues {
		i := slices.IndexFunc(instances, func(in setup.Instance) bool { return in.Queue == q.Rule.Queue })
		if q.Seen != nil && (i < 0 || instances[i].Priority != *q.Seen) {
			return fmt.Errorf("%w: %s was changed after the plan was made", apitype.ErrBusy, q.Rule.Queue)
		}
		if i < 0 {
			continue
		}
		for _, changes := range setup.ByObject(setup.Changes(&instances[i], &q.Rule, q.Priority)) {
			values, err := m.read(ctx, changes, lowered)
			if err != nil {
				return err
			}
			for j, c := range changes {
				c.From = values[j].Value
				open.Changes = append(open.Changes, c)
			}
		}
	}
	m.deadline = deadlineOf(r)
	m.wakeUp()
	return m.save(protectState{open, m.state.Ended})
}

// instances returns the clustered instances of the rules' queues, unless one cannot be protected.
func (m *Member) instances(ctx context.Context, rules []setup.Rule) ([]setup.Instance, error) {
	var names []string
	for i := range rules {
		names = append(names, rules[i].Queue)
	}
	found, err := m.Inspect(ctx, names)
	m.noteProgress()
	list := slices.DeleteFunc(found.Instances, func(in setup.Instance) bool { return len(in.Clusters) == 0 })
	if i := slices.IndexFunc(list, func(in setup.Instance) bool { return in.Obstacle != "" }); i >= 0 {
		return nil, fmt.Errorf("%w: %s: %s", apitype.ErrRefused, list[i].Queue, list[i].Obstacle)
	}
	return list, err
}

// read returns the present values for the changes of one object. It fails for the priority of a lowered instance,
// which belongs to its rule.
func (m *Member) read(ctx context.Context, changes []setup.Change, lowered map[string]bool) ([]decide.Value, error) {
	for _, c := range changes {
		if c.Attr == setup.AttrPriority && lowered[c.Name] {
			return nil, fmt.Errorf("%w: %s is lowered; try again when it is restored", apitype.ErrBusy, c.Name)
		}
	}
	values, err := m.host.read(ctx, changes)
	if err == nil {
		m.noteProgress()
	}
	return values, err
}

func (m *Member) alter(ctx context.Context, open openChange) error {
	lowered := m.loweredQueues() // verify finds a later lowering
	for _, changes := range setup.ByObject(open.Changes) {
		if err := m.set(ctx, &open, changes, lowered, "protect"); err != nil {
			return err
		}
		if err := m.host.verify(ctx, changes); err != nil {
			return fmt.Errorf("%w; try again", err)
		}
	}
	open.Altered = true
	return m.save(protectState{&open, m.state.Ended})
}

// set makes those changes of one object whose attributes still have the value From.
func (m *Member) set(ctx context.Context, open *openChange, changes []setup.Change, lowered map[string]bool, reason string) error {
	values, err := m.read(ctx, changes, lowered)
	if err != nil {
		return err
	}
	return m.host.alter(ctx, stillNeeded(changes, values), origin{by: open.By, reason: reason})
}

// finish records the outcome unless there is one, and then stores the rules or puts the values back.
func (m *Member) finish(ctx context.Context, outcome apitype.ChangeOutcome) (err error) {
	open := *m.state.Open
	if open.Outcome == apitype.Pending {
		open.Outcome = outcome
		if err := m.save(protectState{&open, m.state.Ended}); err != nil {
			return err
		}
	}
	if open.Outcome == apitype.Confirmed {
		err = m.store(ctx, open.By, open.Rules)
	} else {
		for _, c := range open.Changes {
			c.From, c.To = c.To, c.From
			var lowered map[string]bool
			if c.Attr == setup.AttrPriority {
				lowered = m.loweredQueues()
			}
			if failure := m.set(ctx, &open, []setup.Change{c}, lowered, "protect was not confirmed"); failure != nil && !m.isDeleted(ctx, &c) {
				err = errors.Join(err, failure)
			}
		}
		m.keeper.notBefore = time.Now()
	}
	if err != nil {
		return err
	}
	ended := m.state.Ended[max(len(m.state.Ended)-maxEndedChanges+1, 0):]
	return m.save(protectState{Ended: slices.Concat(ended, [][2]string{{open.ID, string(open.Outcome)}})})
}

// isDeleted reports whether the object of a change is gone, so that nothing remains to put back.
func (m *Member) isDeleted(ctx context.Context, c *setup.Change) bool {
	found, err := backend.Display(ctx, m.host.Link, c.Type, c.Name)
	return err == nil && len(found) == 0
}
