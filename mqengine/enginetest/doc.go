// Package enginetest simulates clusters of queue managers. It runs the real cores (qmgr.Machine and the
// packages below it, and store.Memory) on virtual time in one goroutine. A single seed controls the disks,
// the network, the operators and the applications. A run has 3 to 30 queue managers in one cluster or in
// two overlapping clusters.
//
// A run injects these faults:
//
//   - crashes between any two effects, which lose unsynced data
//   - links that are cut, are slow, stall in one or both directions, or break and lose frames in flight
//   - a partition of the cluster, and a host that falls silent
//   - disks that are slow, stalled or full
//   - clocks that differ and jump forward
//
// Meanwhile operators alter definitions, define and delete instances, stop channels, run SUSPEND, REFRESH
// and RESET, and make members leave and join. Applications connect and disconnect. They put single messages,
// units of work and groups: bound, unbound or addressed to a queue manager, with priorities and expiry.
// Then all faults are healed, and a member loses its disk and is rebuilt, with or without messages in doubt.
// Some runs simulate another month.
//
// The simulation checks that:
//
//   - no acknowledged message is lost, and no message arrives twice, after a backed-out put or after expiry
//   - messages stay in order per path and priority, and higher priorities come first
//   - units of work are atomic, groups stay together, and bound messages reach their destination
//   - the workload rules allow every destination choice that the oracle recomputes
//   - only messages that return to a queue make it exceed MAXDEPTH
//   - a rebuilt member needs a RESOLVE only for applications' messages, and none is sent twice without one
//   - at the end, every member's repository matches the owners' definitions and no message is left
//
// The same seed produces the same run, event for event. Result.Hash covers every event and effect. If two
// runs of a seed differ, a core depends on something other than its arguments.
//
// Some things are not covered. The oracle does not recompute the choices made during reallocation, and does
// not predict which allowed destination is next; the tests of package workload do that. Clocks never jump
// back, because the shell (the I/O layer around the core) slows them instead. Message bodies are short.
//
// Only tests import this package. It starts no goroutines outside its own tests.
package enginetest
