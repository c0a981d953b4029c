// Package setup has the decisions of situationd protect: the rule of each queue and the ALTER commands that prepare
// its instances (plan.go), the file of stored rules (file.go), and when a daemon prepares its instance again (keep.go).
//
// The package is pure.
package setup
