// Package hops remembers the backed-out messages that `backed_out: once` has moved, so that none moves twice.
//
// A move resets a message's backout count, and must change nothing else in it. So the message cannot show that it
// has had its hop. Instead, each daemon lists the messages that it moves, and a message that is on the list of any
// instance stays.
//
// List is pure. Store keeps one file for each queue, and starts no goroutine.
package hops
