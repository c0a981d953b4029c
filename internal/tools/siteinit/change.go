package siteinit

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"time"
)

// Request is what a person asks of one run.
type Request struct {
	// From is the site of a bundle, or nil.
	From *Site
	// Restore is the backup of a first host, whose place this host takes, or nil.
	Restore *State
	// QMgrs limits the queue managers of this host that get a new daemon.
	QMgrs []string
	// Members, Without, Alertmanagers, AlertLabels, Renew and Passwords change the site, which only the first host can do.
	Members       []Member
	Without       []string
	Alertmanagers []string
	AlertLabels   map[string]string // an empty value removes the label
	Renew         bool
	Passwords     []string
	// Bundle is the path to which the first host writes the bundle.
	Bundle string
	Force  bool
	Now    time.Time
}

// ChangesSite reports whether the request needs the certificate authority.
func (r *Request) ChangesSite() bool {
	return r.Renew || len(r.Members)+len(r.Without)+len(r.Alertmanagers)+len(r.AlertLabels)+len(r.Passwords) > 0
}

// maxNamed limits the names in one message.
const maxNamed = 20

// nextState returns the state that the host has after the request. current is nil for a new site.
func nextState(h *Host, r *Request, current *State) (next *State, err error) {
	for _, name := range r.QMgrs {
		if h.qmgr(name) == nil {
			return nil, fmt.Errorf("this host has no queue manager %s; dspmq lists its queue managers", name)
		}
	}
	if h.History == nil && len(h.QMgrs) == 0 {
		return nil, fmt.Errorf("this host has no queue manager: %s; run init on the host of a queue manager, or set MQ_INSTALLATION_PATH", h.Searched)
	}
	switch joined := current != nil && current.Authority == nil; {
	case joined && r.ChangesSite():
		return nil, fmt.Errorf("only the first host, %s, can change the site; run this command there, and then init --from here; if that host is lost, add --restore with the backup of its %s",
			current.Site.FirstHost, stateFile)
	case joined || r.From != nil:
		next = current.shared()
	default:
		if next, err = change(h, r, current); err != nil {
			return nil, err
		}
	}
	if err := next.chooseDaemons(h, r); err != nil {
		return nil, err
	}
	if next.Authority == nil {
		next.Site = next.history().Site
	}
	for _, d := range next.Daemons {
		if err := next.Site.checkKey(next.Site.Member(d.QMgr), r.Now); err != nil {
			return nil, fmt.Errorf("no usable certificate for %s: %w; check this host's clock, or run init --renew on %s and init --from on the other hosts",
				d.QMgr, err, next.Site.FirstHost)
		}
	}
	return next, nil
}

// change makes or changes the site on the first host.
func change(h *Host, r *Request, current *State) (next *State, err error) {
	var before Site
	if current != nil {
		before = current.Site
		next = current.shared()
	} else if next, err = newSite(h.Name, r.Now); err != nil {
		return nil, err
	}
	s := &next.Site
	if err := s.chooseMembers(h, r); err != nil {
		return nil, err
	}
	maps.DeleteFunc(s.Keys, func(qmgr, _ string) bool { return s.Member(qmgr) == nil })
	for i := range s.Members {
		m := &s.Members[i]
		if was := before.Member(m.QMgr); r.Renew || s.Keys[m.QMgr] == "" || !slices.Equal(was.Hosts, m.Hosts) {
			err = cmp.Or(err, next.issue(m, r.Now))
		}
	}
	for _, user := range Users() {
		if s.Hashes[user] == "" || slices.Contains(r.Passwords, user) {
			err = cmp.Or(err, next.newPassword(user))
		}
	}
	if len(r.Alertmanagers) > 0 {
		s.Alertmanagers = slices.Compact(slices.Sorted(slices.Values(r.Alertmanagers)))
	}
	s.AlertLabels = changedLabels(s.AlertLabels, r.AlertLabels)
	err = cmp.Or(err, checkAlertLabels(s.AlertLabels))
	takesOver := s.FirstHost != h.Name && (r.Restore != nil || !h.wasFirstHost())
	if takesOver || !reflect.DeepEqual(*s, before) {
		s.FirstHost = h.Name
		s.Serial++
	}
	return next, err
}
