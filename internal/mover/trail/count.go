package trail

import (
	"bytes"
	"context"
	"encoding/json"
	"maps"
	"slices"
	"time"
)

// maxOpenUnits limits the units whose outcome Count waits for. Only a crash leaves a unit open for long.
const maxOpenUnits = 10_000

// UnitCount is the outcome of one unit of work, without its ids.
type UnitCount struct {
	Time time.Time
	Run
	// Moved is negative for moved messages that came back, because their target refused them.
	Moved, InDoubt int
}

// Count passes each unit of work in the file and its rotated predecessors to yield. It returns the time since
// which the files record every move, or the zero time if there is no file.
func Count(ctx context.Context, path string, yield func(*UnitCount)) (completeSince time.Time, err error) {
	c := counter{open: map[string]UnitCount{}, yield: yield}
	err = eachLine(ctx, path, c.read)
	c.closeAll()
	return c.completeSince, err
}

// counter is the state of one call of Count.
type counter struct {
	open          map[string]UnitCount // by unit; in doubt until their outcome is read
	yield         func(*UnitCount)
	completeSince time.Time
	damaged       bool // the last line was unreadable
}

// read decodes only the head of a line, because decoding all ids would take minutes.
func (c *counter) read(text []byte) {
	head, list, hasList := bytes.Cut(text, []byte(`,"messages":`))
	if hasList {
		head = append(slices.Clip(head), '}')
	}
	var l line
	if !isReadable(text) || json.Unmarshal(head, &l) != nil {
		c.damaged = true
		return
	}
	if c.completeSince.IsZero() || c.damaged || l.Unrecorded > 0 {
		c.completeSince, c.damaged = l.Time, false
	}
	listed := bytes.Count(list, []byte(`"msg_id":`))
	unit, isOpen := c.open[l.Unit]
	delete(c.open, l.Unit)
	if !isOpen {
		unit.Run = l.Run
	}
	if !hasList {
		listed = unit.InDoubt
	}
	unit.Time, unit.InDoubt = l.Time, 0
	switch {
	case l.Result == created:
		return
	case l.Result == started:
		if len(c.open) >= maxOpenUnits {
			c.closeAll()
		}
		unit.InDoubt = listed
		c.open[l.Unit] = unit
		return
	case l.Result == Moved:
		unit.Moved = listed
	case l.Result == InDoubt:
		unit.InDoubt = listed
	case l.Reason == cameBack:
		unit.Moved = -listed
	}
	c.yield(&unit)
}

// closeAll yields the open units as in doubt.
func (c *counter) closeAll() {
	for unit := range maps.Values(c.open) {
		c.yield(&unit)
	}
	clear(c.open)
}
