// Package readback checks that a daemon could start from each state that it writes. A test restarts its daemons only
// now and then, and would miss a wrong value that a later write replaces.
//
// The package covers state.db and observe.db. It models nothing of MQ, and starts no goroutines.
package readback
