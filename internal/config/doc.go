// Package config reads the configuration file, situationd.yaml. The file names the queue manager and the
// connection to it, the rule files, the locations of the daemon's data, and limits. Reading is strict:
// an unknown key, an invalid value or a missing file is reported with its position and a fix.
//
// The package only reads files, and starts no goroutines.
package config
