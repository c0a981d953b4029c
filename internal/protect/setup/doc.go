// Package setup plans the protection of queues for situationd protect: the rule of each queue, and the ALTER
// commands that prepare its instances.
//
// The package is pure.
package setup
