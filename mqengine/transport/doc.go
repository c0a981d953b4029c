// Package transport carries frames, byte strings of limited length, between two ends: over TCP
// for message channels, over a Unix socket for local applications, and in memory for tests. It
// corresponds to MQ's listener and the network part of its channel agents, without IBM's wire
// format. TLS is optional.
//
// Every link starts with a preface, so that a browser or port scanner on the wrong port causes one
// clear error. A link owns one goroutine, its writer, and Close waits for it. Reads happen in the
// caller's goroutine.
package transport
