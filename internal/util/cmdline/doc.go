// Package cmdline writes the commands that remedies print, so that they work as typed in a shell. Names in MQSC
// commands need mqsc.Quote instead.
//
// The package is pure.
package cmdline
