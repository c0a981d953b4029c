// Package rulecheck checks rule files against a configuration file, as the daemon does when it loads them. That
// file selects the defaults and lists the allowed commands and programs. It also sets the kind of connection,
// which may not support every action. Package situations runs the checks that need no configuration file.
//
// The package also stores the last good version of the rule files, with which a daemon starts if they have errors.
package rulecheck
