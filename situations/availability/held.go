package availability

import (
	"time"

	"github.com/situationd/situationd/situations/sample"
)

const (
	// severalHolders is the number of connections from which held gets suggest a dead host, and not one long job.
	severalHolders = 2
	// longJobMemory is how long one long job explains held messages. It covers a batch that runs every night.
	longJobMemory = 25 * time.Hour
)

// HeldGets describes messages that readers got under syncpoint more than max_wait ago, and have not committed. A dead
// client host looks like this until its channel's heartbeat fails, and so do long jobs. The zero value means that there
// is nothing unusual.
type HeldGets struct {
	// Connections is the number of connections that hold such messages, and For the longest of their times.
	Connections int
	For         time.Duration
	// Host is the CONNAME of the connection that has held them longest; blank on the queue manager's own host.
	Host string
	// ShortJobs is set if the queue's jobs were seen to be far shorter, and OthersCommit if another reader has committed
	// within max_wait.
	ShortJobs, OthersCommit bool
	// Overran is set if they are held well beyond `max_job`, as a message is that blocks its second reader.
	Overran bool
}

// IsOn reports whether a person should look at the readers.
func (h HeldGets) IsOn() bool { return h.Connections > 0 }

// AreLate reports whether long jobs cannot explain the held messages, so that they count as waiting.
func (h HeldGets) AreLate() bool { return h.Overran || (h.haveAllStopped() && h.ShortJobs) }

func (h HeldGets) haveAllStopped() bool { return h.Connections >= severalHolders && !h.OthersCommit }

// jobs learns how long the readers of an instance work on a message.
type jobs struct {
	sawShort  bool
	longJobAt time.Time // the end of the last long job
	// longest is the length of the longest recent job, and longestAt its end.
	longest   time.Duration
	longestAt time.Time
	// unitsReading is the last reading that has shown the readers' units of work, or that did not need them.
	unitsReading Reading
}

// follow adds a sample, and returns the verdict on the readers' uncommitted gets.
func (j *jobs) follow(lastScheduled *Reading, s *Sample, r *Rule) HeldGets {
	now := &s.Reading
	if endedShortJob(change{before: lastScheduled, now: now}, &r.Limits) {
		j.sawShort = true
	}
	lacksUnits := !now.Units.Read && now.mayHoldLong(&r.Limits)
	if !lacksUnits {
		j.compareUnits(change{before: &j.unitsReading, now: now}, &r.Limits)
		j.unitsReading = *now
	}
	if !r.AgesCount || !s.ReadersExpected {
		return HeldGets{}
	}
	held := j.heldGets(&r.Limits)
	held.Overran = r.MaxJob > 0 && held.For > r.MaxJob+r.MaxWait/2 // the rule has had time to disconnect the reader
	return held
}

// mayHoldLong reports whether a reader may have held an uncommitted message for longer than a short job takes.
func (r *Reading) mayHoldLong(l *Limits) bool {
	if !r.hasReader() || r.Uncommitted == 0 {
		return false
	}
	moverHidesGets := !r.MovedAt.IsZero()
	// A lone reader may have several workers. With one message in hand beside a backlog, it got that at the last get.
	othersMayHideIt := r.OldestAge >= l.ShortJob && (r.Readers > 1 || r.Uncommitted > 1 || r.Depth == 0)
	return r.SinceGet >= l.ShortJob || moverHidesGets || othersMayHideIt
}

// endedShortJob reports whether the queue's status shows that a reader has got a message, and soon finished it.
func endedShortJob(c change, l *Limits) bool {
	before, now := c.before, c.now
	switch {
	case !now.knowsLastGet(), c.mayHaveBackedOut():
		return false
	case !c.got():
		return finishedEarlierShortJob(c, l)
	case now.Uncommitted == 0:
		return now.SinceGet < l.ShortJob
	}
	// The readers are never idle. Their jobs are short if all messages of the last sample were young, and are gone.
	hadGets := before.Uncommitted > before.Depth
	areGone := now.OldestAge+ageRounding < c.elapsed()
	wereYoung := before.OldestAge+c.elapsed() < l.Behind
	return hadGets && areGone && wereYoung
}

// finishedEarlierShortJob reports whether the earlier reading has caught a reader in a job that ended soon after. The
// messages of a periodic sender can be uncommitted at every sample that follows their get.
func finishedEarlierShortJob(c change, l *Limits) bool {
	before, now := c.before, c.now
	wasUncommitted := before.showsUncommittedGet() && !before.lastGetAt().IsZero()
	endedSoon := before.SinceGet < l.ShortJob && before.SinceGet+c.elapsed() < l.Behind
	return wasUncommitted && now.Uncommitted == 0 && endedSoon
}

// mayHaveBackedOut reports whether a reader has left, so that its unit of work may have ended without a commit.
func (c change) mayHaveBackedOut() bool {
	hasReconnected := c.now.Returned && !c.before.Returned // the mark lasts as long as the new reader stays
	return c.now.Readers < c.before.Readers || hasReconnected
}

// compareUnits learns from the end of the oldest unit of work.
func (j *jobs) compareUnits(c change, l *Limits) {
	before, now := c.before.Units, c.now.Units
	oldestGoesOn := now.Longest >= before.Longest+c.elapsed()/2
	switch {
	case before.Open == 0, oldestGoesOn, c.mayHaveBackedOut():
	case before.Longest >= l.ShortJob:
		j.addLongJob(before.Longest, c.now.At)
	case before.Longest+c.elapsed() < l.Behind:
		j.sawShort = true
	}
}

func (j *jobs) heldGets(l *Limits) HeldGets {
	units := j.unitsReading.Units
	held := HeldGets{
		Connections:  units.Overdue,
		For:          units.Longest,
		Host:         units.Host,
		ShortJobs:    j.sawShort && j.unitsReading.At.Sub(j.longJobAt) >= longJobMemory,
		OthersCommit: units.SinceCommit < l.MaxWait,
	}
	if !held.IsOn() || j.isUsual(held.For) {
		return HeldGets{}
	}
	return held
}

func (j *jobs) addLongJob(length time.Duration, at time.Time) {
	j.longJobAt = at
	if length >= j.longest || at.Sub(j.longestAt) >= longJobMemory {
		j.longest = length
		j.longestAt = at
	}
}

// isUsual reports whether a recent job took about that long. A queue of long jobs would otherwise warn all day.
func (j *jobs) isUsual(length time.Duration) bool {
	isRecent := j.unitsReading.At.Sub(j.longestAt) < longJobMemory
	return isRecent && length <= j.longest+j.longest/4
}

// readingOfDoubts returns the values of a row that mayHoldLong needs.
func readingOfDoubts(row *sample.Row, a *sample.Attributes) Reading {
	r := Reading{
		Readers:     a.IPPROCS,
		Depth:       a.CURDEPTH,
		Uncommitted: a.UNCOM,
		OldestAge:   time.Duration(a.MSGAGE) * time.Second,
		SinceGet:    time.Duration(a.LGETAGE) * time.Second,
	}
	if row.Moved != 0 {
		r.MovedAt = time.UnixMilli(row.Moved)
	}
	return r
}
