// Package mqengine is an embedded queue manager that models IBM MQ: queues, units of
// work, MQSC commands, channels and clusters. [NewMemory] starts one for a test,
// [NewCluster] starts several that form a cluster, and [Create] and [Start] make one that
// keeps its messages in a folder. docs/engine/library.md shows how to test an application.
//
// # Inside
//
// The package wraps the state machine in package qmgr, which does no I/O. It owns the actor and its
// mailbox, the store and its committer, network links, the socket for local applications, the folder's
// lock and the error log.
//
// A call goes through these steps:
//
//  1. A Conn (package local) passes the call to the mailbox, directly (localport.go) or
//     over qm.sock (dial.go, session.go, local/PROTOCOL.md).
//  2. The actor (actor.go) takes all waiting events, steps the machine for each, and turns
//     the effects into one turn (turn.go). Message bodies come from the body table
//     (bodies.go) or from the store (bodies_ahead.go).
//  3. The committer of the store makes the turn durable.
//  4. Only then does release.go send replies, frames (links.go) and samples, so that nothing
//     outside depends on a record that a power failure could lose.
//
// The package corresponds to MQ's execution controller, agents, listener, command server and
// control commands (crtmqm, strmqm, endmqm, dspmq, dltmqm). It has no client channels.
//
// Start creates the goroutines of a QueueManager: supervisor, actor, committer, a disk monitor, and one for
// each listener, link and local connection. All have ended when Done is closed. Locks are held briefly and
// never nested, except that the watch hub locks a watcher while it holds its own lock.
package mqengine
