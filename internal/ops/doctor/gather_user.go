package doctor

import (
	"os"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/util/account"
)

// AddOwnUser notes that the queue manager saw the user of this process, which need not be the daemon's.
func (r *Report) AddOwnUser(q *config.QueueManager) {
	if usesSystemUser(q) {
		r.Add(apitype.CheckNote, "user", "run doctor again while the daemon runs with this file", "these checks ran as %s; a daemon that runs as another user may have other authorities", ProcessUser())
	}
}

// ProcessUser returns the name of this process's user, or its number.
func ProcessUser() string { return account.Describe(os.Getuid()) }

// reliesOnMQM reports whether the connection has the authorities of a user of this host who is in the group mqm.
func reliesOnMQM(q *config.QueueManager, name string) bool {
	if !usesSystemUser(q) || name == "" {
		return false
	}
	a, _ := account.Lookup(name) // after an error, the findings name both cases
	return a.IsInGroup("mqm")
}
