// Package lastgood stores the last good version of a file that the daemon reads while it runs. The daemon
// starts with that copy if the file has become wrong, so a mistake that it tolerated cannot stop its next start.
//
// The package has no goroutines.
package lastgood
