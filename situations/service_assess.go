package situations

import (
	"cmp"
	"fmt"
	"time"

	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations/internal/formula"
	"github.com/situationd/situationd/situations/internal/rule"
	"github.com/situationd/situationd/situations/yamlfile"
)

// storedFindings are findings that later samples cannot reproduce, because a lowered instance gets no
// messages. They are stored with the item's state.
type storedFindings struct {
	// Polling is set for a reader that opens the queue only from time to time. Brief is set if a reader
	// disconnected soon after it was first seen, which suggests that it polls.
	Polling bool `json:"polling,omitempty"`
	Brief   bool `json:"brief,omitempty"`
	// Period is how long a polling reader stays away between two polls; 0 if unknown.
	Period time.Duration `json:"period,omitempty"`
	// Stalled is set once messages have waited too long without a get. detectStall has the cases that reset it.
	Stalled bool `json:"stalled,omitempty"`
	// Held is set during a stall that began while a unit of work was open.
	Held bool `json:"held,omitempty"`
	// Leftovers counts the old messages that a reader skipped while it took newer ones.
	Leftovers int `json:"leftovers,omitempty"`
}

// assessment summarizes the samples of one instance so far.
type assessment struct {
	storedFindings
	latest queueReading
	reason serviceReason
	state  ServiceState
	// waiting counts the messages that wait for a reader, and wait is the age of the oldest one. Neither
	// counts leftovers or uncommitted puts. wait is 0 if ages are unknown or ignored.
	waiting int
	wait    time.Duration
	old     bool // wait has reached half of max_wait
	// clearAt is the last time at which the queue held only messages that do not count as waiting. MSGAGE may be
	// the age of such a message, so a wait is measured from clearAt at the earliest.
	clearAt time.Time
	// seenAt is the last time at which a reader was connected or got a message. cameAt is the first sample of the
	// reader's current or last connection.
	seenAt, cameAt time.Time
	sawArrival     bool // cameAt is an observed connect, and not merely the first sample
	polls          bool // Polling is set, and the reader has not stayed connected since
	// stayBefore is the length of the reader's connection before the current or last one.
	stayBefore time.Duration
	// activeAt is the time of the last get. It also advances when a reader connects, and while gets are disabled
	// or hidden by the mover.
	activeAt   time.Time
	depthRises int // consecutive samples with a higher depth
	// samplesUntilSteady is the number of further samples with a reader that the instance needs to count as
	// steady.
	samplesUntilSteady int
	// loops is set while an instance is behind because its reader repeatedly gets the oldest message and then ends
	// without committing.
	loops bool
}

// backlogRises is the number of consecutive rises in depth that count as a backlog. One rise may be chance.
const backlogRises = 2

// steadySamples is the number of samples in a row with a reader that make an instance steady.
const steadySamples = 3

// assess finds the state of an instance. With a maxWait of 0, the age of messages does not count.
func assess(previous *assessment, current *queueReading, maxWait time.Duration) assessment {
	a, before := *previous, &previous.latest
	a.latest = *current
	sawGet := current.showsGet(before)
	if a.depthRises++; before.at.IsZero() || current.depth <= before.depth {
		a.depthRises = 0
	}
	if a.samplesUntilSteady = max(a.samplesUntilSteady-1, 0); current.readers == 0 && !current.triggered {
		a.samplesUntilSteady = steadySamples
	}
	a.measureWait(before, sawGet, maxWait)
	a.followVisits(previous, sawGet, cmp.Or(maxWait, rule.DefaultMaxWait))
	a.detectStall(previous, sawGet, maxWait)
	a.reason = a.findReason(sawGet, maxWait)
	a.state = a.reason.state()
	a.loops = a.state == StateBehind && a.samplesUntilSteady > 0 && (a.loops || sawGet && current.hasSameOldest(before))
	if a.state == StateKeepsUp && a.isBusy(maxWait) {
		a.state = StateBusy
	}
	return a
}

