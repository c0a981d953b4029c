package doctor

import (
	"os"
	"os/user"
	"strconv"

	"github.com/situationd/situationd/internal/backend/connect"
	"github.com/situationd/situationd/internal/config"
)

// AddOwnUser notes that the queue manager saw the user of this process, which need not be the daemon's.
func (r *Report) AddOwnUser(q *config.QueueManager) {
	if connect.OnThisHost(q) && q.MQI.User == "" {
		r.Add(Note, "user", "run doctor again while the daemon runs with this file", "these checks ran as %s; a daemon of another user has other authorities", ProcessUser())
	}
}

// ProcessUser returns the name of this process's user, or its number.
func ProcessUser() string {
	if u, err := user.Current(); err == nil {
		return u.Username
	}
	return "uid " + strconv.Itoa(os.Getuid())
}
