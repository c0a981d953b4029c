package protect

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/internal/protection/setup"
	"github.com/situationd/situationd/situations/rule"
)

// origin is the person behind a change, and its reason. by is "" for the daemon's own changes.
type origin struct{ by, reason string }

// read returns the present values for the changes of one object, in their order.
func (h *Host) read(ctx context.Context, changes []setup.Change) ([]decide.Value, error) {
	attrs := make([]string, len(changes))
	for i, c := range changes {
		attrs[i] = c.Attr
	}
	return h.Manager.ReadBack(ctx, changes[0].Name, changes[0].Type, attrs)
}

// verify checks that the changes of one object are in force.
func (h *Host) verify(ctx context.Context, changes []setup.Change) error {
	values, err := h.read(ctx, changes)
	if err != nil {
		return err
	}
	for i, c := range changes {
		if values[i].Value != c.To {
			return fmt.Errorf("%s of %s was changed meanwhile", c.Attr, c.Name)
		}
	}
	return nil
}

// stillNeeded returns the changes whose attributes have the value From.
func stillNeeded(changes []setup.Change, present []decide.Value) (needed []setup.Change) {
	for i, c := range changes {
		if present[i].Value == c.From && c.From != c.To {
			needed = append(needed, c)
		}
	}
	return needed
}

// alterIfUnchanged makes those changes of one object that are still needed.
func (h *Host) alterIfUnchanged(ctx context.Context, changes []setup.Change, o origin) error {
	values, err := h.read(ctx, changes)
	if err != nil {
		return err
	}
	return h.alter(ctx, stillNeeded(changes, values), o)
}

// alter makes the changes of one object with one command, and writes each to the journal.
func (h *Host) alter(ctx context.Context, changes []setup.Change, o origin) error {
	if len(changes) == 0 {
		return nil
	}
	var lines []journal.Entry
	var values []decide.Value
	for i, c := range changes {
		line := h.journalLine(c.Name, c.Attr, c.String(), o)
		line.Reason += "; it was " + c.From
		isLast := i == len(changes)-1
		if err := h.Journal.Append(line, isLast); err != nil {
			return err
		}
		lines = append(lines, line)
		values = append(values, decide.Value{Attr: c.Attr, Value: c.To})
	}
	err := h.Manager.Set(ctx, changes[0].Name, changes[0].Type, values)
	for _, line := range lines {
		h.journalResult(line, err)
	}
	return err
}

// journalLine returns a line without Before and After, because a rebuilt state would take them for a lowering.
func (h *Host) journalLine(queue, attr, action string, o origin) journal.Entry {
	now := time.Now().UTC()
	return journal.Entry{
		Time: now, ID: fmt.Sprintf("%s:%s:protect:%d.%s", h.QMgr, queue, now.UnixNano(), attr), Attempt: 1, QMgr: h.QMgr, Queue: queue,
		Edge: rule.EdgeManual, Action: action, By: cmp.Or(o.by, "situationd"), Result: journal.Started, Reason: o.reason,
	}
}

func (h *Host) journalResult(line journal.Entry, err error) {
	line.Time = time.Now().UTC()
	line.Result = journal.Done
	if err != nil {
		line.Result = journal.Failed
		line.Reason = err.Error()
	}
	_ = h.Journal.Append(line, false) // the recorder buffers a line that it cannot write
}
