package cmdutil

import (
	"cmp"
	"os"

	"github.com/situationd/situationd/internal/config/datadir"
	"github.com/situationd/situationd/mqengine"
)

// DaemonData is like DataDir, for commands that call a daemon or read its files. A user who has neither a daemon nor
// a queue manager in the default folder gets the folder of the system's service, if that exists.
func (e *Env) DaemonData(asked string) (string, error) {
	system, err := e.SystemData(asked)
	if err != nil {
		return "", Usagef("%w", err)
	}
	own, err := e.DataDir(asked)
	if prefersSystem(own, system) {
		return system, nil
	}
	return own, err
}

// SystemData returns the data folder that root would get.
func (e *Env) SystemData(asked string) (string, error) {
	const root = 0
	return mqengine.DataDir(cmp.Or(asked, e.Getenv("SITUATIOND_DATA"), e.ServiceData), e.Getenv, root)
}

// prefersSystem reports whether system exists while own is unused. own is "" for a user without a home folder.
func prefersSystem(own, system string) bool {
	if _, err := os.Stat(system); err != nil || own == system {
		return false
	}
	if own == "" {
		return true
	}
	states, _ := datadir.FindStates(own) // an unreadable folder is of no use either
	qmgrs, _ := mqengine.List(own)
	return len(states) == 0 && len(qmgrs) == 0
}
