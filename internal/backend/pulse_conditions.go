package backend

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/ibmmq"
)

// conditionsInterval is the time between two checks of the conditions of the pulse.
const conditionsInterval = 10 * time.Minute

// PulseStatus describes the last pulse.
type PulseStatus struct {
	Queues int
	Names  []string // one for each command of a pulse
	// Obstacle is nil if the pulse works.
	Obstacle *PulseObstacle
}

// PulseObstacle is a reason why only the samples find a dead reader.
type PulseObstacle struct {
	Reason string
	Fix    string // may be blank
}

// PulseStatus returns nil if the daemon has no queue to pulse, does not act, or cannot sample.
func (s *Source) PulseStatus() *PulseStatus { return s.pulseStatus.Load() }

// obstacleOf describes a pulse that has failed.
func obstacleOf(err error) *PulseObstacle { return &PulseObstacle{Reason: err.Error()} }

func slowObstacle() *PulseObstacle {
	return &PulseObstacle{
		Reason: fmt.Sprintf("a pulse takes over %s, so its pauses are too long", slowPulse.Round(10*time.Millisecond)),
		Fix:    "run the daemon nearer to the queue manager, or protect fewer queues that have no reader",
	}
}

// checkConditions updates the obstacle when that is due.
func (s *Source) checkConditions(ctx context.Context, c connection, now time.Time) error {
	p := &s.pulse
	if now.Before(p.checkAt) {
		return nil
	}
	isSampled := func(queue string) bool {
		i := s.table.find(queue)
		return i >= 0 && !slices.Contains(s.table.rows[i].Missing, "CURDEPTH")
	}
	obstacle, commands, err := c.pulseObstacle(ctx, p.names, isSampled)
	if err != nil {
		return err
	}
	p.obstacle, p.checkAt = obstacle, now.Add(conditionsInterval)
	if obstacle == nil {
		p.owe(commands)
	}
	return nil
}

// pulseObstacle finds none, because the engine writes neither command events nor a log of refusals.
func (e *embedded) pulseObstacle(context.Context, []string, func(string) bool) (*PulseObstacle, int, error) {
	return nil, 0, nil
}

// pulseObstacle checks that IBM MQ would write neither an event nor a line in its error log for each pulse.
func (b *ibm) pulseObstacle(ctx context.Context, names []string, isVisible func(string) bool) (*PulseObstacle, int, error) {
	manager, err := queryOne(ctx, b.conn, "QMGR", "", "CMDEV")
	commands := 1
	if err != nil {
		return nil, commands, err
	}
	if manager["CMDEV"] == "ENABLED" {
		return &PulseObstacle{Reason: "CMDEV(ENABLED) would make an event message of each pulse", Fix: "ALTER QMGR CMDEV(NODISPLAY)"}, commands, nil
	}
	for _, name := range names {
		if !strings.HasSuffix(name, "*") {
			continue
		}
		hidden, sent, err := b.hiddenQueue(ctx, name, isVisible)
		commands += sent
		if err != nil {
			return nil, commands, err
		}
		if hidden != "" {
			return b.hiddenObstacle(name, hidden), commands, nil
		}
	}
	return nil, commands, nil
}

// hiddenQueue returns a queue under a generic name that the user may not display, or "". The answer to a DISPLAY may
// omit such a queue silently, but the list of names has it.
func (b *ibm) hiddenQueue(ctx context.Context, generic string, isVisible func(string) bool) (queue string, commands int, _ error) {
	names, err := b.conn.QueueNames(ctx, []string{generic})
	if err != nil {
		return "", 1, err
	}
	names = slices.DeleteFunc(names, isVisible)
	if len(names) == 0 {
		return "", 1, nil
	}
	rows, err := query(ctx, b.conn, "QUEUE", ibmmq.Generic(names, 1)[0], "DESCR")
	if err != nil && !isRefusal(err) {
		return "", 2, err
	}
	shown := make(map[string]bool, len(rows))
	for _, row := range rows {
		shown[row["QUEUE"]] = true
	}
	for _, name := range names {
		if !shown[name] && !isTemporaryName(name) {
			return name, 2, nil
		}
	}
	return "", 2, nil
}

// isTemporaryName reports whether a queue has the default name of a dynamic queue. It may have been deleted between
// two inquiries.
func isTemporaryName(name string) bool { return strings.HasPrefix(name, "AMQ.") }

func (b *ibm) hiddenObstacle(generic, queue string) *PulseObstacle {
	return &PulseObstacle{
		Reason: fmt.Sprintf("%s covers %s, which the daemon may not display, so IBM MQ would log each pulse", generic, queue),
		Fix:    b.conn.GrantDisplay(generic),
	}
}
