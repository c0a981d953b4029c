// Package judgement decides, for each watched item and for the daemon: its state, whether a person is needed, what
// has happened, what was done, and the next step. The status, the console, the alerts and the metrics only render the
// result, so they use the same words for the same state.
//
// The judgement begins with the outcome: late messages need a person, whatever the cause. An unknown state is never
// good. judge.go has the states, headline.go the conclusion about the daemon, and alerts.go what the Alertmanagers
// get. problem.go, response.go and remedy.go have the three sentences about an item.
//
// Package protection answers the other question: what would happen if a reader failed now.
//
// The package is pure.
package judgement
