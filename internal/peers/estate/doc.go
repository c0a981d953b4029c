// Package estate sends one request to the daemons of many queue managers, for the commands that take
// --members and for the console's table of members.
//
// Ask does the network I/O. It queries a limited number of members at a time, with a timeout for each daemon.
// It first reads the daemon's status, so a server that is not a daemon, or the daemon of another queue
// manager, never receives the request itself. A highly available queue manager has several daemons: Ask
// queries all of them, and Answer picks the best informed one.
//
// NewTable and SiteMembers do no I/O. They turn the results of ReadFacts into the table of members, and into the
// input for the table of the site, which package triage decides. Rounds shares these results among open pages.
//
// Text from a member is untrusted. This package truncates error messages, and callers must escape them for
// the terminal or for HTML.
//
// Ask starts one goroutine for each daemon that it queries, and waits for them. A round of Rounds may outlast the
// call that began it; Close waits for it.
package estate
