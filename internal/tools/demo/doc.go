// Package demo runs the demo: three embedded queue managers on loopback TCP in a temporary folder, two of
// them hosted by daemons, and applications that put and read messages over real sockets. It checks the result
// at the end. The daemons are the real ones; only the applications and their operators are simulated.
//
// Run owns one goroutine for each daemon and reader and one for the timeline, and waits for all of them.
package demo
