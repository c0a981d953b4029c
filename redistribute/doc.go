// Package redistribute moves the waiting messages of a queue that is not served in time to other
// instances of the same cluster queue.
//
// # Where to start
//
//  1. Implement [Queue], which reads the queue's state and moves one unit of work.
//  2. Fill in a [Job] with that queue, a [Ledger] from [NewLedger], and the limits in [Rules].
//  3. [Job.Run] moves the messages. Its [Report] has their numbers, and the reason why the run ended.
//
// The function Example in example_test.go empties a queue in this way.
//
// # Design
//
// Plan is pure: it decides when a run starts, continues and ends. Job performs the run in units of
// work of Rules.UnitSize messages, several at a time if the Queue allows. After each unit it reads the
// queue's State with Queue.Look. Ledger records moved messages, so that a message that came back
// is not sent in a circle. The Queue does each unit of work, with the engine's MOVE or with gets and
// puts, and decides which messages stay.
//
// Moved messages keep their ids, priority, persistence, remaining expiry, properties and context. The
// order among instances is not kept. A group, or a segmented message, moves whole or stays.
//
// Pace (window.go) is pure too: it decides how many messages a target may hold, from looks at the target's queue.
// pace.go limits the rate of a run; report.go adds up the numbers of its report.
//
// With a max_wait of T, a target may hold the messages that it takes in T/12. It gets none once it has taken no message
// for T/6. A move must also shorten the wait, so the age of the target's oldest message decides which messages go there:
//
//	under T/12   messages of any age
//	up to T/2    messages that are at least twice as old
//	above T/2    messages that are at least ten times as old
//
// Messages that wait behind a reader, and are still in time, do not move to a target whose depth is rising.
//
// Job.Run starts one goroutine for each unit of work in progress, and waits for all of them.
package redistribute
