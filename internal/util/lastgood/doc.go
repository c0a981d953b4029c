// Package lastgood stores the last good version of a file that the daemon rereads while it runs. If the file
// has become invalid, the daemon starts with that copy. An error that the running daemon tolerated therefore
// cannot prevent its next start.
//
// The package has no goroutines.
package lastgood
