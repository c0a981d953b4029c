// Package protect sets up the protection of queues on all members of a site.
//
// A Site is the side of the command: it asks the members, plans, and sends the steps of a change. A Member is the
// side of one daemon: it carries out the steps, and stores the rules. After each sample, its keeper prepares the
// instances that were reset, and its findings become warnings. Package setup has the pure decisions.
//
// The package starts no goroutines. The daemon calls Member.Run.
package protect
