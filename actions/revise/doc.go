// Package revise adapts an unfinished intent and its progress to the edited text of its rule.
//
// The revised intent lists its finished actions first, and then the waiting ones in the rule's new order. It lacks
// the deleted actions and the added ones that wait for the next edge, so the engine carries it out like any other
// intent. statedb.Edited has the facts that the next edit needs.
//
// The functions change none of their arguments. The package has no goroutines, clock or I/O.
package revise
