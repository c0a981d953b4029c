package lease

import (
	"fmt"
	"time"

	"github.com/situationd/situationd/ibmmq"
)

// role is a daemon's relation to the lease.
//
//	waiting  → claiming  it has overwritten the entry
//	waiting  → holding   the entry was its own or missing, or it took the previous holder's lock
//	claiming → holding   it read its own entry back after the wait
//	any      → waiting   it read another entry, or the connection or the queue manager restarted
type role int

const (
	waiting role = iota
	claiming
	holding
)

// lockState is the result of the last attempt to take the lock.
type lockState int

const (
	lockUntried lockState = iota
	lockHeld
	lockBusy    // another connection holds it
	lockMissing // this connection has no locks, or no authority for this one
)

// operation is one call to the queue manager.
type operation int

const (
	opNone operation = iota
	opRead
	opLock
	opUnlock
	opResume     // no call: the entry is already this daemon's
	opCreate     // write the entry unless one exists
	opRenew      // overwrite the entry as its holder
	opInherit    // overwrite the entry of a holder that has lost the lock, or the folder
	opClaim      // overwrite the entry, and wait one renewal
	opClaimShort // overwrite an entry from before a restart, and wait a short time
)

const (
	// maxMissedRenewals is the number of renewal intervals without a change after which an entry counts as
	// abandoned.
	maxMissedRenewals = 3
	// contestRenewals is the number of renewal intervals for which the lock's holder keeps rewriting the
	// entry after another daemon has overwritten it. That daemon cannot see the lock, or does not trust
	// it.
	contestRenewals = 20
)

// state is one daemon's view of the lease. It does no I/O and reads no clock.
type state struct {
	identity
	renewal time.Duration

	entry           ibmmq.Turn
	firstEntry      *ibmmq.Turn   // the first entry that this run has read
	readAt          time.Time     // when the call that returned entry began; zero if entry may be out of date
	changedAt       time.Time     // when entry was first seen
	latency         time.Duration // the time that reading the entry takes
	qmgrStart       string        // the queue manager's start time in the last sample
	outdated        ibmmq.Turn    // a copy of the entry, if a sample showed that it predates qmgrStart
	unreadableEntry bool          // creating the entry failed because it exists, but reads find none

	lock        lockState
	lockTriedAt time.Time
	lockBusyAt  time.Time // while lock is lockBusy: when the series of these results began

	role            role
	term            int       // counts the changes to holding
	settleAt        time.Time // claiming: the first read that begins at or after this time ends the wait
	previousHadLock bool      // claiming: the previous holder had the lock
	termStart       time.Time // holding: start of the term
	confirmedAt     time.Time // holding: when the last call began that read or wrote this daemon's entry
	synced          bool      // holding: a sample has begun during this term
	contestedUntil  time.Time // holding: the daemon renews the entry until then, although it has the lock

	writing  bool
	wroteAt  time.Time // end of the last write, successful or not
	writeErr error     // the queue manager's refusal of the last write, or nil

	otherHost    string    // host of the last other holder, blank while holding
	otherAliveAt time.Time // when that holder was last seen alive
}

func (s *state) entryIsOwn() bool     { return s.entry.Owner == s.owner }
func (s *state) entryIsForeign() bool { return s.isForeign(&s.entry) }

func (s *state) isForeign(t *ibmmq.Turn) bool {
	return t.Owner != "" && t.Owner != s.owner && !s.mayBeLeftOver(t)
}

// mayBeLeftOver reports whether an earlier run on this folder may have left the entry. A daemon on a copy of the
// folder has the same token, and only its next write shows that it is alive.
func (s *state) mayBeLeftOver(t *ibmmq.Turn) bool {
	return t.Owner != s.owner && s.hasSameToken(t) && (s.firstEntry == nil || *s.firstEntry == *t)
}

// effectiveRenewal returns the renewal interval, extended if the queue manager answers slowly.
func (s *state) effectiveRenewal() time.Duration { return max(s.renewal, 4*s.latency) }

// shortWait returns the wait before acting on an entry from before a restart. See invariant 3 in doc.go.
func (s *state) shortWait() time.Duration { return s.renewal / 6 }

// isExclusive reports whether it is still too early for another daemon to have taken over. See invariant 1
// in doc.go.
func (s *state) isExclusive(now time.Time) bool { return now.Before(s.confirmedAt.Add(s.renewal)) }

// isAbandoned reports whether the entry has not been renewed for too long.
func (s *state) isAbandoned() bool {
	return s.readAt.Sub(s.changedAt) > maxMissedRenewals*s.effectiveRenewal()
}

// predatesStart reports whether the queue manager has restarted since the entry was written.
func (s *state) predatesStart() bool { return s.entry.Owner != "" && s.entry == s.outdated }

// inactiveReason returns why the daemon may not act, or "".
func (s *state) inactiveReason(now time.Time) string {
	switch {
	case s.role == holding && s.synced && (!s.entryIsForeign() || s.writeErr != nil || s.isExclusive(now)):
		return ""
	case s.role == waiting && s.entryIsForeign():
		return fmt.Sprintf("the daemon on %s acts for this queue manager", s.entry.Host)
	}
	return "this daemon is checking that no other one acts for the queue manager"
}

