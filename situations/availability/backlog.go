package availability

import "time"

// growingRises is the number of rises in a row from which a backlog grows. One rise may be chance.
const growingRises = 2

// Backlog describes the messages that wait for a reader. Uncommitted puts do not wait. Neither do leftovers: old
// messages that a working reader skips, for example because it uses a selector.
type Backlog struct {
	Count     int
	Leftovers int
	// Wait is the age of the oldest waiting message. It is 0 if ages are unknown or ignored.
	Wait time.Duration
	// IsHalfFull is set if the waiting messages take half of the queue's room. Their age cannot grow once it is full.
	IsHalfFull bool
	Expiry     Expiry

	// clearAt is the last time at which the queue held only messages that do not wait. MSGAGE may be the age of such
	// a message, so Wait is measured from clearAt at the earliest.
	clearAt time.Time
	rises   int // samples in a row with a higher depth
	// isBackoutLoop is set while the readers hold only old messages that they get and back out. sawRepeatedGet is set
	// once QTIME has proved such a get.
	isBackoutLoop, sawRepeatedGet bool
}

// IsGrowing reports whether the depth has risen at the last samples.
func (b *Backlog) IsGrowing() bool { return b.rises >= growingRises }

// isOld reports whether a message has waited too long for an instance that keeps pace.
func (b *Backlog) isOld(l *Limits) bool { return b.Wait >= b.behind(l) }

// cameAfterLastGet reports whether the last get had emptied the queue.
func (b *Backlog) cameAfterLastGet(now *Reading) bool { return b.Wait <= now.SinceGet+ageRounding }

func (b *Backlog) update(c change, l *Limits) {
	if c.deepened() {
		b.rises++
	} else {
		b.rises = 0
	}
	now := c.now
	if !now.Monitored || !l.AgesCount {
		b.Count = now.estimateCommitted()
		b.Leftovers = 0
		b.Wait = 0
		b.IsHalfFull = false
		return
	}
	b.findLeftovers(c, l)
	b.findBackoutLoop(c, l)
	b.Count = b.countWaiting(c, l)
	b.IsHalfFull = l.HalfFullCounts && takesHalf(b.Count, now.MaxDepth-b.Leftovers)
	if b.Count > 0 {
		b.Wait = min(b.oldestAge(now), now.At.Sub(b.clearAt))
		return
	}
	b.Wait = 0
	if now.Depth > 0 {
		b.clearAt = now.At
	}
}

func (b *Backlog) oldestAge(now *Reading) time.Duration {
	if b.isBackoutLoop { // a browse misses these messages most of the time
		return now.OldestAge
	}
	return now.availableAge()
}

// takesHalf reports whether messages take half of the room. One message is no backlog, however small the queue is.
func takesHalf(messages, room int) bool {
	return messages > 1 && room > 0 && 2*messages >= room
}

func (b *Backlog) findLeftovers(c change, l *Limits) {
	now := c.now
	getsOldMessages := c.got() && now.QueueTime >= l.SlowQueueTime
	switch {
	case now.availableAge() < l.LeftoverAge, getsOldMessages, now.hasReturningBacklog():
		b.Leftovers = 0
	case c.isFirst():
		b.findFirstLeftovers(now, l)
	case c.mayBeStarved(): // no new leftovers: a reader may want these messages
	case c.got() && now.showsOvertaking(l):
		b.Leftovers = c.before.estimateCommitted()
		b.clearAt = now.lastGetAt()
	}
	b.Leftovers = min(b.Leftovers, now.estimateCommitted())
}

// findFirstLeftovers handles old messages that are older than the daemon's samples.
func (b *Backlog) findFirstLeftovers(now *Reading, l *Limits) {
	isSkipped := now.hasReader() && now.showsOvertaking(l) // without a reader, the get may be the mover's
	switch {
	case b.Leftovers > 0: // known from before a restart
		b.clearAt = now.At
	case isSkipped && now.mayBeStarved(): // one reading of a busy reader proves nothing, so their wait starts now
		b.clearAt = now.At
	case isSkipped:
		b.Leftovers = now.estimateCommitted()
		b.clearAt = now.At
	}
}

// findBackoutLoop recognizes readers that back out all their messages, which keeps the queue empty and LGETTIME fresh.
// It differs from a long job in that the messages were already old when they were got. It differs from the end of a
// backlog in that the oldest message stays.
func (b *Backlog) findBackoutLoop(c change, l *Limits) {
	now := c.now
	areBetweenGets := now.Uncommitted > 0 && now.Depth+now.Uncommitted <= now.Readers
	holdsAll := now.Depth == 0 || areBetweenGets
	holdsOnlyOld := holdsAll && now.OldestAge >= l.Behind
	wereGotOld := 2*now.QueueTime >= now.OldestAge
	goesOn := b.isBackoutLoop && now.OldestAge >= c.before.OldestAge // a slow inquiry can mislead hasSameOldest
	hasKeptOldest := c.before.hasReader() && c.hasSameOldest()
	madeNoProgress := c.isFirst() || goesOn || hasKeptOldest
	b.sawRepeatedGet = madeNoProgress && (b.sawRepeatedGet || c.gotBackedOut())
	isRetrying := c.hasJustGot(l) || b.sawRepeatedGet // an attempt can take long, as when it ends in a timeout
	b.isBackoutLoop = holdsOnlyOld && wereGotOld && madeNoProgress && isRetrying
}

func (b *Backlog) countWaiting(c change, l *Limits) int {
	now := c.now
	switch {
	case c.hasOldUncommittedGet(l), b.isBackoutLoop:
		return max(now.Depth, 1)
	case now.BelowTriggerDepth:
		return 0
	}
	return now.estimateCommitted() - b.Leftovers
}
