// Package incident turns the symptoms that daemons report into the few lines that a person reads: what happened and
// since when, what situationd did, and the next step.
//
// Group sorts symptoms into incidents by queue manager and subject. The status, the console and the alerts render
// its result. A Tracker follows the incidents of one daemon, and returns the lines for its journal.
//
// The sentences come from tables: fault.go and readers.go for the fault, and remarks_table.go for the work of situationd
// and its obstacles. Tell renders them for one object, and Notes for alerts. quotes.go folds the texts that have no code:
// summaries of rules, warnings, and the words of other releases.
//
// The package is pure.
package incident
