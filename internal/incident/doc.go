// Package incident turns the symptoms that daemons report into the few lines that a person reads: what happened and
// since when, what situationd did, and the next step.
//
// Group sorts symptoms into incidents by queue manager and subject. The status, the console and the alerts render
// its result. A Tracker follows the incidents of one daemon, and returns the lines for its journal.
//
// The package is pure.
package incident