// measureWait finds the messages that wait for a reader.
func (a *assessment) measureWait(before *queueReading, sawGet bool, maxWait time.Duration) {
	current, first := &a.latest, before.at.IsZero()
	committed := current.committed()
	if !current.monitored || maxWait == 0 {
		a.Leftovers, a.waiting, a.wait, a.old = 0, committed, 0, false
		return
	}
	switch {
	case current.oldestAge < maxWait/4, sawGet && current.queueTime >= maxWait/4:
		a.Leftovers = 0
	case sawGet && current.showsOvertaking(maxWait/4):
		a.Leftovers, a.clearAt = before.committed(), current.lastGetAt()
	case first && a.Leftovers > 0:
		a.clearAt = current.at
	case first && current.readers > 0 && current.showsOvertaking(maxWait/4): // without a connected reader, the get may be the mover's from before a restart
		a.Leftovers, a.clearAt = committed, current.at
	}
	a.Leftovers = min(a.Leftovers, committed)
	if a.waiting = committed - a.Leftovers; current.belowTriggerDepth {
		a.waiting = 0
	}
	if current.hasOldMessageInHand(maxWait) {
		a.waiting = 1
	}
	if a.waiting == 0 && current.depth > 0 {
		a.clearAt = current.at
	}
	if a.wait = min(current.oldestAge, current.at.Sub(a.clearAt)); a.waiting == 0 {
		a.wait = 0
	}
	a.old = a.wait >= maxWait/2
}

// patience returns how long messages may wait before the instance counts as behind or unserved.
func (a *assessment) patience(maxWait time.Duration) time.Duration {
	switch {
	case a.latest.triggered:
		return maxWait
	case a.Period > 0 && a.emptiesByPolling():
		// A long poll can overrun a reader's fixed schedule, and the reader then stays away longer than before.
		// If the long poll came first, Period is too short by its length.
		stay := max(a.seenAt.Sub(a.cameAt), a.stayBefore)
		return max(a.Period, maxWait/2, min(a.Period+stay, maxWait-maxWait/4))
	case a.polls:
		return max(cmp.Or(a.Period, maxWait), maxWait/2)
	}
	return maxWait / 2
}

// detectStall updates Stalled and Held. A stall is a time in which messages wait and no application gets any.
func (a *assessment) detectStall(previous *assessment, sawGet bool, maxWait time.Duration) {
	current, before := &a.latest, &previous.latest
	connects := !before.at.IsZero() && before.readers == 0 && current.readers > 0
	switch {
	case before.at.IsZero():
		a.activeAt = current.lastGetAt()
	case sawGet:
		a.activeAt = current.getTimeSince(before)
	case connects, before.getDisabled, previous.state == StateBehind && current.movedSince(before):
		a.activeAt = current.at
	}
	// An emptied queue ends the stall, unless the daemon moved the messages or the reader has the oldest one in an
	// open unit of work.
	vanished := current.readers > 0 && previous.waiting > 0 && a.waiting == 0 && !current.movedSince(before) && !current.hasSameOldest(before)
	patience := a.patience(maxWait)
	abandoned := current.readers == 0 && !a.Polling && !current.triggered
	switch {
	case !current.monitored, maxWait == 0, sawGet, connects, vanished:
		a.Stalled = false
	case a.wait >= patience && (abandoned || current.at.Sub(a.activeAt) >= patience):
		a.Stalled = true
	case current.triggered:
		a.Stalled = false
	}
	a.Held = a.Stalled && (a.Held || !previous.Stalled && current.uncommitted > 0)
}

func (a *assessment) findReason(sawGet bool, maxWait time.Duration) serviceReason {
	current := &a.latest
	switch {
	case current.getDisabled:
		return reasonGetDisabled
	case a.Stalled && current.readers > 0:
		return reasonHungReader
	case a.Stalled && current.triggered:
		return reasonTriggerIdle
	case a.Stalled && a.Polling:
		return reasonMissedPoll
	case a.Stalled && a.old:
		return reasonAbandoned
	case a.old && a.wait >= a.patience(maxWait):
		return reasonSlowReader
	case a.old && a.pollsTooSeldom(maxWait):
		return reasonSeldomPoll
	case current.triggered:
		return reasonTriggered
	case current.readers > 0:
		return reasonReaderOpen
	case sawGet:
		return reasonRecentGet
	case a.Polling:
		return reasonPollingReader
	}
	return reasonNoReader
}

