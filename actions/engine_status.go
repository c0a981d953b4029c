package actions

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/internal/alerting/notify"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// Count is the number of attempts with one verb and result.
type Count struct {
	Verb   sample.Verb
	Result journal.Result
	N      uint64
}

// Stats are the engine's counters.
type Stats struct {
	Counts      []Count // sorted by verb, then result
	Moved       uint64  // messages
	StoreErrors uint64
	Waiting     int            // intents in the outbox
	Held        map[string]int // currently held actions, by code
	Running     int
	Claims      int
}

type counters struct {
	counts      map[countKey]uint64
	moved       uint64
	storeErrors uint64
}

type countKey struct {
	verb   sample.Verb
	result journal.Result
}

func newCounters() counters { return counters{counts: map[countKey]uint64{}} }

func (c *counters) add(v sample.Verb, r journal.Result) { c.counts[countKey{v, r}]++ }

// Stats returns a copy of the counters. Observing rules add only their `would` results and their store errors.
func (e *Engine) Stats() Stats {
	e.observer.mu.Lock()
	counts, storeErrors := maps.Clone(e.observer.stats.counts), e.observer.stats.storeErrors
	e.observer.mu.Unlock()
	maps.DeleteFunc(counts, func(k countKey, _ uint64) bool { return k.result != journal.Would })
	e.mu.Lock()
	defer e.mu.Unlock()
	for k, n := range e.stats.counts {
		counts[k] += n
	}
	st := Stats{
		Moved: e.stats.moved, StoreErrors: e.stats.storeErrors + storeErrors, Waiting: len(e.outbox.entries),
		Held: map[string]int{}, Claims: e.own.claims.Len(),
	}
	for _, k := range slices.SortedFunc(maps.Keys(counts), func(a, b countKey) int {
		return strings.Compare(string(a.verb)+" "+string(a.result), string(b.verb)+" "+string(b.result))
	}) {
		st.Counts = append(st.Counts, Count{Verb: k.verb, Result: k.result, N: counts[k]})
	}
	for _, en := range e.outbox.entries {
		if en.running() {
			st.Running++
		}
		for _, h := range en.holds {
			st.Held[string(h.Code)]++
		}
	}
	return st
}

// ItemState is the engine's part of an item's status.
type ItemState struct {
	Intent  string   // the current action; "" if there is none
	Held    []string // the codes of Holds
	Holds   []decide.Hold
	Reason  string // the holds or the last failure, in words
	Failure string // error of the last attempt; "" after a success
	Running bool
	Attempt int
	GaveUp  bool // Intent has failed, and has no attempt left
	// Runs of MaxRuns are the used attempts of a program that has one limit for all repeats. Both are 0 until it has run.
	Runs, MaxRuns int
	// RanInVain is set with GaveUp if that program has used all its attempts, and the formula is still true.
	RanInVain bool
}

// Snapshot is the engine's part of the status.
type Snapshot struct {
	Items   map[rule.Key]ItemState
	Jobs    []Job // sorted by queue manager and queue
	Publish []decide.PeerIntent
	// EarlierMoves has the counts of each queue that its job does not include.
	EarlierMoves map[string][]MoveCount
	// Changed has the last change of each item, at least until a sample shows it.
	Changed map[string]Change
	// Finished has the actions of each open item of a custom rule that have ended since the daemon started, in the rule's
	// order. The other actions have the zero value. Jobs has the moves.
	Finished map[rule.Key][]Finished
}

// Change is the result of the last action on an item, and of earlier ones that no sample had shown by then.
type Change struct {
	At     time.Time
	Values []decide.Value
}

// Snapshot returns a copy of the engine's current work. Only its Items include observing rules.
func (e *Engine) Snapshot() Snapshot {
	snap := e.snapshot()
	for key, item := range e.observer.snapshot().Items {
		if _, restoring := snap.Items[key]; !restoring {
			snap.Items[key] = item
		}
	}
	return snap
}

func (st *state) snapshot() Snapshot {
	st.mu.Lock()
	defer st.mu.Unlock()
	snap := Snapshot{Items: make(map[rule.Key]ItemState, len(st.outbox.entries)), Changed: map[string]Change{}}
	now := time.Now()
	for _, tg := range st.outbox.targets {
		if len(tg.readBack) > 0 {
			snap.Changed[tg.Queue] = Change{At: tg.changedAt, Values: slices.Clone(tg.readBack)}
		}
		for _, en := range tg.entries { // the last intent of an item wins
			if item, ok := st.itemState(en, now); ok {
				snap.Items[en.intent.Key] = item
			}
		}
		if job := st.jobBeforeRestart(tg); job != nil {
			snap.Jobs = append(snap.Jobs, *job)
		}
	}
	for _, j := range st.runs.jobs {
		snap.Jobs = append(snap.Jobs, *j)
	}
	slices.SortFunc(snap.Jobs, func(a, b Job) int {
		return strings.Compare(a.Target.QMgr+"\x00"+a.Target.Queue, b.Target.QMgr+"\x00"+b.Target.Queue)
	})
	snap.EarlierMoves = maps.Clone(st.runs.earlier)
	snap.Finished = maps.Clone(st.results)
	snap.Publish = st.publishedIntents()
	return snap
}

