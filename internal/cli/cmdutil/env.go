package cmdutil

import (
	"cmp"
	"io"
	"os"
	"strings"
)

// Env is the process environment of a command. Commands use no other process state, so tests can run
// them with an environment of their own.
type Env struct {
	Stdin   io.Reader
	Stdout  io.Writer // results
	Stderr  io.Writer // messages and progress
	Environ []string  // NAME=value, as os.Environ returns it
	UID     int
	// ServiceData replaces the default data folder of root. Only tests set it.
	ServiceData string
	// Version is the version that the linker set. If it is empty, the changelog's number is used.
	Version string
	// Link is the name of the link through which the program was called, such as runmqsc or q. It is
	// "" for situationd itself.
	Link string
	// Hangup receives SIGHUP, which makes a daemon reload. It is nil for other commands.
	Hangup <-chan os.Signal
}

// Getenv is os.Getenv for Environ. The last setting wins, and an unset variable gives "".
func (e *Env) Getenv(name string) string {
	for i := len(e.Environ) - 1; i >= 0; i-- {
		if value, ok := strings.CutPrefix(e.Environ[i], name+"="); ok {
			return value
		}
	}
	return ""
}

// ConfigDir returns the folder with the files that init installs.
func (e *Env) ConfigDir() string { return cmp.Or(e.Getenv("SITUATIOND_CONFIG_DIR"), "/etc/situationd") }
