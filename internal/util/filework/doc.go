// Package filework limits the wait for a read or write of a file. A call to a hung disk cannot be interrupted, so it
// stays in one goroutine while its callers go on.
package filework
