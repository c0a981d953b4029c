// Package store keeps the durable data of a queue manager: records (objects, channel sequence
// numbers, the repository), message headers and message bodies. One unit of work, or a channel's
// sequence number with its messages, is one atomic, synced batch. The package replaces MQ's
// recovery log and queue files; there is no linear logging and no media recovery.
//
// Pebble is the store on disk. Memory behaves the same, crashes included, for the simulator;
// both pass the tests in storetest. A Committer lets many units of work share one sync.
//
// The Committer owns one goroutine, and Close waits for it to exit. The database's goroutines exit in
// Pebble.Close.
package store
