package availability

import (
	"cmp"
	"time"

	"github.com/situationd/situationd/situations/rule"
)

// ageRounding is the error of a difference between ages, which have whole seconds.
const ageRounding = time.Second

// Limits are the thresholds that follow from a rule's max_wait.
type Limits struct {
	MaxWait time.Duration
	// AgesCount is false under `behind: ignore`, and for a rule without max_wait.
	AgesCount bool
	// HalfFullCounts is set if a half-full queue is behind.
	HalfFullCounts bool

	// BackoutWait is the length of an outage from which backed-out messages move. It is 0 unless the rule has
	// `to_idle` and `backed_out: once`.
	BackoutWait time.Duration

	// Busy is the wait from which an instance has no capacity to spare.
	Busy time.Duration
	// Behind is the usual wait from which an instance is behind, or unserved if nothing was got in that time.
	Behind time.Duration
	// FullStall is the time without a get after which the reader of a half-full queue hangs.
	FullStall time.Duration
	// StallReported is the length of a stall after which the peers' reports would show that they share it.
	StallReported time.Duration

	// LeftoverAge is the least age of a leftover.
	LeftoverAge time.Duration
	// SlowQueueTime is the QTIME from which the readers are seen to get old messages, instead of skipping them.
	SlowQueueTime time.Duration
	// RecentGet is how long ago a reader in a loop of backouts can have got its message.
	RecentGet time.Duration
	// MisleadingAge is how much MSGAGE must exceed the wait before the peers are asked to ignore it.
	MisleadingAge time.Duration

	// ExpiryMemory is how long the life of the messages counts after the last browse that showed it.
	ExpiryMemory time.Duration
	// LossPage is how long a message that has expired unread counts as late.
	LossPage time.Duration
	// SecondLook is the usual time until an extra sample.
	SecondLook time.Duration

	// LongConnection is the length of a connection that is too long for one poll, unless the reader has a backlog.
	LongConnection time.Duration
	// LongestPoll is the length of a connection after which even a reader with a constant backlog counts as staying.
	LongestPoll time.Duration
	// UnseenConnection is how long a reader can be connected before a sample shows it.
	UnseenConnection time.Duration
	// UnseenJob is how long a reader that gets outside syncpoint may be working after its last get.
	UnseenJob time.Duration
	// PeriodStep is the unit of a polling period. Rounding up gives the reader some slack, and keeps the stored state
	// from changing at each poll.
	PeriodStep time.Duration
	// LatePoll is the longest absence that one long poll excuses, and the longest wait for a poll on trial.
	LatePoll time.Duration
	// LongestPeriod is the longest polling period that leaves time to move the messages after a missed poll.
	LongestPeriod time.Duration

	// CrashLoopGap is the time after a reader's restart within which another failure shows a crash loop.
	CrashLoopGap time.Duration
	// RestartMemory is how long restarts are counted after the last one.
	RestartMemory time.Duration

	// ShortestLowering and LongestLowering bound ToIdleState.MinLength.
	ShortestLowering, LongestLowering time.Duration
	// IdleCheckTimeout is the time without an idle check, here or on a peer, after which `to_idle` gives up a lowering.
	IdleCheckTimeout time.Duration
	// BudgetRenewal is the time after the last lowering at which the budgets of `to_idle` and `max_job` are renewed.
	BudgetRenewal time.Duration

	// RejectMemory is how long rejects, and gets without rejects, count after the last one.
	RejectMemory time.Duration
	// FailureReported is the length of a reader's failure after which the peers' reports would show that they share it.
	FailureReported time.Duration
	// ShortJob is the length up to which a job counts as far shorter than MaxWait.
	ShortJob time.Duration

	// TrialDelay is the time until the first trial.
	TrialDelay time.Duration
	// UncommittedTrialDelay replaces it during a lowering by `to_idle`, while each reader seems to have an uncommitted get.
	UncommittedTrialDelay time.Duration
}

// LimitsOf returns the limits of a rule. Without a max_wait, they have the default and ages do not count.
func LimitsOf(maxWait time.Duration, ignoreAges bool) Limits {
	t := cmp.Or(maxWait, rule.DefaultMaxWait)
	return Limits{
		MaxWait:        t,
		AgesCount:      maxWait > 0 && !ignoreAges,
		HalfFullCounts: true,

		Busy:          t / 4,
		Behind:        t / 2,
		FullStall:     t / 12,
		StallReported: t - t/4,

		LeftoverAge:   t / 4,
		SlowQueueTime: t / 4,
		RecentGet:     t / 4,
		MisleadingAge: t / 4,

		ExpiryMemory: 2 * t,
		LossPage:     t,
		SecondLook:   t / rule.SamplesPerWait / 5,

		LongConnection:   t,
		LongestPoll:      10 * t,
		UnseenConnection: t / rule.SamplesPerWait,
		UnseenJob:        t / 2,
		PeriodStep:       t / 12,
		LatePoll:         t - t/4,
		LongestPeriod:    t - t/rule.SamplesPerWait,

		CrashLoopGap:  t / 2,
		RestartMemory: 10 * t,

		ShortestLowering: t / 4,
		LongestLowering:  2 * t,
		IdleCheckTimeout: t / 4,
		BudgetRenewal:    30 * t,

		RejectMemory:    10 * t,
		FailureReported: t / 2,
		ShortJob:        t / 4,

		TrialDelay:            t,
		UncommittedTrialDelay: 10 * t,
	}
}
