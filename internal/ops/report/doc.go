// Package report evaluates recorded samples and the journal: each queue's gaps, waits and outages, its real and
// simulated actions, and its next step.
//
// A gap is a time in which one instance of a queue was unserved while another was served, so finding one needs the
// timelines of all instances. Each daemon reduces its samples to a Part with such timelines. A Merger combines the
// parts into a Report, which can be written as CSV, as a rule file and as MQSC. Time without samples is unknown, and
// never a gap.
//
// The files gather*.go read the disk and the clock; the others are pure. The package starts no goroutine: a
// Service builds its parts in the goroutine that calls Run.
package report
