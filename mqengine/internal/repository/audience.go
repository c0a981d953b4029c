package repository

import (
	"slices"
	"time"
)

// Audience returns the queue managers that receive the publications of this one's instance of
// a queue: the subscribers and the other full repositories, or for a partial repository the
// full ones, which inform the subscribers.
func (r *Repository) Audience(now time.Time, cluster, queue string) []string {
	var names []string
	for _, t := range r.courier.targets(now, cluster) {
		names = append(names, t.qmgr)
	}
	if r.IsFull(cluster) {
		for qmid := range r.server.subs[askKey{cluster, queue}] {
			if to, ok := r.courier.targetOf(cluster, qmid); ok {
				names = append(names, to.qmgr)
			}
		}
	}
	slices.Sort(names)
	return slices.DeleteFunc(slices.Compact(names), func(name string) bool { return name == "" || name == r.qmgr })
}
