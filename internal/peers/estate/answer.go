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

	earlier *T // the last useful value of an earlier round, or nil
}

// Daemons holds a member's daemons after they have identified themselves, before any other request.
type Daemons = Answer[struct{}]

// byRole lists the replies of the daemons that have identified themselves. They are sorted by role, from an
// acting daemon down to a standby.
func (a *Answer[T]) byRole() []*Reply[T] {
	var out []*Reply[T]
	for _, role := range []Role{Acts, Observes, Waits, NotReady, StandsBy} {
		for i := range a.Replies {
			if a.Replies[i].Role() == role {
				out = append(out, &a.Replies[i])
			}
		}
	}
	return out
}

// BestInformed returns the reply of the daemon that knows most about the queue manager, judged by its role. The
// reply may hold an error. The result is nil if no daemon has identified itself.
func (a *Answer[T]) BestInformed() *Reply[T] {
	if replies := a.byRole(); len(replies) > 0 {
		return replies[0]
	}
	return nil
}

// Answering lists the daemons that have identified themselves, the best informed one first.
func (a *Answer[T]) Answering() []*Daemon {
	var out []*Daemon
	for _, r := range a.byRole() {
		out = append(out, &r.Daemon)
	}
	return out
}

// ActiveMissing reports whether the queue manager's acting daemon may be among those that did not answer.
func (a *Answer[T]) ActiveMissing() bool {
	r := a.BestInformed()
	if r == nil || r.Role() == StandsBy {
		return true
	}
	return r.Role() != Acts && r.Role() != Observes && a.Failures() != ""
}

// hostOf returns the shortest name that distinguishes a daemon from the member's other daemons.
func (a *Answer[T]) hostOf(r *Reply[T]) string {
	if slices.ContainsFunc(a.Replies, func(other Reply[T]) bool { return other.URL != r.URL && other.host() == r.host() }) {
		return r.Address()
	}
	return r.host()
}

// Failures names each daemon whose request failed, with the reason. It returns "" if all have answered. Use
// it for data that each host keeps separately, such as the journal.
func (a *Answer[T]) Failures() string {
	var parts []string
	for i := range a.Replies {
		if r := &a.Replies[i]; r.Err != nil {
			parts = append(parts, r.Address()+": "+r.Err.Error())
		}
	}
	return strings.Join(parts, "; ")
}

// Silence returns the reason why the current state of the queue manager is unknown, or "" if the best informed
// daemon has reported the state. A standby daemon does not matter: its failure is ignored, and its answer cannot
// replace one from the active host.
func (a *Answer[T]) Silence() string {
	r, failures := a.BestInformed(), a.Failures()
	if r == nil || r.Err != nil {
		return failures
	}
	var reason string
	switch role := r.Role(); {
	case role == StandsBy:
		reason = "only the daemon on the standby host answers"
	case role == NotReady:
		reason = "the daemon is not ready: " + clip(r.Status.NotReady)
	case r.Status.SampleError != "":
		reason = "the queue manager does not answer its daemon: " + clip(r.Status.SampleError)
	case a.ActiveMissing():
		reason = "this daemon does not act, and no acting daemon answers"
	default:
		return ""
	}
	return strings.TrimPrefix(failures+"; "+r.Address()+": "+reason, "; ")
}
