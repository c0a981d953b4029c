package sample

import (
	"slices"
	"time"
)

// LeastRetry is how long a cluster receiver must retry a put, so that the daemon can see the pause and enable PUT.
const LeastRetry = 3 * time.Second

// Entrance is a put-enabled definition on the same queue manager that leads to a cluster queue.
type Entrance struct {
	Name string
	// Type is QALIAS, or QREMOTE for a gateway's definition with a blank RQMNAME.
	Type      string
	Clustered bool
	DefBind   string
}

// Bypasses returns the names of the entrances whose messages still reach the local instance while it is lowered. The
// cluster chooses the queue manager by the entrance, not by the queue. On arrival, an alias leads straight to its
// queue. A gateway's definition prefers the local instance unless that is outranked or put-disabled.
func (r *Row) Bypasses() (names []string) {
	levelled := *r
	levelled.Instances = slices.Clone(r.Instances)
	for i := range levelled.Instances {
		in := &levelled.Instances[i]
		in.ChannelPrty, in.ClwlPrty = 0, 0
		if r.V6 {
			in.ChannelRank, in.ClwlRank = 0, 0
		}
	}
	keepsArrivals := slices.ContainsFunc(levelled.Chosen(nil), func(in Instance) bool { return in.Local })
	for _, e := range r.Entrances {
		if e.Clustered && (e.Type == "QALIAS" || keepsArrivals) {
			names = append(names, e.Name)
		}
	}
	return names
}
