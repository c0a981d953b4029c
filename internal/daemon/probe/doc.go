// Package probe measures things outside the queue manager: the host's resource usage, its
// processes, and the probes that rule files define. Every sample passes the results to the
// formulas.
//
// Goroutines: Run starts one for each probe, and waits for all of them. Host and
// processes are read when a sample is taken.
package probe
