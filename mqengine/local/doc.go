// Package local is the protocol between a queue manager and its local applications, as described
// in PROTOCOL.md: the codec of frames, the interface Conn, and its client. The embedded queue
// manager serves the protocol on qm.sock. A Port carries the calls of a Conn: over a socket
// (SocketPort), or into the mailbox of a queue manager in the same process.
//
// The package corresponds to the local bindings of the MQI, without IBM's wire format. It does
// not carry out the calls, and does not link the store.
//
// A SocketPort owns one goroutine that reads the replies which no caller reads itself, and one
// for each watch. Leave and Close wait for them.
package local
