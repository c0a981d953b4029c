// Package samples keeps the durable state of a queue manager's queues, and tracks which queues changed after a
// revision. A sample of all queues therefore needs no call to the machine. The engine and the simulator publish
// the queues that a turn changed.
//
// The package does not notify watchers; the publisher does. It has no goroutines.
package samples
