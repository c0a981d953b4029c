// Package situations evaluates rule files. Each sample gives every watched item a verdict, such as true or
// false. A change of the verdict that lasts long enough becomes an edge: open or clear. Each edge becomes an
// intent, the list of actions to carry out. The terms are those of IBM Tivoli Monitoring's situation editor;
// the names in formulas are those of MQSC.
//
// # Where to start
//
//  1. [rulefile.Load] compiles rule files to a [rule.Set].
//  2. [New] returns a [Runner] for one queue manager. Its [Options] take the rules, a [Source] of samples, a
//     [StateStore] and a [Sink].
//  3. [Runner.Run] takes a [sample.Observation] at each interval, and passes each [rule.Intent] to the sink.
//
// The function Example in example_test.go does all three. Package [github.com/situationd/situationd/actions]
// has the daemon's sink and store. docs/reference/rule-file.md describes the rules.
//
// # Design
//
// Formulas over one row, sampling interval, persistence, distribution, display item, Until and
// actions come from Tivoli. Unlike in Tivoli, an unknown value is a verdict of its own, clearing can
// need several samples too, edges survive restarts and reloads, and changes can be restored.
//
// Everything except the runner (runner*.go) is pure: no clock, no goroutines, no I/O. The package never
// contacts a queue manager: it gets observations from a Source and passes intents to a Sink. A
// Runner works in the goroutine that calls Run.
//
// Six packages lie below this one, and each imports only those after it:
//
//	availability  whether an instance is served, and when it is lowered, tried and restored
//	rulefile      reads and checks rule files
//	rule          the model of rules: situations, actions, intents and schedules
//	formula       compiles and evaluates formulas
//	sample        the data of a sample: rows, their attributes, and the other instances
//	presence      follows a reader between samples
//
// Files:
//
//	runner*.go status.go           the runner and its reports
//	evaluator.go slot.go item.go   the situations and items of one queue manager
//	tick*.go batch.go              the evaluation of one sample, and its changes and intents
//	verdict.go blank_ages.go       the verdict of one item; ages that MQ leaves blank
//	readings.go cadence.go         the age of a row's values; how often samples really come
//	planned_work.go flapping.go    the expected effects of a drain; items that change too often
//	item_texts.go                  the texts of a rule for one item
//	cron_rules.go                  rules with a cron line, between their times
//	references.go                  situations that depend on other situations
//	machine.go state.go            the state machine of one item, and its stored form
//	reload.go observing.go         stored states under new rules; rules that only observe
//	availability_*.go              availability rules: from package availability to edges, reports and alerts
//	replay.go                      rules on recorded samples
//	ruletest*.go                   tests of rules
//
// Two rules apply everywhere. An unknown verdict changes nothing. A decision counts only once it is stored,
// and intents are passed on only after that.
package situations
