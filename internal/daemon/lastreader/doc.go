// Package lastreader remembers the application that last had each queue open for input. A queue manager forgets
// a handle when it closes, so only earlier samples can name the application that died.
//
// The Tracker stores its data in a small file, to keep it across a restart of the daemon. It misses a reader that
// opens and closes a queue between two samples. The caller owns the goroutine of Run.
package lastreader
