// Package filelock ends a lock that was taken with flock.
//
// The package has no goroutines.
package filelock
