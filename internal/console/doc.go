// Package console is the web console. It serves views of the daemon's data, as pages and as
// JSON. Pages work without JavaScript, and a view's JSON has every sentence and number of its page.
//
// The package reads the daemon through Source, which package daemon implements. All requests share one
// snapshot of that data for a few hundred milliseconds, so open pages do not delay samples. The views are
// pure functions of the snapshot, and each has its own file. Package judgement supplies the states and the
// sentences about problems. History records the samples, and chart.go turns them into lanes.
//
// Text from the queue manager is never trusted as markup. Templates escape it, names are isolated from
// the surrounding text direction, and the Content-Security-Policy forbids inline scripts and styles.
//
// net/http owns the goroutines of the requests. The cluster page starts one more, and waits for it. A page may
// start a round of requests to the members, which all pages share; Run waits for it.
package console
