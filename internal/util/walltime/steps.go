package walltime

import (
	"strings"
	"time"
)

// Anchor returns the time of a past event on the monotonic clock of now, so that its age survives a change of the wall
// clock. An event that seems still to come counts as happening now: the clock was set back since. Zero stays zero.
func Anchor(event, now time.Time) time.Time {
	if event.IsZero() {
		return event
	}
	return now.Add(min(event.Sub(now), 0))
}

// rounding allows for times that are displayed in whole seconds.
const rounding = 2 * time.Second

// Past returns the time of an event that a queue manager reports again and again. If the event seems still to come, Past
// returns the time of that discovery for as long as the report stays the same. The age then grows instead of staying 0.
// A nil Memory remembers nothing.
func (m *Memory) Past(key Key, event, now time.Time) time.Time {
	if m == nil {
		return event
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if known, ok := m.ahead[key]; ok && known.wall == event.Unix() && known.moment <= now.Unix() {
		return time.Unix(known.moment, 0)
	}
	delete(m.ahead, key)
	if event.Sub(now) <= rounding {
		return event
	}
	if m.ahead == nil || len(m.ahead) >= maxEntries {
		m.ahead = map[Key]entry{}
	}
	m.ahead[Key{strings.Clone(key.Attribute), strings.Clone(key.Object)}] = entry{wall: event.Unix(), moment: now.Unix()}
	return time.Unix(now.Unix(), 0)
}
