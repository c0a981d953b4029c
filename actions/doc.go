// Package actions carries out intents. It sets attributes, moves messages, runs programs and MQSC
// commands, calls webhooks, and writes each attempt to the journal.
//
// # Where to start
//
//  1. Implement [QueueManager], which sets and reads attributes.
//  2. [statedb.Open] opens the state file, and [journal.Open] the journal.
//  3. [New] returns an [Engine] with these three. The other [Options] add moves, programs, webhooks and guards.
//  4. Make the engine the sink of a [situations.Runner], and call Run on both.
//
// The function Example in example_test.go takes a queue without a reader out of the balancing in this way.
//
// # Design
//
// Deciding is the job of the pure package decide. From an action, the newest sample and the time,
// it returns one of three results: act, nothing to change, or held by a guard. Acting is the job of the
// Engine, which has one worker for each busy queue. Package statedb stores the state in state.db.
//
// The runner of package situations passes confirmed intents to Engine.Dispatch and every sample to
// Engine.Observe. The two packages agree on these rules:
//
//   - An intent replaces the unfinished intents of the same situation and item. An intent without
//     actions only reports that the edge reversed.
//   - In each tick the runner stores the intents, then calls Dispatch, then calls Observe. It also
//     calls Observe for samples that decide no edge, such as those at the start and after the grace.
//   - The runner calls Engine.UseRules before its first sample and before each reload. The engine then revises the
//     unfinished intents with package revise, and restores the values that their rules no longer set.
//     The runner sends the value changes and moves that an open item has gained, in an intent with situations.ReasonGained.
//   - Observation.At is the time of the request, not of the answer. A sample that was requested before
//     one of the daemon's changes ended may not show that change.
//
// The package contains no code that connects to a queue manager. It uses the interfaces in ports.go.
//
// The intents of rules with `observe: true` go to a second engine inside the first one; see
// engine_observer.go.
//
// Most file names begin with their part. A part never calls one above it:
//
//	engine      accepts intents, samples and requests
//	workers     choose the next step of each target
//	reconciler  compares the records in the queue manager with the state, the rules and each sample
//	executor    records that an attempt begins, acts without the lock, and settles the result
//	state       the data of the four parts below
//	outbox      unfinished intents; outbox_entry_state.go has their states and invariants
//	ownership   changed values, their previous values, and the rules that hold them
//	guards      the newest sample, budget, holds, breakers, and the lowerings that peers see
//	runs        runs that move messages
//
// The last four share one lock, because most decisions read several of them and one transaction stores them all.
//
// The other subpackages contain the journal (journal), and the programs that rules run (program).
//
// Some exported names here, in the subpackages and in package redistribute are shorter than their meaning:
//
//   - Out is a lowering in force, and Update.In lists those that have ended. Out.Restored and DB.Restore
//     refer to rebuilding the state from the journal or a record; neither sets an attribute back.
//   - Standing is a changed value that is not restored yet. Holder is a rule that shares a claim.
//   - Flight is an attempt that has started and has no stored result.
//   - Hold is one reason why an action is blocked. PersonHold is a person's order to leave queues alone.
//   - Keeper writes the records to the queue manager. Careful turns on the extra guards for IBM MQ.
//   - Trip is a tripped breaker.
//   - Left counts the messages that a run did not deliver; as an outcome, messages remain on the queue.
//   - Landing is a run that ended with messages in transit, and redistribute.Fate counts moved messages by outcome.
//   - Look is one reading of a queue or of the peers. Horizon is the last position that a run may move.
//
// Engine.Run owns all goroutines of the package and waits for them.
package actions
