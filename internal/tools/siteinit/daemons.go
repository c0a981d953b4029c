package siteinit

import (
	"fmt"
	"net"
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/internal/util/wording"
)

// chooseDaemons keeps the host's daemons, and adds one for each further member on the host. A choice by --qmgr is
// kept too: a later run adds only queue managers that have become members since.
func (s *State) chooseDaemons(h *Host, r *Request) error {
	s.Daemons = keptDaemons(h, &s.Site)
	kept := len(s.Daemons)
	var names []string
	for _, q := range h.QMgrs {
		names = append(names, q.Name)
		isNew := kept == 0 || h.History.Site.Member(q.Name) == nil
		wanted := slices.Contains(r.QMgrs, q.Name) || len(r.QMgrs) == 0 && isNew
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

// keptDaemons returns the daemons of earlier runs, with the installation and folders that their queue managers have now.
func keptDaemons(h *Host, site *Site) (kept []Daemon) {
	if h.History == nil || h.hasForeignHistory(site) {
		return nil
	}
	for _, d := range h.History.Daemons {
		if site.Member(d.QMgr) == nil {
			continue
		}
		if q := h.qmgr(d.QMgr); q != nil {
			found := q.Daemon
			found.Instance = d.Instance
			found.Data = d.Data
			d = found
		}
		kept = append(kept, d)
	}
	return kept
}

// hasForeignHistory reports whether the history was copied from another member's host.
func (h *Host) hasForeignHistory(site *Site) bool {
	hasDaemon := slices.ContainsFunc(h.History.Daemons, func(d Daemon) bool { return h.qmgr(d.QMgr) != nil })
	hasMember := slices.ContainsFunc(h.QMgrs, func(q QMgr) bool { return site.Member(q.Name) != nil })
	return hasMember && !hasDaemon
}

// checkPorts reports two daemons of this host that could not both listen. It reads the files as they will be,
// because a person may have bound each daemon to its own address.
func (p *Plan) checkPorts() error {
	type listener struct{ qmgr, host, port string }
	var listeners []listener
	for i := range p.Daemons {
		d := &p.Daemons[i]
		host, port, err := net.SplitHostPort(textOf(p.daemonSettings(d), "http", "listen"))
		if err != nil {
			continue // doctor reports the file
		}
		for _, other := range listeners {
			overlaps := other.host == host || isWildcard(other.host) || isWildcard(host)
			if other.port == port && overlaps {
				return fmt.Errorf("the daemons of %s and %s would both listen on port %s of this host, and nothing was changed; on %s run: %s",
					other.qmgr, d.QMgr, port, p.next.Site.FirstHost, p.portRemedy(d))
			}
		}
		listeners = append(listeners, listener{d.QMgr, host, port})
	}
	return nil
}

func isWildcard(host string) bool { return host == "" || net.ParseIP(host).IsUnspecified() }

// portRemedy returns the command that gives a daemon a port which is free on this host.
func (p *Plan) portRemedy(d *Daemon) string {
	m := *p.next.Site.Member(d.QMgr)
	m.Port = p.next.Site.freePort(&m, p.host.isLocal)
	return memberCommand(&m)
}

// memberCommand returns the command that gives a member this address.
func memberCommand(m *Member) string {
	return cmdline.Own("init", "--member", m.QMgr+"="+strings.Join(m.Targets(), ","))
}
