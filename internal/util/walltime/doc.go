// Package walltime converts the dates and times that a queue manager displays. They have no zone, so one text stands
// for two moments in the hour that repeats when summer time ends.
package walltime
