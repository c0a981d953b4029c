// Package protection predicts whether a daemon would keep the messages of a queue flowing if its readers
// died now. Judge returns the protection state of each queue, and the reason and remedy for each gap. The
// doctor command, the status and the metrics all use it.
//
// The guards themselves say whether they would allow an action, through actions.Prospect. This package finds the
// cause and the remedy, and adds the cases in which an allowed action would not help. daemon.go covers the daemons,
// lever.go taking an instance out of the balancing, and move.go moving its messages.
//
// The package does no I/O.
package protection
