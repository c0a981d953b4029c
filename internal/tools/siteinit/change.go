package siteinit

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/internal/util/wording"
)

// Request is what a person asks of one run.
type Request struct {
	// From is the site of a bundle, or nil.
	From *Site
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

// nextState returns the state that the host has after the request.
func nextState(h *Host, r *Request) (next *State, err error) {
	for _, name := range r.QMgrs {
		if h.qmgr(name) == nil {
			return nil, fmt.Errorf("this host has no queue manager %s; dspmq lists its queue managers", name)
		}
	}
	if h.State == nil && len(h.QMgrs) == 0 {
		return nil, fmt.Errorf("this host has no queue manager: %s; run init on the host of a queue manager, or set MQ_INSTALLATION_PATH", h.Searched)
	}
	switch old := h.State; {
	case r.From != nil:
		next, err = join(old, r)
	case old != nil && old.Authority == nil && r.ChangesSite():
		return nil, fmt.Errorf("only the first host, %s, can change the site; run this command there, and then init --from here", old.Site.FirstHost)
	case old != nil && old.Authority == nil:
		next = &State{Site: old.Site.clone()}
	default:
		next, err = change(h, r)
	}
	if err != nil {
		return nil, err
	}
	if err := next.chooseDaemons(h, r); err != nil {
		return nil, err
	}
	if next.Authority == nil {
		maps.DeleteFunc(next.Site.Keys, func(qmgr, _ string) bool { return next.daemon(qmgr) == nil })
	}
	for _, d := range next.Daemons {
		if err := next.Site.checkKey(next.Site.Member(d.QMgr), r.Now); err != nil {
			return nil, fmt.Errorf("no usable certificate for %s: %w; check this host's clock, or run init --renew on %s and init --from on the other hosts",
				d.QMgr, err, next.Site.FirstHost)
		}
	}
	return next, nil
}

// join returns the state with the site of a bundle.
func join(old *State, r *Request) (*State, error) {
	next := &State{Site: r.From.clone()}
	switch {
	case old == nil:
	case old.Site.ID != r.From.ID && !r.Force:
		return nil, fmt.Errorf("this host belongs to the site of %s, and the bundle to another one; use that site's bundle, or add --force to leave it", old.Site.FirstHost)
	case old.Site.ID != r.From.ID:
	case old.Authority != nil && old.Site.Serial != r.From.Serial:
		return nil, errors.New("this is the first host, and the bundle is not its latest; init without --from writes the latest")
	case old.Site.Serial > r.From.Serial && !r.Force:
		return nil, fmt.Errorf("the bundle is older than the one that this host has installed; run init on %s for the latest, or add --force", old.Site.FirstHost)
	default:
		next.Authority = old.Authority
	}
	return next, nil
}

// change makes or changes the site on the first host.
func change(h *Host, r *Request) (next *State, err error) {
	var before Site
	if old := h.State; old != nil {
		before = old.Site
		next = &State{Site: before.clone(), Authority: &Authority{old.Authority.Key, maps.Clone(old.Authority.Passwords)}}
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
		if was := before.Member(m.QMgr); r.Renew || was == nil || !slices.Equal(was.Hosts, m.Hosts) {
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
	if !reflect.DeepEqual(*s, before) {
		s.Serial++
	}
	return next, err
}

// chooseMembers takes the members from the cluster in the first run. Later only the request changes them, so that a
// new password never brings a new member along.
func (s *Site) chooseMembers(h *Host, r *Request) error {
	known := h.known(r.QMgrs)
	if h.State == nil {
		if len(known) == 0 && len(r.Members) == 0 {
			return h.whyNoCluster(r.QMgrs)
		}
		for qmgr, hosts := range known {
			s.Members = append(s.Members, Member{QMgr: qmgr, Hosts: hosts})
		}
	}
	for _, stated := range r.Members {
		if s.Member(stated.QMgr) == nil {
			s.Members = append(s.Members, Member{QMgr: stated.QMgr, Hosts: known[stated.QMgr]})
		}
		if m := s.Member(stated.QMgr); len(stated.Hosts) > 0 {
			m.Hosts, m.Port = stated.Hosts, cmp.Or(stated.Port, m.Port)
		}
	}
	s.Members = slices.DeleteFunc(s.Members, func(m Member) bool { return slices.Contains(r.Without, m.QMgr) })
	slices.SortFunc(s.Members, func(a, b Member) int { return cmp.Compare(a.QMgr, b.QMgr) })
	s.assignPorts()
	return s.checkMembers()
}

func (s *State) daemon(qmgr string) *Daemon {
	if s == nil {
		return nil
	}
	if i := slices.IndexFunc(s.Daemons, func(d Daemon) bool { return d.QMgr == qmgr }); i >= 0 {
		return &s.Daemons[i]
	}
	return nil
}

// chooseDaemons keeps the host's daemons, and adds one for each further member on the host. A choice by --qmgr is
// kept too: a later run adds only queue managers that have become members since.
func (s *State) chooseDaemons(h *Host, r *Request) error {
	if h.State != nil {
		s.Daemons = slices.DeleteFunc(slices.Clone(h.State.Daemons), func(d Daemon) bool { return s.Site.Member(d.QMgr) == nil })
	}
	kept := len(s.Daemons)
	var names []string
	for _, q := range h.QMgrs {
		names = append(names, q.Name)
		wanted := slices.Contains(r.QMgrs, q.Name) || len(r.QMgrs) == 0 && (kept == 0 || h.State.Site.Member(q.Name) == nil)
		switch member := s.Site.Member(q.Name) != nil; {
		case !wanted || s.daemon(q.Name) != nil:
		case member:
			s.Daemons = append(s.Daemons, q.Daemon)
		case len(r.QMgrs) > 0:
			return fmt.Errorf("%s is not a member; on %s run: situationd init --member %[1]s=%[3]s", q.Name, s.Site.FirstHost, h.Name)
		}
	}
	if len(s.Daemons) == 0 {
		return fmt.Errorf("no queue manager of this host (%s) is a member; on %s run: situationd init --member QMGR=%s",
			wording.List(names, maxNamed), s.Site.FirstHost, h.Name)
	}
	for i := kept; i < len(s.Daemons) && len(s.Daemons) > 1; i++ {
		// MQ names have neither - nor :, and the names of files and units cannot have / and %.
		s.Daemons[i].Instance = strings.NewReplacer("/", "-", "%", ":").Replace(s.Daemons[i].QMgr)
	}
	return nil
}
