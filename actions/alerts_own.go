package actions

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/actions/internal/decide"
	"github.com/situationd/situationd/actions/notify"
	"github.com/situationd/situationd/situations"
)

// alertAfterFailures is the number of consecutive failures that raises an alert.
const alertAfterFailures = 3

// ActionAlerts returns an alert for each action that has failed several times in a row.
func ActionAlerts(failing []Failure) []notify.Alert {
	var out []notify.Alert
	for _, f := range failing {
		if f.Tries < alertAfterFailures {
			continue
		}
		out = append(out, notify.OwnAlert(notify.AlertFailed, f.Key, f.Since,
			fmt.Sprintf("%s of %s failed %d times in a row", f.Action, notify.Place(f.Key), f.Tries), f.Reason))
	}
	return out
}

// BlockedAlerts returns an alert for each action that a guard holds.
func BlockedAlerts(blocked []Blocked) []notify.Alert {
	out := make([]notify.Alert, 0, len(blocked))
	for _, b := range blocked {
		name := notify.AlertBlocked
		if b.Conflict {
			name = notify.AlertConflict
		}
		out = append(out, notify.OwnAlert(name, b.Key, b.Since, fmt.Sprintf("%s of %s is blocked", b.Action, notify.Place(b.Key)), b.Reason))
	}
	return out
}

// Blocked is an action that guards have held for more than an interval.
type Blocked struct {
	Key      situations.Key
	Action   string
	Reason   string
	Conflict bool // another rule claims the same attribute
	Since    time.Time
}

// expectedHoldCodes lists the holds that raise no alert, because they are intended, end soon, or have
// their own alert.
var expectedHoldCodes = []Code{HoldUnknown, HoldGrace, HoldPerson, HoldMaintenance, HoldDwell, HoldFlapping, HoldSpared, HoldReader}

// unexpectedHolds describes the holds of an intent that deserve an alert. The zero value means none.
type unexpectedHolds struct {
	since    time.Time
	reason   string
	conflict bool
}

// setHolds replaces the holds of an intent, and records when the first unexpected hold began. The lock is
// held.
func (en *entry) setHolds(holds []Hold, now time.Time) {
	en.holds = holds
	unexpected := slices.ContainsFunc(holds, func(h Hold) bool { return !slices.Contains(expectedHoldCodes, h.Code) })
	unknown := slices.ContainsFunc(holds, func(h Hold) bool { return h.Code == HoldUnknown })
	switch {
	case unexpected:
		if en.unexpectedHolds.since.IsZero() {
			en.unexpectedHolds.since = now
		}
		en.unexpectedHolds.reason = decide.DescribeHolds(holds)
		en.unexpectedHolds.conflict = slices.ContainsFunc(holds, func(h Hold) bool { return h.Code == HoldConflict })
	case !unexpected && !unknown: // a missed sample does not prove that the guards have cleared
		en.unexpectedHolds = unexpectedHolds{}
	}
}

// Blocked lists the actions that guards have held for more than an interval, sorted by item.
func (e *Engine) Blocked(now time.Time) []Blocked {
	e.mu.Lock()
	defer e.mu.Unlock()
	var out []Blocked
	for _, en := range e.outbox.entries {
		a := en.action()
		if a == nil || !en.live() || en.unexpectedHolds.since.IsZero() || now.Sub(en.unexpectedHolds.since) < en.intent.Interval {
			continue
		}
		out = append(out, Blocked{
			Key: en.intent.Key, Action: decide.DescribeAction(a, &en.intent.Row),
			Reason: en.unexpectedHolds.reason, Conflict: en.unexpectedHolds.conflict, Since: en.unexpectedHolds.since,
		})
	}
	slices.SortFunc(out, func(a, b Blocked) int {
		return strings.Compare(a.Key.QMgr+"\x00"+a.Key.Queue+"\x00"+a.Key.Situation, b.Key.QMgr+"\x00"+b.Key.Queue+"\x00"+b.Key.Situation)
	})
	return out
}
