// Package mqi reaches a real IBM MQ queue manager with IBM's own library, through local bindings or
// a client connection. The helper program situationd-mqi loads the library. This package starts the
// helper, exchanges frames with it over a socket pair, and reports why it exited.
//
// Dial returns a connection that offers the MQI calls. Runner is an ibmmq.Runner over such a
// connection: it sends DISPLAY commands as PCF inquiries to the command server, and everything else
// as Escape messages.
//
// One helper process serves one connection, so a call that hangs in the library affects only that
// connection. The process is killed, and the queue manager backs out its unit of work. The caller
// then connects again. A helper that is frozen for 30 s is killed too.
//
// A command fails if its replies exceed 128 MiB, and so does the sample that sent it.
//
// A connection owns its process, the goroutine that waits for it, and those of
// local.SocketPort; Disconnect ends all of them. A Runner has one more goroutine, which
// disconnects from a queue manager that is ending.
package mqi