func (s *state) becomeHolder(from time.Time) {
	if s.role != holding {
		s.role = holding
		s.termStart = from
		s.synced = false
		s.otherHost = ""
		s.term++
	}
	s.confirmedAt = from
}

func (s *state) becomeWaiter() {
	s.role = waiting
	s.synced = false
	s.writeErr = nil
	if s.entryIsForeign() {
		s.otherHost = s.entry.Host
	}
}

// resetAfterReconnect forgets everything that may have changed while there was no connection.
func (s *state) resetAfterReconnect() {
	s.becomeWaiter()
	s.readAt = time.Time{}
	s.changedAt = time.Time{}
	s.lock = lockUntried
}

// recordSample records the entry and the queue manager's start time from a sample that began at the given
// time.
func (s *state) recordSample(at, now time.Time, qmgrStart string, entry *ibmmq.Turn) {
	s.qmgrStart, s.latency = qmgrStart, min(s.latency, now.Sub(at))
	if entry != nil && qmgrStart != "" && entry.Start != "" && entry.Start != qmgrStart {
		s.outdated = *entry
	}
	if entry != nil && !s.writing && at.After(s.wroteAt) && !at.Before(s.readAt) { // otherwise a later call has newer data
		s.recordRead(at, now, *entry)
	}
	if s.role == holding && s.predatesStart() && s.writeErr == nil {
		s.becomeWaiter()
	}
	s.synced = s.synced || (s.role == holding && !at.Before(s.termStart))
}

// recordRead records the entry from a call that began at the given time.
func (s *state) recordRead(at, now time.Time, entry ibmmq.Turn) {
	if s.firstEntry == nil {
		s.firstEntry = &entry
	}
	changed := entry != s.entry
	if changed && s.entryIsForeign() && (entry.Owner == s.entry.Owner || entry.Owner == "") {
		s.otherAliveAt = s.readAt // the other holder has renewed or released the lease since then
	}
	if changed || s.changedAt.IsZero() {
		s.changedAt = now
	}
	s.entry = entry
	s.readAt = at
	s.unreadableEntry = s.unreadableEntry && entry.Owner == ""
	switch {
	case s.entryIsOwn():
		if s.role == holding || (s.role == claiming && !at.Before(s.settleAt)) {
			s.becomeHolder(at)
		}
	case s.role == holding && s.writeErr != nil && !(changed && s.entryIsForeign()):
		s.confirmedAt = at // this daemon cannot write the entry, and no other daemon writes it
	case s.role == holding && s.entryIsForeign() && s.lock == lockHeld && s.isExclusive(now):
		s.contestedUntil = now.Add(contestRenewals * s.renewal) // the other daemon is still waiting, and nextOp overwrites its entry
	default:
		s.becomeWaiter()
	}
}

// recordLockAttempt records the result of an attempt to take the lock that began at the given time.
func (s *state) recordLockAttempt(at time.Time, result lockState) {
	if s.lock != lockBusy {
		s.lockBusyAt = at
	}
	s.lock, s.lockTriedAt = result, at
	switch {
	case result == lockBusy && s.entryIsForeign() && s.entry.Locked:
		s.otherAliveAt = at
	case result == lockHeld && s.role == claiming && s.previousHadLock && s.entryIsOwn():
		s.becomeHolder(s.readAt)
	}
}

// nextOp returns the next call to make. overdue is the time since which an action has been due without the
// holder taking it, or zero.
func (s *state) nextOp(now time.Time, samplesFail bool, overdue time.Time) operation {
	holderIsLockless := s.role != holding && s.entryIsForeign() && !s.entry.Locked // another daemon holds the lease without the lock
	isBlind := samplesFail && now.Sub(s.readAt) > s.renewal
	switch {
	case s.lock == lockHeld && (holderIsLockless || isBlind):
		return opUnlock
	case samplesFail:
		return opNone
	case !s.readWithin(now, s.renewal/2), s.role == claiming && !now.Before(s.settleAt):
		return opRead
	case s.lock != lockHeld && !holderIsLockless && s.lockDue():
		return opLock
	}
	write := opNone
	switch s.role {
	case holding:
		write = s.nextHolderOp(now)
	case waiting:
		write = s.nextWaiterOp(now, overdue)
	case claiming:
	}
	if write >= opInherit && !s.readWithin(now, s.shortWait()/4) {
		return opRead
	}
	return write
}

// readWithin reports whether the entry was read within limit, not counting the time that a read takes.
func (s *state) readWithin(now time.Time, limit time.Duration) bool {
	return !s.readAt.IsZero() && now.Sub(s.readAt) < limit+s.latency
}

// lockDue reports whether to try the lock again. It allows one attempt per sample, or one per renewal
// interval if the lock cannot be used.
func (s *state) lockDue() bool {
	pause := s.effectiveRenewal() / 8
	if s.lock == lockMissing {
		pause = s.effectiveRenewal()
	}
	return s.lock == lockUntried || s.readAt.Sub(s.lockTriedAt) > pause
}

