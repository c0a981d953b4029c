// Package triage determines, for each watched item and for the daemon: its state, whether a person is
// needed, the problem, the daemon's response, and the next step. The status, the console, the alerts and the
// metrics only render the result, so they use the same words for the same state.
//
// The outcome counts most: late messages need a person, whatever the cause. An unknown state is never good.
// judge.go has the states of the items, and findings.go all other problems, each of a kind that package catalog
// lists. headline.go has the conclusion about the daemon, and alerts.go the alerts for the
// Alertmanagers. stalls.go judges the messages that wait for cluster channels.
//
// fault.go decides the fault of an item. diagnosis.go adds its state now (remarks.go) and its obstacles (obstacles.go), as
// codes. Package incident has their sentences, and groups the results of symptoms.go for people.
//
// JudgeSite combines the reports of all members into one record for each queue, which every page and command prints.
// instances.go has one daemon's report, site_queues.go the records, site_readers.go their instances,
// site_protection.go their protection, and site_headline.go the conclusion. queue_brief.go has the top of a queue's page.
//
// Package protection answers a different question: what would happen if a reader failed now?
//
// The package is pure.
package triage
