package peers

import (
	"cmp"
	"errors"
	"syscall"
	"time"

	"github.com/situationd/situationd/internal/apitype"
)

// lossSigns records the polls of one daemon that suggest the loss of its queue manager.
type lossSigns struct {
	// first and last are the times of the current series of such polls. They are zero if the last poll was not one.
	first, last time.Time
	// connectedAt is when the daemon last reported a queue manager that answers.
	connectedAt time.Time
}

func (s *lossSigns) record(status *apitype.PeerStatus, err error, now time.Time) {
	answers := err == nil
	isConnected := answers && status.QMID != "" && !status.Stale
	switch {
	case isConnected:
		*s = lossSigns{connectedAt: now}
	case answers, isHostSilent(err):
		s.first = cmp.Or(s.first, now)
		s.last = now
	default:
		*s = lossSigns{connectedAt: s.connectedAt}
	}
}

// isHostSilent reports whether a request has failed without a sign of life from the host. A host whose daemon has merely
// ended refuses the connection.
func isHostSilent(err error) bool {
	var errno syscall.Errno
	if !errors.As(err, &errno) {
		return errors.Is(err, errTimeout)
	}
	return errno == syscall.ETIMEDOUT || errno == syscall.EHOSTUNREACH || errno == syscall.EHOSTDOWN || errno == syscall.ENETUNREACH
}

// mayBeLost reports whether a queue manager or its host has stopped answering. The daemon that was last connected to it
// decides, because a standby host shows nothing about the active one. If none was, as after a restart, all must agree.
func (c *Client) mayBeLost(qmgr string) bool {
	if c == nil {
		return false
	}
	patience := c.opt.MaxSampleAge() / 2 // a sample interval, so that one slow poll or failed sample does not count
	var active lossSigns
	daemons, lost := 0, 0
	for _, p := range c.candidates(qmgr) {
		poll := p.lastPoll()
		name := cmp.Or(p.qmgr, poll.qmgr, qmgr) // a URL that has never answered may be any queue manager's
		if name != qmgr {
			continue
		}
		daemons++
		if poll.loss.outlast(patience) {
			lost++
		}
		if poll.loss.connectedAt.After(active.connectedAt) {
			active = poll.loss
		}
	}
	if !active.connectedAt.IsZero() {
		return active.outlast(patience)
	}
	return daemons > 0 && lost == daemons
}

func (s *lossSigns) outlast(d time.Duration) bool { return s.last.Sub(s.first) > d }
