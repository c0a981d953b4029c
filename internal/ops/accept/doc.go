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
// These steps have a time limit:
//
//   - A new CLWLPRTY must be visible on both queue managers within 10 s. SUSPEND and RESUME each have the same time.
//   - The handle of a killed reader must be gone within 15 s.
//   - One pulse over the test queues may take 0.24 s.
//   - A command may take 250 ms, and each reply 100 ms. runmqsc and mqweb have no such limit.
//
// Run starts no goroutine that outlives it.
package accept
