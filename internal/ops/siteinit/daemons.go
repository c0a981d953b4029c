package siteinit

import (
	"fmt"
	"net"
	"path/filepath"
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/ops/clusterfile"
	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/internal/util/textfile"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/packaging"
)

// chooseDaemons keeps the host's daemons, and adds one for each further member on the host. A choice by --qmgr is
// kept too: a later run adds only queue managers that have become members since.
func (s *State) chooseDaemons(h *Host, r *Request) error {
	if h.clients != nil {
		return s.takeClients(h)
	}
	s.Daemons = keptDaemons(h, &s.Site)
	kept := len(s.Daemons)
	var names []string
	for _, q := range h.QMgrs {
		names = append(names, q.Name)
		isNew := kept == 0 || h.History.Site.Member(q.Name) == nil
		wanted := slices.Contains(r.QMgrs, q.Name) || (len(r.QMgrs) == 0 && isNew)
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
	for i := kept; i < len(s.Daemons); i++ {
		s.Daemons[i].Instance = h.instanceOf(s.Daemons[i].QMgr, len(s.Daemons) == 1)
	}
	return nil
}

// instanceOf returns the instance of a daemon that the history lacks. A configuration file for its queue manager decides,
// because that unit may be running, and a second one would need the same port.
func (h *Host) instanceOf(qmgr string, isAlone bool) string {
	plain := Daemon{QMgr: qmgr}
	named := Daemon{QMgr: qmgr, Instance: clusterfile.Instance(qmgr)}
	switch {
	case h.hasFileOf(&named) && named.File() != plain.File():
		return named.Instance
	case h.hasFileOf(&plain) || isAlone:
		return ""
	}
	return named.Instance
}

// hasFileOf reports whether a configuration file exists and names its queue manager. The package's example does not count.
func (h *Host) hasFileOf(d *Daemon) bool {
	data, _ := h.Read(filepath.Join(h.Dir, d.File())) // addFile reports the error for a file that the host needs
	if data == nil || packaging.IsDefault(d.File(), data) {
		return false
	}
	text, _ := textfile.Decode(data) // addFile reports a wrong encoding too
	return textOf(parseYAML(strings.ToValidUTF8(text, "?")), "queue_manager", "name") == d.QMgr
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
	if p.host.clients != nil { // its daemons run on several hosts
		return nil
	}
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
