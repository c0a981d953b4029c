// Package alertlabel checks the labels that people add to alerts: in rules, in the daemon file and
// with init.
//
// The package is pure.
package alertlabel