// isBusy reports whether a served instance lacks the capacity to take over the load of another one. A reader that
// has just connected or disconnected counts as busy, because it may be polling.
func (a *assessment) isBusy(maxWait time.Duration) bool {
	if !a.latest.monitored || maxWait == 0 {
		return a.waiting > 0 || a.samplesUntilSteady > 0
	}
	return a.wait >= maxWait/4 || a.polls || a.samplesUntilSteady > 0
}

// hasJustStalled computes standing.newStall.
func (a *assessment) hasJustStalled(maxWait time.Duration) bool {
	return a.reason == reasonHungReader && a.latest.at.Sub(a.activeAt) < maxWait-maxWait/4
}

// service converts the state to the coarser Service value that earlier releases use.
func (a *assessment) service() Service {
	switch {
	case formula.IsServed(a.state):
		return ServiceServed
	case a.old:
		return ServiceBehind
	}
	return ServiceUnserved
}

// needsFasterSampling reports whether old messages wait for a reader that keeps connecting and disconnecting, and
// could still be moved within maxWait. They can only be moved while the reader is away, and scheduled samples
// may miss these gaps.
func (a *assessment) needsFasterSampling(maxWait time.Duration) bool {
	return a.old && a.samplesUntilSteady > 0 && a.wait < maxWait
}

// periodSteps sets the granularity of a polling period, which is rounded up to a multiple of max_wait/periodSteps.
// That gives the reader some slack, and keeps the stored state from changing at each poll.
const periodSteps = 12

// followVisits detects a polling reader, and measures how long it stays away between polls.
func (a *assessment) followVisits(previous *assessment, sawGet bool, maxWait time.Duration) {
	current, before := &a.latest, &previous.latest
	first, sign := before.at.IsZero(), current.at // sign is the earliest time at which this reading shows a reader
	gotSince := (sawGet || first) && current.sinceGet >= 0
	if sawGet {
		sign = current.getTimeSince(before)
	} else if gotSince {
		sign = current.lastGetAt()
	}
	stay := current.at.Sub(a.cameAt)
	switch {
	case !current.monitored, current.triggered:
		a.Polling, a.Brief, a.Period = false, false, 0
	case first:
		a.cameAt = current.at
	case before.readers == 0 && (current.readers > 0 || gotSince):
		a.learnPeriod(sign.Sub(a.seenAt), previous.wait, maxWait)
		a.stayBefore = a.seenAt.Sub(a.cameAt)
		a.Polling, a.cameAt, a.sawArrival = a.Polling || current.readers == 0, current.at, true
	case before.readers == 0:
	case current.readers == 0 && stay < maxWait:
		worked := current.lastGetAt().After(a.cameAt.Add(-maxWait / rule.SamplesPerWait))
		a.Polling = a.Polling || worked && a.Period > 0 && a.Period <= maxWait
		a.Brief = worked || a.sawArrival
	case stay >= maxWait && !a.Polling, a.samplesUntilSteady == 0 && before.depth+current.depth == 0: // a polling reader would not stay connected to an empty queue
		a.Polling, a.Brief, a.Period = false, false, 0
	}
	a.polls = a.Polling && (current.readers == 0 || current.at.Sub(a.cameAt) < maxWait)
	if current.readers > 0 {
		a.seenAt = current.at
	} else if gotSince {
		a.seenAt = sign
	}
}

// learnPeriod updates Period. away is the time since the reader was last seen, and waited is how long messages have
// waited meanwhile. A poll of an empty queue leaves no trace, so a longer absence counts only if messages have
// waited. A shorter absence may just follow a long poll, so Period shrinks by only one step at a time.
func (a *assessment) learnPeriod(away, waited, maxWait time.Duration) {
	step, known := maxWait/periodSteps, cmp.Or(a.Period, maxWait)
	away = min(away, 2*max(known, maxWait))
	switch period := (away + ageRounding + step - 1).Truncate(step); {
	case period < 0: // the clock was set back, so the absence is unknown
	case period > known && waited < away/2 && !a.Stalled:
	case a.Period > maxWait:
		a.Period = period
	default:
		a.Period = max(period, a.Period-step)
	}
}

