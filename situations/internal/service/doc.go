// Package service has the decisions of an availability rule about the local instance of a queue: whether it is served,
// and when it is lowered, emptied, tried and restored. It is pure. T is the rule's max_wait; Limits names each
// threshold that follows from it.
//
// Between samples, a pulse asks each second for the queues without a reader. It requests a sample when a steady reader
// has left or returned, and marks the row. A Quick rule acts on these marks. With `to_idle`, the pulse also marks
// messages that wait while another instance has idle readers (outpacing.go, overruns.go).
//
// Each sample passes four steps:
//
//  1. Read takes the values from a row (reading.go). DoubtsOf asks the sampler for evidence where they are ambiguous.
//  2. Assess updates the Backlog, the reader's Habit and the Stall, and finds a Reason and a state: unserved, behind, busy
//     or keeps up (assessment.go). The Tracker adds two faults that the ages do not show: a reader that passes its
//     messages to the backout queue (rejects.go), and messages that readers hold without a commit (held.go).
//  3. Tracker.Judge finds a problem if the instance is unserved, or is behind beside a better one (judge.go, compare.go).
//     Tracker.Spared has the reason if lowering would not help, or a Trial runs.
//  4. Package situations confirms the problem, by default with a second sample, and then lowers the instance unless it
//     is spared. stage.go decides when one sample is enough, when messages move and the alert fires, and when the
//     restore needs no second sample.
//
// No other package derives a verdict on the local instance. Callers without a Tracker use AssessRow, and callers with
// newer values than the sample's use AfterLook (verdict.go).
package service