// itemState is actionState with the entry's count of runs. It returns false if there is neither. The lock is held.
func (st *state) itemState(en *entry, now time.Time) (ItemState, bool) {
	item, ok := en.actionState(now)
	index := en.countedProgram()
	if index == decide.None {
		return item, ok
	}
	a, runs := &en.intent.Actions[index], en.progress.BegunAttempts(index)
	if st.ranInVain(en, now) {
		reason := "the formula is still true"
		if f := en.failureOf(index); f != nil {
			reason += ", and the last run has failed with " + f.Reason
		}
		item = ItemState{Intent: decide.DescribeAction(a, &en.intent.Row), Failure: reason, Reason: reason, Attempt: runs, GaveUp: true, RanInVain: true}
	}
	item.Runs, item.MaxRuns = runs, a.Attempts
	return item, true
}

// actionState describes the entry's failed or current action. It returns false if there is none.
func (en *entry) actionState(now time.Time) (ItemState, bool) {
	a, stored := en.action(), en.reportedFailure(now)
	if stored != nil && stored.Final {
		return ItemState{Intent: stored.Action, Failure: stored.Reason, Reason: stored.Reason, Attempt: stored.Attempts, GaveUp: true}, true
	}
	if a == nil || (!en.live() && !en.running()) {
		return ItemState{}, false
	}
	failure := en.failure
	if stored != nil && stored.Index == en.progress.Next {
		failure = stored.Reason
	}
	return ItemState{
		Intent: decide.DescribeAction(a, &en.intent.Row), Held: decide.Codes(en.holds), Holds: slices.Clone(en.holds),
		Failure: failure, Reason: cmp.Or(decide.DescribeHolds(en.holds), failure), Running: en.running(), Attempt: en.progress.Attempt,
	}, true
}

// Claims lists the values that this daemon has changed and will restore.
func (e *Engine) Claims() []decide.Claim {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.own.claims.All()
}

// Failure is an action whose last attempt failed.
type Failure struct {
	Key    rule.Key
	Action string
	Reason string
	Tries  int // consecutive failures
	Since  time.Time
	// Severity is that of the alert, or "" for its default.
	Severity string
	// AlertsAtOnce is set for a program or a channel start of a custom rule, and for an action with limited attempts.
	AlertsAtOnce bool
	RanInVain    bool // see ItemState
}

// Failing lists the actions whose last attempt failed, for alerts.
func (e *Engine) Failing() []Failure {
	e.mu.Lock()
	defer e.mu.Unlock()
	var out []Failure
	now := time.Now()
	for _, en := range e.outbox.entries {
		f := Failure{Key: en.intent.Key, Since: en.intent.At, Severity: en.intent.Severity}
		switch stored := en.reportedFailure(now); {
		case e.ranInVain(en, now):
			item, _ := e.itemState(en, now)
			f = Failure{
				Key: f.Key, Action: item.Intent, Reason: item.Reason, Tries: item.Runs, Since: en.progress.RanAt,
				Severity: "critical", AlertsAtOnce: true, RanInVain: true,
			}
		case stored != nil:
			f.Action = stored.Action
			f.Reason = stored.Reason
			f.Tries = max(stored.Attempts, 1)
			f.AlertsAtOnce = true
		case en.action() != nil && en.failure != "" && en.live():
			f.Action = decide.DescribeAction(en.action(), &en.intent.Row)
			f.Reason = en.failure
			f.Tries = en.progress.Tries
		default:
			continue
		}
		out = append(out, f)
	}
	slices.SortFunc(out, func(a, b Failure) int {
		return strings.Compare(a.Key.QMgr+"\x00"+a.Key.Queue+"\x00"+a.Key.Situation, b.Key.QMgr+"\x00"+b.Key.Queue+"\x00"+b.Key.Situation)
	})
	return out
}

