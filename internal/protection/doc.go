// Package protection predicts whether a daemon would keep the messages of a queue flowing if its readers
// died now. Judge returns the protection state of each queue, and the reason and remedy for each gap. The
// doctor command, the status and the metrics all use it.
//
// Judge asks the real guards, through decide.Prospect, whether they would allow an action. This package
// finds the cause and the remedy, and adds the cases in which an allowed action would not help. daemon.go
// checks the daemons, lever.go checks that an instance can be taken out of the balancing, and move.go that
// its messages can be moved.
//
// The package does no I/O.
package protection
