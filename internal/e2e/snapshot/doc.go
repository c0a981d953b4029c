// Package snapshot compares the program's commands, routes and metrics with the lists in testdata/compat/snapshot, so
// that a removal shows in review. Only tests import the package.
package snapshot
