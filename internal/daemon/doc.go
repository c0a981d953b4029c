// Package daemon assembles and runs the daemon: the connection, the runner of the situations, the
// engine of the actions, the journal, the state, alerts, the port and daemon.sock. New validates the
// files and opens everything. Run works until its context ends or the hosted queue manager stops.
// Reload replaces the rules, and Close closes the parts in reverse order.
//
// daemon.go has that life cycle, and wire.go builds the parts in order. The other files begin with the name of their part:
//
//	folder, journal     the files that the daemon stores
//	rules               loading, reloading and dry runs
//	sampling            extra data in samples, and their timing
//	coordination, peer  the lease among the daemons of one queue manager, and the daemons of the others
//	checks, warnings    problems for the status; alerts sends those that need a person
//	server, api         the socket and the port; console, metrics and status answer their queries
//	operator, move      the requests of people; offline serves them while the daemon is down
//	accept              the daemon that `situationd accept` runs
//
// Rule files with errors never replace valid rules. The old rules stay active, and the status, the metrics
// and the log show the error.
//
// Run starts one goroutine for each part and waits for all of them.
package daemon