// Lowered lists the values that this daemon changed and would restore, by queue and attribute.
func (e *Engine) Lowered() []decide.Standing {
	e.mu.Lock()
	defer e.mu.Unlock()
	return decide.SortChangedValues(append(decide.MergeChangedValues(e.own.claims.All(), e.own.lowerings), e.recordedByOthers()...))
}

// Touched returns when the daemon's last action or program on a queue ended. It may return zero once a later
// sample was taken.
func (e *Engine) Touched(queue string) time.Time {
	e.mu.Lock()
	defer e.mu.Unlock()
	tg := e.outbox.targets[decide.Target{QMgr: e.opt.QMgr, Queue: queue}]
	switch {
	case tg == nil:
		return time.Time{}
	case tg.programEndedAt.After(tg.changedAt):
		return tg.programEndedAt
	}
	return tg.changedAt
}

// alertAfterFailures is the number of consecutive failures that raises an alert.
const alertAfterFailures = 3

// ActionAlerts returns an alert for each action that has failed several times in a row, or that alerts at once.
func ActionAlerts(failing []Failure) []notify.Alert {
	var out []notify.Alert
	for _, f := range failing {
		if f.Tries < alertAfterFailures && !f.AlertsAtOnce {
			continue
		}
		summary := fmt.Sprintf("%s of %s failed", f.Action, notify.Place(f.Key))
		if f.RanInVain {
			summary = fmt.Sprintf("%s is still true for %s after %s of %s", f.Key.Situation, notify.Place(f.Key), wording.Count(f.Tries, "run"), f.Action)
		} else if f.Tries > 1 {
			summary += fmt.Sprintf(" %d times in a row", f.Tries)
		}
		alert := notify.OwnAlert(notify.AlertFailed, f.Key, f.Since, summary, f.Reason)
		if f.Severity != "" {
			alert.Labels["severity"] = f.Severity
		}
		out = append(out, alert)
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
	Key      rule.Key
	Action   string
	Reason   string
	Conflict bool // another rule claims the same attribute
	Since    time.Time
	// PutWait is how long a put has been blocked with messages on the queue, or 0.
	PutWait time.Duration
}

// expectedHoldCodes lists the holds that raise no alert, because they are intended, end soon, or have
// their own alert.
var expectedHoldCodes = []decide.Code{decide.HoldUnknown, decide.HoldGrace, decide.HoldPerson, decide.HoldMaintenance, decide.HoldDwell, decide.HoldFlapping, decide.HoldSpared, decide.HoldReader, decide.HoldDown, decide.HoldDisabled}

// unexpectedHolds describes the holds of an intent that deserve an alert. The zero value means none.
type unexpectedHolds struct {
	since    time.Time
	reason   string
	conflict bool
	// putSince is the time from which a put: DISABLED has waited with messages on the queue, or zero.
	putSince time.Time
}

// followPut updates putSince with a decision. The built-in rule pages for late messages by itself, so there only a put
// that cannot steer counts.
func (en *entry) followPut(a *rule.Action, f *decide.Facts) {
	u := &en.unexpectedHolds
	counts := decide.HasHold(en.holds, decide.HoldBound) || !decide.ByBuiltInRule(&en.intent)
	switch {
	case !f.Sampled:
	case u.since.IsZero(), !decide.DisablesPut(a), !counts, decide.DepthOf(&f.Row) == 0:
		u.putSince = time.Time{}
	case u.putSince.IsZero():
		u.putSince = f.Now
	}
}

// setHolds replaces the holds of an intent, and records when the first unexpected hold began. The lock is
// held.
func (en *entry) setHolds(holds []decide.Hold, now time.Time) {
	en.holds = holds
	unexpected := slices.ContainsFunc(holds, func(h decide.Hold) bool { return !slices.Contains(expectedHoldCodes, h.Code) })
	unknown := slices.ContainsFunc(holds, func(h decide.Hold) bool { return h.Code == decide.HoldUnknown })
	switch {
	case unexpected:
		if en.unexpectedHolds.since.IsZero() {
			en.unexpectedHolds.since = now
		}
		en.unexpectedHolds.reason = decide.DescribeHolds(holds)
		en.unexpectedHolds.conflict = slices.ContainsFunc(holds, func(h decide.Hold) bool { return h.Code == decide.HoldConflict })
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
			PutWait: now.Sub(cmp.Or(en.unexpectedHolds.putSince, now)),
		})
	}
	slices.SortFunc(out, func(a, b Blocked) int {
		return strings.Compare(a.Key.QMgr+"\x00"+a.Key.Queue+"\x00"+a.Key.Situation, b.Key.QMgr+"\x00"+b.Key.Queue+"\x00"+b.Key.Situation)
	})
	return out
}
