// Package routing works out where new messages go, for a queue manager that cannot be asked: IBM MQ has no
// command for that. It converts the instances of a queue to candidates, and package workload chooses among them.
//
// FlowOf uses only a sample, and is cheap enough for a list of queues. Explain reads the definitions that
// a name resolves through, and returns each step of the choice.
//
// One queue manager does not see the channel states of other members, handles that are bound to an instance,
// the effect of a workload exit, or the position of the round robin. The results list these unknowns.
//
// The package starts no goroutines. Only Explain does I/O, through the function that it is given.
package routing
