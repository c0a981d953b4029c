package protect

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/internal/protection/setup"
	"github.com/situationd/situationd/situations/rule"
)

// raisedAction marks the values of Member.Raised in the list of lowered values.
const raisedAction = "raised for an outage"

// Raised lists the priorities of 0 that the daemon has raised only for an outage.
func (m *Member) Raised() []decide.Standing { return *m.keeper.raised.Load() }

// RevertRaised sets the 0 again on the queues that match a pattern, for the rest of their outage. It returns the values
// that it has put back.
func (m *Member) RevertRaised(ctx context.Context, by, reason, pattern string) ([]decide.Standing, error) {
	names := rule.NewNames(pattern)
	if !slices.ContainsFunc(m.Raised(), func(s decide.Standing) bool { return names.Match(s.Target.Queue) }) {
		return nil, nil
	}
	select {
	case m.work <- struct{}{}:
		defer m.work.Unlock()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	return m.keeper.revertRaised(ctx, names, origin{by, reason})
}

func (k *keeper) listRaised() (list []decide.Standing) {
	for queue, memory := range k.memory {
		if end := memory.EndOfTemporary(queue); memory.Temporary > 0 {
			target := decide.Target{QMgr: k.host.QMgr, Queue: queue}
			value := decide.Out{Target: target, Attr: end.Attr, Before: end.To, After: end.From, Action: raisedAction}
			list = append(list, decide.Standing{Out: value, Claimed: true, Rules: []string{queue}})
		}
	}
	return decide.SortChangedValues(list)
}

// revertRaised implements RevertRaised. It leaves a queue whose rule has yet to restore the raised priority.
func (k *keeper) revertRaised(ctx context.Context, names rule.Names, o origin) (reverted []decide.Standing, _ error) {
	defer k.publish(k.lastSteps())
	for _, value := range k.listRaised() {
		queue := value.Target.Queue
		isLowered := slices.ContainsFunc(k.host.Engine.Lowered(), func(s decide.Standing) bool { return s.Target == value.Target })
		if isLowered || !names.Match(queue) {
			continue
		}
		if refusal := k.host.ConfirmLease(ctx); refusal != "" {
			return reverted, errors.New(refusal)
		}
		memory := k.memory[queue]
		if err := k.host.alterIfUnchanged(ctx, []setup.Change{memory.EndOfTemporary(queue)}, o); err != nil {
			return reverted, err
		}
		memory.Temporary = 0
		memory.Reverted = true
		k.memory[queue] = memory
		k.changedAt[queue] = time.Now()
		reverted = append(reverted, value)
	}
	return reverted, nil
}
