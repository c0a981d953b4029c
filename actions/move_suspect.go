package actions

import (
	"time"

	"github.com/situationd/situationd/situations/rule"
)

// poisonMemory is how long a message at BOTHRESH is taken for the suspect of an earlier run. Runs do not identify it.
const poisonMemory = time.Minute

// suspect is the oldest backed-out message that the runs on a queue have left.
type suspect struct {
	id string
	// since and seenAt are the ends of the first and the last run that left it.
	since, seenAt time.Time
	outage        string // the intent of the first run
	hasOutlasted  bool   // a later outage has found it too
}

// follow adds the final report of a rule's run. A run that met no suspect may only have ended early.
func (s *suspect) follow(m *Moved, in *rule.Intent, now time.Time) {
	hasSuspect := m.Left.BackedOut > 0 && m.OldestBackedOut != ""
	reachedThreshold := m.Left.Poison > 0 && now.Sub(s.seenAt) < poisonMemory
	switch {
	case reachedThreshold, hasSuspect && m.OldestBackedOut == s.id:
		s.seenAt = now
		s.hasOutlasted = s.hasOutlasted || (in.Edge == rule.EdgeOpen && in.ID != s.outage)
	case hasSuspect:
		*s = suspect{id: m.OldestBackedOut, since: now, seenAt: now, outage: in.ID}
	}
}

// LoopingSuspect returns when the runs of a formula rule first and last left the same backed-out message, although its
// situation cleared in between, as beside a reader in a crash loop. The times are zero if there is none.
func (j *Job) LoopingSuspect() (since, seenAt time.Time) {
	if !j.suspect.hasOutlasted {
		return time.Time{}, time.Time{}
	}
	return j.suspect.since, j.suspect.seenAt
}
