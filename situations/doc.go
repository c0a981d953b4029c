// Package situations evaluates rule files. Each sample gives every watched item a verdict, such as true or
// false. A change of the verdict that lasts long enough becomes an edge: open or clear. Each edge becomes an
// intent, the list of actions to carry out. The terms are those of IBM Tivoli Monitoring's situation editor;
// the names in formulas are those of MQSC.
//
// Formulas over one row, sampling interval, persistence, distribution, display item, Until and
// actions come from Tivoli. Unlike in Tivoli, an unknown value is a verdict of its own, clearing can
// need several samples too, edges survive restarts and reloads, and changes can be restored.
//
// Everything except the runner (run*.go) is pure: no clock, no goroutines, no I/O. The package never
// contacts a queue manager: it gets observations from a Source and passes intents to a Sink. A
// Runner works in the goroutine that calls Run.
//
// Files:
//
//	load*.go keys.go version.go         rule files to rules, and the table of keys
//	check*.go problem.go                checks across rules; findings
//	availability.go print.go            the short form; printing of rules
//	formula*.go attributes*.go          conditions over one row
//	series.go refs.go                   earlier samples and other situations in formulas
//	changes.go                          the differences between two rule sets
//	observing.go                        rules that only observe
//	probe*.go                           probes, and the items that their programs print
//	until.go maintenance.go expect.go   other conditions
//	served.go                           the hours in which readers are expected
//	service*.go relapse.go              whether an instance is served, and the stages of an outage
//	watch*.go schedule.go               watched items, and the times of samples
//	machine.go state.go verdict.go      the state machine of one item, and its stored form
//	evaluator.go tick.go                all items of a queue manager, evaluated per sample
//	run*.go status.go                   the runner and its reports
//	ruletest*.go                        tests of rules
//
// Two rules apply everywhere. An unknown verdict changes nothing. A decision counts only once it is stored,
// and intents are passed on only after that.
package situations
