// Package accept tests a daemon on a user's own queue managers: reading, lowering, restoring and
// moving, also across restarts. IBM MQ cannot run in this project's tests, so this is the only
// test against the real product.
//
// Run carries out the steps on objects SITD.TEST.*, which it creates and removes. An object that is
// still open leaves the cluster, and the next test reuses it. plan.go lists the steps. Only those
// in suspending.go affect other objects, and they run on request. Run reaches the
// queue managers through Sites, and the daemon under test through the interface Daemon. A step
// checks its result in the queue manager, not in the daemon's report.
//
// Run starts no goroutine that outlives it.
package accept
