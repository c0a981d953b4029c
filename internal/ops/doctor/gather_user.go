package doctor

import (
	"context"
	"os"
	"os/exec"
	"os/user"
	"slices"
	"strconv"
	"strings"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/config"
)

// AddOwnUser notes that the queue manager saw the user of this process, which need not be the daemon's.
func (r *Report) AddOwnUser(q *config.QueueManager) {
	if usesSystemUser(q) {
		r.Add(apitype.CheckNote, "user", "run doctor again while the daemon runs with this file", "these checks ran as %s; a daemon of another user has other authorities", ProcessUser())
	}
}

// ProcessUser returns the name of this process's user, or its number.
func ProcessUser() string {
	if u, err := user.Current(); err == nil {
		return u.Username
	}
	return "uid " + strconv.Itoa(os.Getuid())
}

// reliesOnMQM reports whether the connection has the authorities of a user of this host who is in the group mqm.
func reliesOnMQM(ctx context.Context, q *config.QueueManager, name string) bool {
	if !usesSystemUser(q) || name == "" {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	// Unlike os/user, id also knows the groups of a directory server. After an error, the findings name both cases.
	groups, _ := exec.CommandContext(ctx, "id", "-nG", "--", name).Output()
	return slices.Contains(strings.Fields(string(groups)), "mqm")
}
