// Package peers implements both sides of the protocol between the daemons of a cluster.
//
// A Client polls each peer about the queues that both queue managers have, and keeps the last answer for
// samples, status and warnings (reports.go, marooned.go). Before a lowering it asks again, and passes the
// answers of the peers that can be witnesses (witnesses.go) to package actions, which counts them. A peer
// that does not answer is left out, and does not block an action.
//
// A peer is a url of the configuration file, or a target of a members file (roster.go). A member is polled only
// while the cluster shows an instance of a local queue on its queue manager (neighbours.go), and only
// an answer under that name counts.
//
// A Census asks all members for the queues that rules name and this queue manager lacks (census.go).
//
// A Reporter builds this daemon's own answers.
//
// A daemon of the last release can be a peer. One with an older apitype.Protocol is refused, and counts as silent.
// Each answer passes safejson.Decode, so its texts are safe to print.
//
// Run and each query start one goroutine for each peer that they ask, and wait for them. They bound the
// concurrent requests.
package peers
