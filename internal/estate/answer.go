package estate

import (
	"slices"
	"strings"
)

// Reply is the result of a request to one daemon.
type Reply[T any] struct {
	Daemon
	Value T
	Err   error
}

// Answer has the replies of all daemons of one member, in the order of its endpoints.
type Answer[T any] struct {
	QMgr    string
	Labels  map[string]string
	Replies []Reply[T]
}

// Speaker returns the reply of the daemon that knows most about the queue manager, or nil if no daemon has
// identified itself. Its request may have failed.
func (a *Answer[T]) Speaker() *Reply[T] {
	for _, role := range []Role{Acts, Observes, Waits, NotReady, StandsBy} {
		if i := slices.IndexFunc(a.Replies, func(r Reply[T]) bool { return r.Role() == role }); i >= 0 {
			return &a.Replies[i]
		}
	}
	return nil
}

// Failures names each daemon whose request failed, with the reason. It returns "" if all have answered. Use
// it for data that each host has of its own, such as the journal.
func (a *Answer[T]) Failures() string {
	var parts []string
	for i := range a.Replies {
		if r := &a.Replies[i]; r.Err != nil {
			parts = append(parts, r.Address()+": "+r.Err.Error())
		}
	}
	return strings.Join(parts, "; ")
}

// Silence returns the reason why the present state of the queue manager is unknown, or "" if the Speaker
// has reported it. A standby that is down does not make a member silent, and one that is up does not
// replace the daemon of the active host.
func (a *Answer[T]) Silence() string {
	r, failures := a.Speaker(), a.Failures()
	if r == nil || r.Err != nil {
		return failures
	}
	var reason string
	switch role := r.Role(); {
	case role == StandsBy:
		reason = "the daemon stands by, and no daemon answers for the active host"
	case role == NotReady:
		reason = "the daemon is not ready: " + clip(r.Status.NotReady)
	case r.Status.SampleError != "":
		reason = "the queue manager does not answer its daemon: " + clip(r.Status.SampleError)
	case role == Waits && failures != "":
		reason = "the daemon waits, and no acting daemon answers"
	default:
		return ""
	}
	return strings.TrimPrefix(failures+"; "+r.Address()+": "+reason, "; ")
}
