package ruleversion

// Traits are the behaviours that depend on the version. Version 1 has none of them.
type Traits struct {
	// JudgesService is set if an availability rule recognizes readers that hang, poll or fall behind.
	// Otherwise it looks only at IPPROCS.
	JudgesService bool
	// NeedsServedInstance is set if only a served instance justifies lowering another.
	NeedsServedInstance bool
	// ActsOnTriggered is set if an availability rule may act on a triggered queue.
	ActsOnTriggered bool
	// AlertsByDefault is set if an availability rule alerts without the key alert.
	AlertsByDefault bool
	// ReportsOverruling is set if a manual change to a lowered instance is reported as a gap in the queue's protection.
	ReportsOverruling bool
	// ShortGrace is set if the default start-up grace is two sample intervals.
	ShortGrace bool
	// LargeBudget is set if limits.budget has the larger default, and moves do not count against it.
	LargeBudget bool

	// MovesPromptly is set if redistribution runs start at once, concurrently and without default limits. A run
	// that ended early then does not delay the next one.
	MovesPromptly bool
	// ChecksTargets is set if messages move only to instances that the peers' reports do not rule out.
	ChecksTargets bool
	// WaitsForRoom is set if a run fills a target only to half of its MAXDEPTH, and then waits.
	WaitsForRoom bool
	// MovesOffPatterns is set if messages move off IBM MQ queues that the rule matches only by a pattern.
	MovesOffPatterns bool
	// AliasNeedsAddress is set if messages move off a clustered alias only with the key address.
	AliasNeedsAddress bool
	// SkipsEmptyQueue is set if no run starts while the sample shows no messages.
	SkipsEmptyQueue bool
	// TestRowsFollowMoves is set if the rows of a rule test must omit the messages that have moved.
	TestRowsFollowMoves bool
}

// Of returns the traits of a version. Version 0, which manual requests also use, is treated as version 1.
func Of(version int) Traits {
	if version < 2 {
		return Traits{}
	}
	return Traits{
		JudgesService: true, NeedsServedInstance: true, ActsOnTriggered: true, AlertsByDefault: true,
		ReportsOverruling: true, ShortGrace: true, LargeBudget: true,
		MovesPromptly: true, ChecksTargets: true, WaitsForRoom: true, MovesOffPatterns: true,
		AliasNeedsAddress: true, SkipsEmptyQueue: true, TestRowsFollowMoves: true,
	}
}
