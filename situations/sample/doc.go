// Package sample has the data of a sample. An [Observation] has one [Row] for each watched item, such as a queue or a
// channel. A row has the item's attributes, the other instances of a cluster queue, and their daemons' reports.
//
// Package internal/sampler takes the samples, and package situations evaluates them. A row is stored with its intent in
// state.db, and in the log of samples, so its JSON form must stay readable.
//
// The package is pure.
//
// Files:
//
//	observation.go                a sample and its rows
//	item.go names.go              groups, items, names and patterns
//	attributes*.go blank_ages.go  the tables of the attributes that formulas and texts may use
//	loaded.go                     reads the attributes of a row through those tables
//	instances.go peer_report.go   the other instances of a cluster queue, and their daemons' reports
//	views.go entrances.go         a queue as its senders see it; the aliases and gateways that lead to it
//	evidence.go                   the results of pulses and closer looks
//	host.go                       the daemon's host and the probes
//	lever.go                      the verbs of actions, and the attributes that they set
package sample
