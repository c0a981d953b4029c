// Package amqp is the AMQP 1.0 listener of a queue manager: its sockets, TLS and logins. The packages below it are pure:
// codec has the types and frames, message converts messages, protocol is the machine of one connection, and call has
// its requests to the queue manager. Topics, distributed transactions, link recovery and WebSockets are left out.
//
// Serve owns all goroutines, and waits for them. A connection has two: one reads frames, and the other takes the
// queue manager's replies and writes.
package amqp
