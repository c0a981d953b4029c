package sampler

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/mqengine/mqi"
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

// Finding returns the obstacle and its consequence, without the fix.
func (o *PulseObstacle) Finding() string {
	return "a dead reader is found only at the next sample: " + o.Reason
}

// PulseStatus returns nil if the daemon has no queue to pulse, does not act, or cannot sample.
func (s *Source) PulseStatus() *PulseStatus { return s.pulseStatus.Load() }

// TryPulse checks the conditions of the pulse and sends one, for a Source that does not run them. Call it after Sample.
// It returns nil if no queue needs a pulse.
func (s *Source) TryPulse(ctx context.Context) *PulseStatus {
	if s.takeTurn(ctx) != nil {
		return nil
	}
	defer s.endTurn()
	c, isSampled := s.sampledConnection()
	if !isSampled {
		return nil
	}
	return s.sendPulse(ctx, c, time.Now())
}

// obstacleOf describes a pulse that has failed.
func obstacleOf(err error) *PulseObstacle { return &PulseObstacle{Reason: err.Error()} }

func slowObstacle() *PulseObstacle {
	return &PulseObstacle{
		Reason: fmt.Sprintf("a quick check takes over %s, so it cannot run often enough", SlowPulse.Round(10*time.Millisecond)),
		Fix:    "run the daemon nearer to the queue manager, or protect fewer queues that have no reader",
	}
}

// checkConditions updates the obstacle when that is due.
func (s *Source) checkConditions(ctx context.Context, c connection, now time.Time) error {
	p := &s.pulse
	if now.Before(p.checkAt) {
		return nil
	}
	obstacle, commands, err := c.pulseObstacle(ctx, p.names, s.table.isVisible)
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
	manager, err := backend.QueryOne(ctx, b.conn, "QMGR", "", "CMDEV")
	commands := 1
	if err != nil {
		return nil, commands, err
	}
	if manager["CMDEV"] == "ENABLED" {
		return &PulseObstacle{Reason: "CMDEV(ENABLED) would cause an event message for each quick check", Fix: "ALTER QMGR CMDEV(NODISPLAY)"}, commands, nil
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

// maxSuspects limits the queues that hiddenQueue asks for by name.
const maxSuspects = 8

// hiddenQueue returns a queue under a generic name that the user may not display, or "". A generic DISPLAY may omit
// such a queue silently, but the list of names needs no authority.
func (b *ibm) hiddenQueue(ctx context.Context, generic string, isVisible func(string) bool) (queue string, commands int, _ error) {
	names, err := b.conn.QueueNames(ctx, []string{generic})
	commands++
	suspects := slices.DeleteFunc(names, isVisible)
	if err != nil || len(suspects) == 0 {
		return "", commands, err
	}
	shown := map[string]bool{}
	for _, name := range ibmmq.Generic(suspects, maxPulseNames) {
		rows, err := backend.Query(ctx, b.conn, "QUEUE", name, "DESCR")
		commands++
		if err != nil && !backend.IsRefusal(err) {
			return "", commands, err
		}
		for _, row := range rows {
			shown[row["QUEUE"]] = true
		}
	}
	suspects = slices.DeleteFunc(suspects, func(name string) bool { return shown[name] })
	for _, name := range suspects[:min(len(suspects), maxSuspects)] { // it may just have been deleted
		_, err := backend.Query(ctx, b.conn, "QUEUE", name, "DESCR")
		commands++
		if errors.Is(err, mqi.MQRC_NOT_AUTHORIZED) {
			return name, commands, nil
		}
		if err != nil && !backend.IsRefusal(err) {
			return "", commands, err
		}
	}
	return "", commands, nil
}

func (b *ibm) hiddenObstacle(generic, queue string) *PulseObstacle {
	return &PulseObstacle{
		Reason: fmt.Sprintf("%s covers %s, which the daemon may not display, so IBM MQ would log an error at each quick check", generic, queue),
		Fix:    b.conn.GrantDisplay(generic),
	}
}
