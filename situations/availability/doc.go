// Package availability makes the decisions of an availability rule about the local instance of a queue: whether it is served,
// and when it is lowered, emptied and restored. It is pure. Limits names each threshold that follows from max_wait.
//
// Each sample grades the instance: it keeps up, is busy, is behind or is unserved. The first two count as served. The
// grades move the instance between these states:
//
//	                   behind or              confirmed            only new messages
//	                   unserved                                    can show a recovery
//	in the balancing ────────────► suspected ──────────► lowered ──────────────────────► on trial
//	       ▲                           │                  │   ▲                           │    │
//	       │                           │                  │   └─── no reader gets them ───┘    │
//	       └────── served again ───────┴──────────────────┴─────── a reader gets one ──────────┘
//
// To lower an instance is to change its CLWLPRTY, CLWLRANK or PUT, so that the cluster sends it no messages. A trial sets
// that value back for a while. An instance with a confirmed problem is spared, which means not lowered, while no other
// instance is better.
//
// Each sample passes four steps:
//
//  1. Read takes the values from a row (reading.go). DoubtsOf asks the sampler for evidence where they are ambiguous.
//  2. Assess updates the Backlog, the ReaderPattern and the Stall, and finds the grade and its Reason (assessment.go).
//     Messages that expire early shorten the limits (expiry.go), and page if they are lost (expiry_loss.go).
//     The Tracker adds two faults that the ages do not show: a reader that passes its messages to the backout queue
//     (rejects.go), and messages that readers hold without a commit (held.go).
//  3. Tracker.Judge finds a problem if the instance is unserved, or is behind beside a better one (judge.go, compare.go).
//  4. Package situations confirms the problem, by default with a second sample, and lowers the instance. stage.go
//     decides when one sample is enough, when messages move, and when the alert fires. trial.go decides on trials.
//
// Between samples, the pulse asks each second for the queues without a reader. It requests a sample when a steady reader
// has left or returned, and marks the row. The keys `to_idle` and `max_job` add marks of their own (to_idle.go, max_job.go).
//
// Each lowering by `to_idle` is published to the cluster, so the key backs off (to_idle.go). With a max_wait of T:
//
//   - A lowering within T of the last one lasts at least T/4. That length doubles with each repeat, up to 2T.
//   - A reader that never looks idle gets its first trial after T/4 at the earliest. While every reader has an
//     uncommitted message, the trial begins only 10T after the alert.
//   - Six lowerings pause the key until 30T after the last one. A lowering counts three times if the other instances
//     could not take the load. It does not count if it has lasted 2T and raised the alert.
//
// With `by: priority`, an instance that is 75 % full, and unserved or still growing, is lowered for one that is emptier by
// a tenth of MAXDEPTH. It is restored once the other one is as full (room.go).
//
// No other package derives a verdict on the local instance. Callers without a Tracker use AssessRow, and callers with
// newer values than the sample's use AfterLook (verdict.go).
package availability
