// Package consumers shows the readers of a queue in the whole cluster. A queue manager knows only its own
// readers, so the package queries every queue manager with an instance, through an Ask function that the
// caller supplies. Readers are counted from open handles, never from a running total.
//
// The package sends only DISPLAY commands. It starts one goroutine for each instance and waits for them.
package consumers
