// Package fileworktest makes single files hang, without root.
package fileworktest
