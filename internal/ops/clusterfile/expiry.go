package clusterfile

import (
	"strings"
	"time"

	"github.com/situationd/situationd/internal/config/webconfig"
)

// Expiring returns the warnings for the certificates of the daemon's port and of the member's AMQP port. A certificate
// that they or the channels share gets one warning, which names its other users.
func (w *Watched) Expiring(port *webconfig.File, now time.Time) []string {
	warnings := port.Expiring(now)
	if len(warnings) == 0 {
		return w.AMQP.Expiring(now)
	}
	var users, others []string
	if port.Certificate().Equal(w.leaf) {
		users = append(users, "the channels")
	}
	if port.Certificate().Equal(w.AMQP.Certificate()) {
		users = append(users, "the AMQP programs")
	} else {
		others = w.AMQP.Expiring(now)
	}
	if len(users) > 0 {
		for i := range warnings {
			warnings[i] += "; " + strings.Join(users, " and ") + " of " + w.member.Name + " depend on it too"
		}
	}
	return append(warnings, others...)
}
