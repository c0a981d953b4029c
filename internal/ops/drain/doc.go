// Package drain takes a queue manager out of its clusters, and decides when it is safe to stop.
//
// The decision is pure. [Decide] turns the [Facts] of one look into the state that the API returns and the command
// prints. It asks four questions, one in each file decide_*.go:
//
//   - Is each queue served elsewhere, and can every sender get there?
//   - Does another full repository stay up?
//   - Are the queues empty, and do messages no longer arrive?
//   - Have the peers and Prometheus learnt of the drain?
//
// A single look cannot show that nothing arrives, so a history (history.go) compares the looks since the suspension.
//
// The other files are the shell. A [Drainer] serves the requests of one daemon: it looks, asks the peers, and has package
// actions suspend, lower and resume. It answers the peers' questions too. A [Command] repeats the requests until the
// verdict is "safe". Only package actions stores anything, so a killed command or daemon can continue.
package drain