// pollsTooSeldom reports whether the reader's period leaves no time to move its messages if it stays away.
func (a *assessment) pollsTooSeldom(maxWait time.Duration) bool {
	return a.polls && maxWait > 0 && a.Period > maxWait-maxWait/rule.SamplesPerWait
}

// emptiesByPolling reports whether the reader polls, and its last poll emptied the queue. A reader in a crash loop
// also connects and disconnects, but it must not be sent a whole backlog at once.
func (a *assessment) emptiesByPolling() bool {
	return a.polls && (a.latest.readers > 0 || a.wait <= a.latest.sinceGet+ageRounding)
}

// othersPoll reports whether the reader of another instance polls, and none stays connected and keeps up. The local
// reader then probably polls too. A reader that has just connected counts, because it may be in its first poll.
func othersPoll(row *Row) (polls bool) {
	for i := range row.Instances {
		report := &row.Instances[i].Peer
		if report.State == StateKeepsUp {
			return false
		}
		justConnected := report.State == StateBusy && report.Unsteady && !report.Growing
		polls = polls || report.Polls || justConnected
	}
	return polls
}

// serviceReason explains the state of an instance. The method state relies on the order of the values.
type serviceReason uint8

const (
	reasonNotAssessed serviceReason = iota

	reasonReaderOpen
	reasonRecentGet
	reasonPollingReader
	reasonTriggered

	reasonSlowReader
	reasonSeldomPoll

	reasonNoReader
	reasonGetDisabled
	reasonAbandoned
	reasonHungReader
	reasonMissedPoll
	reasonTriggerIdle
)

// state returns the best state that an instance can have for this reason.
func (r serviceReason) state() ServiceState {
	switch {
	case r == reasonNotAssessed:
		return ""
	case r < reasonSlowReader:
		return StateKeepsUp
	case r < reasonNoReader:
		return StateBehind
	}
	return StateUnserved
}

// String describes why the instance has its state.
func (a *assessment) String() string {
	text := a.describeReason()
	if a.state == StateBusy && a.wait > 0 {
		text += "; the oldest message has waited " + yamlfile.FormatDuration(a.wait.Truncate(ageRounding))
	}
	if a.Leftovers > 0 {
		text += "; no reader asks for " + wording.Count(a.Leftovers, "old message")
	}
	return text
}

func (a *assessment) describeReason() string {
	age := yamlfile.FormatDuration(a.wait.Truncate(ageRounding))
	switch a.reason {
	case reasonReaderOpen:
		return "an application has the queue open for input"
	case reasonRecentGet:
		return "an application got a message since the last sample"
	case reasonPollingReader:
		return "a reader polls the queue between samples, and no message has waited too long"
	case reasonTriggered:
		return "the queue is triggered, so it needs no reader"
	case reasonSlowReader:
		return "the reader does not keep up: the oldest message has waited " + age
	case reasonSeldomPoll:
		return fmt.Sprintf("the reader polls only about every %s: the oldest message has waited %s", yamlfile.FormatDuration(a.Period), age)
	case reasonNoReader:
		return "no application has the queue open for input, and none got a message since the last sample"
	case reasonGetDisabled:
		return "GET is disabled"
	case reasonAbandoned:
		return fmt.Sprintf("the oldest message has waited %s, and no application reads", age)
	case reasonHungReader:
		return "the reader hangs, or asks for none of the waiting messages: it has the queue open, and got none"
	case reasonMissedPoll:
		return "the polling reader did not come in its usual time"
	case reasonTriggerIdle:
		return fmt.Sprintf("the oldest message has waited %s, and the trigger has started no reader", age)
	case reasonNotAssessed:
	}
	return "no sample shows the readers and the depth"
}
