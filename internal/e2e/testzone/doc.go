// Package testzone runs a test with a local time zone other than UTC, where code that confuses
// the two gives wrong times. Only tests import the package.
package testzone
