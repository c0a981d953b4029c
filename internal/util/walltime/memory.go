package walltime

import (
	"maps"
	"strings"
	"sync"
	"time"
)

const (
	// maxEntries bounds a Memory. Further times are converted without being remembered.
	maxEntries = 100_000
	// retention is how long a time that is no longer displayed is remembered, at least.
	retention = time.Hour
)

// Key identifies a time in consecutive answers.
type Key struct{ Attribute, Object string }

// ChannelKey returns the key of a time in a row of DISPLAY CHSTATUS.
func ChannelKey(attribute string, status map[string]string) Key {
	return Key{attribute, status["CHANNEL"] + " " + status["JOBNAME"] + " " + status["CONNAME"]}
}

// Memory gives a displayed time the same moment for as long as its text stays the same. Otherwise the last get of an idle
// queue would seem to happen again in the repeated hour. The zero value is ready, and safe for concurrent use.
type Memory struct {
	mu      sync.Mutex
	entries map[Key]*entry
	sweptAt time.Time
	ahead   map[Key]entry // see Past
}

// entry has its times in Unix seconds, because a large queue manager needs many entries.
type entry struct{ wall, moment, seenAt int64 }

// Parse is like the function Parse. It takes the first of the zones, which must not be empty, that gives a
// plausible result. A nil Memory remembers nothing.
func (m *Memory) Parse(key Key, date, timeOfDay string, now time.Time, zones ...*time.Location) (time.Time, bool) {
	if m == nil {
		return Parse(date, timeOfDay, now, zones[0])
	}
	wall, ok := AsUTC(date, timeOfDay)
	if !ok {
		return time.Time{}, false
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.sweep(now)
	last := m.entries[key]
	if last != nil && last.wall == wall.Unix() {
		last.seenAt = now.Unix()
		return time.Unix(last.moment, 0).In(zones[0]), true
	}
	for _, zone := range zones {
		at := inZone(wall, now, zone)
		precedesLastAnswer := last != nil && time.Unix(last.seenAt, 0).Sub(at) > tolerance
		if !precedesLastAnswer && !isFuture(at, now) {
			m.store(key, entry{wall: wall.Unix(), moment: at.Unix(), seenAt: now.Unix()})
			return at, true
		}
	}
	return inZone(wall, now, zones[0]), true // not stored, because the caller may yet learn a better zone
}

// Forget drops all times, as after the correction of a wrong zone.
func (m *Memory) Forget() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.entries = nil
}

func (m *Memory) store(key Key, e entry) {
	if m.entries == nil {
		m.entries = map[Key]*entry{}
	}
	if last := m.entries[key]; last != nil {
		*last = e
	} else if len(m.entries) < maxEntries {
		// The texts may be parts of a large answer.
		m.entries[Key{strings.Clone(key.Attribute), strings.Clone(key.Object)}] = new(e)
	}
}

func (m *Memory) sweep(now time.Time) {
	if now.Sub(m.sweptAt) < retention {
		return
	}
	maps.DeleteFunc(m.entries, func(_ Key, e *entry) bool { return e.seenAt < m.sweptAt.Unix() })
	m.sweptAt = now
}
