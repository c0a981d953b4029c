// Package storetest is the conformance suite of store.Store. It checks the behavior that a queue manager
// relies on, including after crashes. Only tests import it.
package storetest
