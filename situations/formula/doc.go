// Package formula compiles a condition over one row of a sample, such as `IPPROCS == 0 and CURDEPTH > 0`, and
// evaluates it. It also substitutes attributes into texts. Package sample defines the rows and their attributes.
//
// The syntax is that of expr-lang/expr, and the names are those of MQSC. Compile turns a formula into a program
// for expr's machine, which an Evaluation runs. A formula that needs a missing value has the verdict Unknown.
//
// The package is pure.
//
// Files:
//
//	formula.go                    Formula and Verdict
//	compile.go scan.go term.go    the order of the compiler's passes, its tokens and its tree
//	check*.go patterns.go         first pass: names and types
//	inputs.go                     second pass: the attributes and other values that a formula reads
//	generate*.go program.go       third pass: code with guards for unknown values
//	budget.go                     the limit on cost
//	explain.go                    a verdict, comparison by comparison
//	eval.go history.go host.go    evaluation: the row, earlier samples, the host and probes
//	logic.go units.go             "and" and "or" with unknown operands; the units of values
//	mistakes.go suggest.go        mistakes, their places and their corrections
//	foreign_*.go sums.go          mistakes that come from other languages
//	lint*.go                      flaws and warnings, such as a condition that is never true
//	assumption.go                 the result that a formula must have for a kind of sample
//	substitute.go                 ${NAME} in texts
//	values.go scripts.go          values that would change the meaning of a command or an address
//	attribute_names.go            the corrections for an unknown name
package formula
