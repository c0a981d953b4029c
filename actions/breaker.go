package actions

import (
	"fmt"
	"slices"
	"time"

	"github.com/situationd/situationd/actions/internal/decide"
	"github.com/situationd/situationd/situations"
)

// breaker counts how many items of a situation open within one interval. It is off by default, because
// one dead server can legitimately open the items of many queues.
type breaker struct {
	percent  int // see Options.Breaker; 0 turns the breaker off
	openings map[string][]opening
	tripped  []Trip
	dirty    bool
}

// opening records when an item opened.
type opening struct {
	queue string
	at    time.Time
}

func newBreaker(percent int, tripped []Trip) breaker {
	return breaker{percent: percent, openings: map[string][]opening{}, tripped: tripped}
}

// tripReason returns why a situation's breaker has tripped, or "" if it has not.
func (b *breaker) tripReason(situation string) string {
	for _, t := range b.tripped {
		if t.Situation == situation {
			return fmt.Sprintf("%d of %d items opened within one interval at %s; they wait until they clear, or until release --situation %s",
				t.Opened, t.Items, t.At.UTC().Format(time.RFC3339), situation)
		}
	}
	return ""
}

// countOpening counts an item that opened, and reports whether that item trips the breaker.
func (b *breaker) countOpening(in *situations.Intent, items int, now time.Time) bool {
	name := in.Key.Situation
	list := slices.DeleteFunc(b.openings[name], func(o opening) bool {
		return now.Sub(o.at) >= in.Interval || o.queue == in.Key.Queue
	})
	list = append(list, opening{in.Key.Queue, now})
	b.openings[name] = list
	return len(list) > max(1, items*b.percent/100) && b.tripReason(name) == ""
}

// flush returns the tripped breakers to store, or nil if they have not changed.
func (b *breaker) flush() *[]Trip {
	if !b.dirty {
		return nil
	}
	b.dirty = false
	list := slices.Clone(b.tripped)
	return &list
}

// updateBreakers counts the opened items before any of them is decided. Otherwise the first few would act
// before the breaker trips. The lock is held.
func (e *Engine) updateBreakers(intents []situations.Intent, now time.Time) {
	if e.guards.breaker.percent <= 0 || e.opt.Items == nil {
		return
	}
	for i := range intents {
		in := &intents[i]
		if in.Edge != situations.EdgeOpen || !wouldLower(in) {
			continue
		}
		items := e.opt.Items.Count(in.Key.Situation)
		if !e.guards.breaker.countOpening(in, items, now) {
			continue
		}
		t := Trip{Situation: in.Key.Situation, At: now.UTC(), Opened: len(e.guards.breaker.openings[in.Key.Situation]), Items: items}
		e.guards.breaker.tripped = append(e.guards.breaker.tripped, t)
		e.guards.breaker.dirty = true
		e.log.Warn("the breaker opened: too many items at once", "situation", t.Situation, "opened", t.Opened, "items", t.Items)
	}
}

// wouldLower reports whether an intent lowers its target, as far as the sample that opened it shows.
func wouldLower(in *situations.Intent) bool {
	return slices.ContainsFunc(in.Actions, func(a situations.Action) bool {
		attr := a.Verb.Attr()
		if value, ok := decide.SampledValue(&in.Row, attr); ok {
			return decide.DirectionOf(attr, value, a.Wanted()) == decide.Down
		}
		return a.Lowest()
	})
}

// resetIdleBreakers resets each tripped breaker that no longer delays an action of an open item. If the
// breaker option was turned off, it resets all breakers. The lock is held.
func (e *Engine) resetIdleBreakers() {
	b := &e.guards.breaker
	if len(b.tripped) == 0 || e.opt.Manual {
		return
	}
	hasOpenItem := map[string]bool{}
	for _, en := range e.outbox.entries {
		opened := en.intent.Edge == situations.EdgeOpen || en.intent.Edge == situations.EdgeRepeat
		if b.percent > 0 && opened && en.live() && en.action() != nil {
			hasOpenItem[en.intent.Key.Situation] = true
		}
	}
	for _, t := range slices.Clone(b.tripped) {
		if !hasOpenItem[t.Situation] {
			b.reset(t.Situation)
			e.log.Info("the breaker closed: it blocks no open item", "situation", t.Situation)
		}
	}
}

// reset clears the breaker of a situation, and reports whether it had tripped.
func (b *breaker) reset(situation string) bool {
	before := len(b.tripped)
	b.tripped = slices.DeleteFunc(b.tripped, func(t Trip) bool { return t.Situation == situation })
	delete(b.openings, situation)
	found := len(b.tripped) < before
	b.dirty = b.dirty || found
	return found
}

// Tripped lists the breakers that have tripped.
func (e *Engine) Tripped() []Trip {
	e.mu.Lock()
	defer e.mu.Unlock()
	return slices.Clone(e.guards.breaker.tripped)
}

// ReleaseBreaker resets the breaker of a situation, so that its actions continue.
func (e *Engine) ReleaseBreaker(by, situation string) error {
	e.mu.Lock()
	found := e.guards.breaker.reset(situation)
	e.mu.Unlock()
	if !found {
		return ErrNothingHeld
	}
	e.journalRequest("release breaker of "+situation, by, "*", "", time.Now().UTC())
	return e.trySave()
}
