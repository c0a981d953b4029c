// Package estate sends one request to the daemons of many queue managers, for the commands that take
// --members and for the console's table of members.
//
// Ask is the shell. It works on a bounded number of members at a time, and gives each daemon a time limit.
// It first reads the daemon's status, so a server that is not a daemon, or the daemon of another queue
// manager, never receives the request itself. A highly available queue manager has several daemons: Ask
// asks all of them, and Answer picks the best informed one.
//
// NewTable is pure: it turns the answers to ReadFacts into the table of status --members and of the console.
//
// Text from a member is data. Errors are cut to a bounded length here; callers escape them for their medium.
//
// Ask starts one goroutine for each daemon that it is asking, and waits for them.
package estate
