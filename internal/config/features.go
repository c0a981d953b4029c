package config

import "time"

// Features are the differences between the kinds of connection. Code asks for the feature that
// it depends on, so only this file maps kinds to features.
type Features struct {
	// Careful means that the queue manager is assumed to run in production. The daemon only observes unless
	// its file allows actions, its default times are longer, and it needs more evidence to act.
	Careful bool
	// Acceptance means that situationd accept should test the installation before the daemon acts.
	Acceptance bool
	// Lease means that daemons on several hosts may reach the queue manager. They store the
	// lease and the lowered values in the queue manager.
	Lease bool
	// Lock means that the connection can hold the lease as an exclusive open, without renewing it.
	Lock bool
	// Reapply means that startup scripts may undo a lowering whenever the queue manager starts,
	// so rules must lower again.
	Reapply bool
	// Messages means that the connection can get, put and move messages.
	Messages bool
	// Pulse means that a command is cheap enough to look for queues without a reader each second.
	Pulse bool
	// Helper means that the connection runs through the helper process situationd-mqi.
	Helper bool
	// Subscribes means that a sample makes the queue manager subscribe to cluster queues, so
	// their instances become known a little later.
	Subscribes bool
	// AllQueues means that a sample holds every queue, not only those that rules watch.
	AllQueues bool
	// SampledMetrics means that metrics come from samples, and a scrape runs no command.
	SampledMetrics bool
	// OwnerTokens means that handles show the owner token of their connection. Without this
	// feature the daemon recognizes its own handles by the application name.
	OwnerTokens bool
	// IdleTimes means that the queue manager reports when each reader last tried to get a message.
	IdleTimes bool
	// RulesStopConnections means that the configuration file can allow rules to end connections.
	RulesStopConnections bool
	// ChangeLog means that the queue manager has DISPLAY CLUSLOG.
	ChangeLog bool
	// CheapDisplays means that periodic DISPLAY commands for all channels cost next to nothing.
	CheapDisplays bool
	// BuiltinCommands means that this program provides runmqsc, dspmq and the other commands.
	BuiltinCommands bool
	// SampleTimeout limits one sample. If it is 0, the limit follows from the intervals of the rules.
	SampleTimeout time.Duration
}

// Features returns the features of the queue manager's kind of connection.
func (q *QueueManager) Features() Features {
	if !q.Connect.IBM() {
		return Features{
			Messages: true, Pulse: true, Subscribes: true, AllQueues: true, OwnerTokens: true, IdleTimes: true,
			RulesStopConnections: true, ChangeLog: true, CheapDisplays: true, BuiltinCommands: true,
		}
	}
	library := q.Connect == MQI
	return Features{
		Careful: true, Acceptance: true, Lease: true, Reapply: true, SampledMetrics: true,
		Messages: library, Pulse: library, Helper: library, Lock: library, Subscribes: library,
		// A busy queue manager may need longer than one interval, and a late sample is better than none.
		SampleTimeout: max(30*time.Second, q.RunMQSC.Timeout),
	}
}
