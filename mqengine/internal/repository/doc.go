// Package repository is a queue manager's knowledge of its clusters, as a pure state machine. A full
// repository knows all objects of a cluster; a partial one knows those that its applications use.
//
// The package models publications with sequence numbers and lifetimes (27, 30 and 60 days),
// subscriptions on first use, automatic cluster-sender definitions, SUSPEND, REFRESH and
// RESET, and the temporary name of a full repository that has not answered yet. It neither
// routes nor sends messages: its commands are payloads that the owner sends as messages.
//
// Beyond MQ, a repository keeps a numbered log of changes (changelog.go), and catches up after
// a start (catchup.go).
//
// There are no goroutines, clock or I/O. Each call takes the time and adds its results to
// Effects; NextDeadline is the time of the next Tick.
package repository
