// Package httpapi serves the daemon's HTTP API: metrics, health, readiness and reload as in Prometheus, and
// the JSON of /api/v1. The same handler serves the port and daemon.sock. Requests that change something are
// accepted on the socket, and on the port from users that the web configuration has authenticated.
//
// The package gets its data from a Daemon, which package daemon implements, in the types of package apitype. The metrics
// come from the function that NewMetrics gets. Those of queues, channels, clusters and the queue manager have the names and
// labels of IBM's exporter. An unknown value has no sample.
//
// ServePort and ServeSocket own the goroutines of net/http and wait for them, up to a time limit.
package httpapi
