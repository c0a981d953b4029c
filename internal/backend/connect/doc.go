// Package connect opens connections to queue managers. It turns the queue_manager section of a
// configuration file into a Dialer, for each of the five values of connect. The daemon and its tools
// open no connection in another way.
//
// A Dialer opens single connections. backend.Link keeps one open and reconnects.
package connect
