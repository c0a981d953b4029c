// Package rulecheck reads rule files as the daemon of one daemon file does. The daemon file
// selects the defaults, allows commands and programs, and names a connection that may be unable
// to carry out an action. Package situations checks everything that does not depend on it.
package rulecheck
