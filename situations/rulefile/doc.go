// Package rulefile reads rule files into a rule.Set, and reports each mistake with its position and its fix.
//
// Load first reads each file on its own, and then checks all situations against each other. Limits bound the time
// and memory that any input can take. The package is pure: the caller supplies the content of the files.
//
// A flaw is an error in a rule that is valid, but can never do what it says. Load returns such rules too, and package
// rulecheck decides whether a daemon runs them.
//
// Files:
//
//	load.go keys.go limits.go   a file and its version, the table of keys, and the limits of all files together
//	situation.go                one situation
//	availability.go             the short form, which expands to situations
//	watch.go timing.go          watched items; the keys sample, for and act_again
//	formulas.go macros.go       formulas and texts; named lists and macros
//	conditions.go               until, maintenance, guard, expect and served
//	actions.go commands.go      actions; their programs, MQSC commands and webhooks
//	alert.go probes.go          alerts and probes
//	lint*.go                    flaws and warnings of one situation
//	check*.go                   checks across situations
package rulefile
