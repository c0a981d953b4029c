package local

import (
	"time"

	"github.com/situationd/situationd/mqengine/internal/wire"
)

// EndMode is the way in which a queue manager ends. The zero value ends it at once:
// applications lose their connection, and their uncommitted work is backed out.
type EndMode struct {
	// Controlled waits until no application has an object open or an unfinished unit of work.
	// New connections are refused, and calls with FAIL_IF_QUIESCING get 2161.
	Controlled bool
	// Within limits that wait. After it, the end is immediate. 0 means no limit.
	Within time.Duration
}

// Append encodes the mode. Within is rounded up to whole seconds.
func (m EndMode) Append(b []byte) []byte {
	return wire.AppendUint(wire.AppendBool(b, m.Controlled), uint64((m.Within+time.Second-1)/time.Second))
}

// endWithinMax caps a decoded EndMode.Within.
const endWithinMax = 365 * 24 * time.Hour

func readEndMode(r *wire.Reader) EndMode {
	m := EndMode{Controlled: r.Bool()}
	m.Within = time.Duration(min(r.Uint(), uint64(endWithinMax/time.Second))) * time.Second
	return m
}
