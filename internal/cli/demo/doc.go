// Package demo runs the demo: three embedded queue managers on loopback TCP in a temporary folder, and
// applications that put and read requests over real sockets. A reader dies twice under the same traffic: first
// while no daemon runs, and then beside the real daemons. The demo compares the waits, and checks that every
// request is read exactly once, and that each rule of examples/rules.yaml acts once.
// Only the applications and their operators are simulated.
//
// With Options.Keep a playground follows: the traffic continues, a visitor breaks readers and edits rules from
// a second terminal, and the demo prints the daemons' actions and alerts.
//
// Run owns one goroutine for each daemon, journal and reader, for the sender and for the alerts, and waits for all of them.
package demo
