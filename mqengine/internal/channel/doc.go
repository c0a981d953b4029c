// Package channel implements the message channel agent as a pure state machine. A Sender (SDR, CLUSSDR) and a
// Receiver (RCVR, CLUSRCVR) move messages between two queue managers exactly once, even if either end crashes
// or the link breaks. The package models batches, sequence numbers, messages in doubt, heartbeats, silent
// partners, the disconnect interval, retries and channel states. It does not use IBM's wire format.
//
// There are no goroutines, clock or I/O: the owner calls Step(now, event) and NextDeadline.
package channel
