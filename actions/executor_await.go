package actions

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/situations/sample"
)

// IBM MQ accepts SUSPEND, RESUME, START CHANNEL and STOP CHANNEL at once, and carries them out later.
const (
	// effectTimeout is how long an attempt waits for the effect.
	effectTimeout = 10 * time.Second
	// effectMemory is how long after the command its effect still counts as the daemon's own.
	effectMemory = time.Minute
	// The pause between two read-backs doubles within these limits.
	firstEffectPause = 20 * time.Millisecond
	lastEffectPause  = 500 * time.Millisecond
)

// awaitedChange is a command that the queue manager has accepted, and whose effect was not seen yet. Meanwhile a sample
// with the old values proves nothing, so the target is neither compared nor changed. The zero value awaits nothing.
type awaitedChange struct {
	values []decide.Value
	until  time.Time
}

// isPending reports whether a row, sampled at a time, may still lack the change.
func (c *awaitedChange) isPending(row *sample.Row, at time.Time) bool {
	lacks := func(v decide.Value) bool {
		return !decide.ShowsChange(row, decide.Change{Attr: v.Attr, After: v.Value})
	}
	return at.Before(c.until) && slices.ContainsFunc(c.values, lacks)
}

// takesEffectLater reports whether the change of an attribute may follow the answer to its command.
func takesEffectLater(attr string) bool {
	return attr == sample.AttrStatus || decide.ClusterIn(attr) != ""
}

// awaitAfterRestart awaits an unconfirmed change, because the daemon may have ended just after its command.
func (tg *target) awaitAfterRestart(cl *decide.Claim, now time.Time) {
	if cl.Doubt && takesEffectLater(cl.Attr) {
		tg.awaited.values = append(tg.awaited.values, decide.Value{Attr: cl.Attr, Value: cl.Set})
		tg.awaited.until = now.Add(effectTimeout)
	}
}

// setAndAwait sends changes that take effect later, and reads back until they show.
func (e *executor) setAndAwait(ctx context.Context, s *step, attrs []string, want []decide.Value) error {
	for i := range want { // one at a time, to know which were accepted
		err := e.opt.Manager.Set(ctx, s.target.Queue, s.row.Type, slices.Concat(want[i:i+1], s.stopMode()))
		if isUnavailable(err) { // only the answer may be lost
			e.setAwaited(s.target, awaitedChange{want[:i+1], time.Now().Add(effectTimeout)})
		}
		if err != nil {
			return err
		}
		e.setAwaited(s.target, awaitedChange{want[:i+1], time.Now().Add(effectMemory)})
	}
	began := time.Now()
	for pause := firstEffectPause; ; pause = min(2*pause, lastEffectPause) {
		err := readBack(ctx, e.opt.Manager, s.target.Queue, s.row.Type, attrs, want)
		if err == nil {
			e.setAwaited(s.target, awaitedChange{})
		}
		if !errors.As(err, new(otherValuesError)) || time.Since(began) >= effectTimeout {
			return err
		}
		select {
		case <-ctx.Done():
			return err
		case <-time.After(pause):
		}
	}
}

func (st *state) setAwaited(tg *target, c awaitedChange) {
	st.mu.Lock()
	defer st.mu.Unlock()
	tg.awaited = c
}

// otherValuesError lists the values that a read-back has found instead of the wanted ones.
type otherValuesError []string

func (o otherValuesError) Error() string {
	return fmt.Sprintf("the change was accepted, but read back is %s", strings.Join(o, " "))
}
