// Package fileworktest makes single files hang, without root. Tests use it to show that a caller does not wait for
// the disk.
package fileworktest
