// Package alertlabel checks the labels that people add to alerts: in rules, in the configuration file and
// with init.
//
// The package is pure.
package alertlabel
