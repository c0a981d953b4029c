// Package simtest runs whole clusters with their daemons. The queue managers come from the simulator in
// mqengine/enginetest, which runs the real state machines on simulated disks and links. Each has a complete
// daemon from package daemon: polled rule files, the situation runner, the action engine with its journal and
// state on a real disk, the mover and its ledger, and HTTP to peers and Alertmanagers. Only sockets and programs
// are replaced.
//
// A run has one seed and one testing/synctest bubble, so time is virtual. One goroutine, the driver, steps the
// simulator event by event. After each event that reaches a daemon, it waits until the daemons are idle, and then
// serves their requests in a fixed order. A seed repeats a run as far as the daemons' goroutines are scheduled
// the same way.
//
// During a run:
//
//   - messages are put, and readers start, stop and die;
//   - queue managers crash between any two effects, and their clocks jump;
//   - daemons are killed at any time, including between any two disk writes, and hosts lose power;
//   - a daemon's clock jumps forward or back between two of its lives;
//   - rule files change, sometimes to broken ones;
//   - operators alter, define, delete, hold, release and revert;
//   - links are cut, peers and Alertmanagers do not respond, and journals cannot be written.
//
// Then all faults end and the readers return. These conditions must hold (see check_test.go and model_test.go):
//
//   - Every message was read once.
//   - Every lowering has a synced journal line. Each edge lowers once, unless a guard, an operator or a crash of
//     the queue manager raised the queue in between.
//   - Each lowering of PUT or rank left another available instance, as far as that daemon knew.
//     Daemons with peers never lowered all instances.
//   - Restoring never overwrote an operator's value that the daemon had seen.
//   - Without readers and faults, the changes stop, every priority is lowered, and each other queue keeps an
//     instance.
//   - A lowering came at least two intervals after the raising, and within the budget (not counting the seconds
//     spent asking peers).
//   - Once the readers are back, the daemons restore their changes, breakers close, and nothing changes any more.
//   - Every attempt in the journal has an end, in_doubt after a crash, and the counts of a move match the queue
//     manager's replies. Lines lost to a full disk or a power failure are excused, and so are deleted queues.
//
// Two things are not simulated. The clock of a running daemon does not jump, because a bubble has only one clock and no
// monotonic one. Programs are not real processes; package actions tests them.
//
// The driver owns all other goroutines and waits for them.
package simtest
