// Package largeqm makes an embedded queue manager behave like a large or distant one of IBM MQ, for tests on virtual
// and on real time.
//
// Start adds queues, channels and client connections. A connection that passes through Attach gets a command
// server that runs one command at a time for all such connections, and takes time for each reply. Serve offers
// the same to other processes, which connect through the stand-in for IBM's library.
//
// benchmark_test.go measures real daemons on such queue managers; `.ci/soak large` runs it.
//
// A filter costs no time for the objects that it leaves out. The queue manager must not restart.
package largeqm
