package siteinit

import (
	"cmp"
	"crypto/x509"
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
	// CertNames and CAOnly change the site too. CAOnly removes its own certificate authority.
	CertNames []CertNames
	CAOnly    bool
	// Certificate is the company's certificate for this host, or nil.
	Certificate *Certificate
	// CAs has the company's authorities. The first host makes the site trust them. Elsewhere, or if they lie below
	// the CAs that the site has, they only complete a chain.
	CAs []*x509.Certificate
	// Bundle is the path to which the first host writes the bundle.
	Bundle string
	Force  bool
	Now    time.Time

	passwordCost int // of bcrypt; 0 for its default. Tests lower it, because hashing would take most of their time.
}

// ChangesSite reports whether the request needs the certificate authority.
func (r *Request) ChangesSite() bool {
	return r.Renew || r.CAOnly || len(r.CertNames)+len(r.Members)+len(r.Without)+len(r.Alertmanagers)+len(r.AlertLabels)+len(r.Passwords) > 0
}

// bringsOnlyCAs reports whether --ca can only be meant for the site.
func (r *Request) bringsOnlyCAs() bool { return r.CAs != nil && r.Certificate == nil && r.From == nil }

// ClientsHint ends a message to a person who may have no queue manager on this host.
const ClientsHint = "for containers, or queue managers on other hosts, use init --clients FILE"

// maxNamed limits the names in one message.
const maxNamed = 20

// nextState returns the state that the host has after the request. current is nil for a new site.
func nextState(h *Host, r *Request, current *State) (next *State, err error) {
	for _, name := range r.QMgrs {
		switch {
		case h.qmgr(name) != nil:
		case h.clients != nil:
			return nil, fmt.Errorf("--qmgr: the clients file has no member %s", name)
		default:
			return nil, fmt.Errorf("this host has no queue manager %s; dspmq lists its queue managers", name)
		}
	}
	if h.History == nil && len(h.QMgrs) == 0 {
		return nil, h.Searched.noQueueManager()
	}
	switch joined := current != nil && current.Authority == nil; {
	case joined && (r.ChangesSite() || r.bringsOnlyCAs()):
		return nil, fmt.Errorf("only the first host, %s, can change the site; run this command there, and then init --from on this host; if the first host is lost, add --restore with the backup of its %s",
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
	next.company = map[string]companyFile{}
	for i := range next.Daemons {
		if err := next.chooseCertificate(h, r, &next.Daemons[i]); err != nil {
			return nil, err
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
	} else if next, err = newSite(h, r); err != nil {
		return nil, err
	}
	s := &next.Site
	if err := s.chooseMembers(h, r); err != nil {
		return nil, err
	}
	if err := cmp.Or(next.changeTrust(r), s.changeNames(h, r.CertNames)); err != nil {
		return nil, err
	}
	err = next.issueAll(h, r, &before)
	// Every member's host has had the bundle, and with it the password of peer.
	removesMember := slices.ContainsFunc(r.Without, func(qmgr string) bool { return before.Member(qmgr) != nil })
	for _, user := range Users() {
		if s.Hashes[user] == "" || slices.Contains(r.Passwords, user) || (user == Peer && removesMember) {
			err = cmp.Or(err, next.newPassword(user, r.passwordCost))
		}
	}
	if len(r.Alertmanagers) > 0 {
		s.Alertmanagers = slices.Compact(slices.Sorted(slices.Values(r.Alertmanagers)))
	}
	s.AlertLabels = changedLabels(s.AlertLabels, h.namespaceLabel(s.AlertLabels, current == nil))
	s.AlertLabels = changedLabels(s.AlertLabels, r.AlertLabels)
	err = cmp.Or(err, checkAlertLabels(s.AlertLabels))
	takesOver := s.FirstHost != h.Name && (r.Restore != nil || !h.wasFirstHost())
	if takesOver || !reflect.DeepEqual(*s, before) {
		s.FirstHost = h.Name
		s.follows(&before)
		s.Serial++
	}
	return next, err
}

// issueAll makes the certificates that are missing or outdated, if the site has its own authority.
func (s *State) issueAll(h *Host, r *Request, before *Site) error {
	site := &s.Site
	if site.ownCA() == "" {
		return nil
	}
	maps.DeleteFunc(site.Keys, func(qmgr, _ string) bool { return site.Member(qmgr) == nil })
	for i := range site.Members {
		m := &site.Members[i]
		was := before.Member(m.QMgr)
		sameNames := was != nil && slices.Equal(was.Hosts, m.Hosts) && slices.Equal(was.Names, m.Names)
		if sameNames && site.Keys[m.QMgr] != "" && !r.Renew {
			continue
		}
		if err := s.issue(m.QMgr, h.certificateNames(m, before), r.Now); err != nil {
			return err
		}
	}
	return nil
}