func (s *state) nextHolderOp(now time.Time) operation {
	due := now.Sub(s.wroteAt) >= s.renewal
	switch {
	case s.writeErr != nil && !due:
		return opNone
	case s.writeErr != nil && s.entry.Owner == "":
		return opCreate
	case !s.entryIsOwn(), s.entry.Locked != (s.lock == lockHeld), due && (s.lock != lockHeld || now.Before(s.contestedUntil)):
		return opRenew
	}
	return opNone
}

func (s *state) nextWaiterOp(now, overdue time.Time) operation {
	locked, leftOver := s.entry.Locked, s.mayBeLeftOver(&s.entry)
	holdsOwnLock := locked && s.entryIsOwn()
	switch {
	case s.entry.Owner == "" && !s.unreadableEntry:
		return opCreate
	case s.entry.Owner == "": // the entry exists but names no owner, so it was edited by hand
		return onlyIf(now.Sub(s.wroteAt) >= s.renewal/2, opClaim)
	case locked && s.lock == lockHeld && (!s.entryIsOwn() || s.predatesStart()):
		return opInherit
	case s.lock == lockBusy && (leftOver || holdsOwnLock):
		// The queue manager may need minutes to notice that the last connection is dead. If the lock belongs to a
		// daemon on a copy of the folder, that daemon writes its entry back.
		return onlyIf(now.Sub(s.lockBusyAt) >= s.renewal/2, opClaim)
	case locked && s.lock == lockBusy:
		// The holder may be frozen. A claim would reveal that, but it changes an MQ object, so the daemon
		// claims only if an action is overdue.
		return onlyIf(s.isAbandoned() && !overdue.IsZero() && now.Sub(overdue) >= s.renewal, opClaim)
	case s.predatesStart():
		return opClaimShort
	case s.entryIsOwn():
		return opResume
	case leftOver && s.hasSamePlace(&s.entry):
		return opInherit
	case leftOver:
		return opClaim
	}
	return onlyIf(s.isAbandoned(), opClaim)
}

func onlyIf(due bool, o operation) operation {
	if due {
		return o
	}
	return opNone
}

// timeToNextOp returns the longest wait before nextOp must be called again.
func (s *state) timeToNextOp(now time.Time) time.Duration {
	wait := s.renewal / 2
	for _, at := range []time.Time{s.settleAt, s.wroteAt.Add(s.renewal), s.readAt.Add(s.renewal/2 + s.latency)} {
		if at.After(now) {
			wait = min(wait, at.Sub(now))
		}
	}
	return wait
}

// beginWrite returns the entry to write.
func (s *state) beginWrite() ibmmq.Turn {
	s.writing = true
	return ibmmq.Turn{Owner: s.owner, Host: s.host, Beat: s.entry.Beat + 1, Locked: s.lock == lockHeld, Start: s.qmgrStart, Home: s.home()}
}

// recordWrite records a successful write that began at the given time.
func (s *state) recordWrite(o operation, at, now time.Time, entry ibmmq.Turn) {
	sinceRead := now.Sub(s.readAt) // the time in which another daemon may have written
	switch {
	case s.readAt.IsZero():
		s.beginClaim(now.Add(s.effectiveRenewal()))
	case o == opCreate, o != opClaim && o != opClaimShort && sinceRead < maxMissedRenewals*s.effectiveRenewal():
		s.becomeHolder(at)
	case o == opClaimShort && sinceRead <= s.shortWait():
		s.beginClaim(now.Add(s.shortWait()))
	default:
		s.beginClaim(now.Add(s.effectiveRenewal()))
	}
	s.entry = entry
	s.readAt = at
	s.changedAt = now
	s.writing = false
	s.wroteAt = now
	s.writeErr = nil
	s.unreadableEntry = false
}

func (s *state) beginClaim(settleAt time.Time) {
	s.role = claiming
	s.synced = false
	s.settleAt = settleAt
	s.previousHadLock = s.entry.Locked
}

// recordUnknownWrite records a write whose result is unknown. A claim may have arrived, so the daemon
// waits as after a successful claim.
func (s *state) recordUnknownWrite(o operation, now time.Time) {
	if o != opRenew && o != opCreate {
		s.beginClaim(now.Add(s.effectiveRenewal()))
	}
	s.writing = false
	s.wroteAt = now
	s.readAt = time.Time{}
}

// recordRefusedWrite records a write that the queue manager rejected.
func (s *state) recordRefusedWrite(now time.Time, err error) {
	s.writing, s.wroteAt = false, now
	if s.lock == lockBusy {
		s.becomeWaiter()
		return
	}
	s.becomeHolder(s.readAt)
	s.writeErr = err
}

// recordCreateConflict records that the entry could not be created because it exists already.
func (s *state) recordCreateConflict(now time.Time) {
	s.becomeWaiter()
	s.writing = false
	s.wroteAt = now
	s.readAt = time.Time{}
	s.unreadableEntry = true
}
