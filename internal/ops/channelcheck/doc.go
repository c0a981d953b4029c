// Package channelcheck tests the cluster channels over which messages would move, and remembers those that are closed.
//
// Behind a gateway, no message passes between two instances until the first move, so the status of that channel shows
// nothing. A ping does, but it occupies IBM MQ's command server. Only protect and doctor may therefore start a test,
// never a loop of the daemon.
package channelcheck
