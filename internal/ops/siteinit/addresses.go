package siteinit

import (
	"cmp"
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/ops/clusterfile"
	"github.com/situationd/situationd/internal/ops/clusterlint"
	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/internal/util/wording"
)

// chooseMembers takes the members from the cluster in the first run. Later only the request changes them, so that a
// new password never brings a new member along, and no CONNAME redirects a login. Only a standby that this host
// reports, and a member of a cluster file with TLS, is added without a request.
func (s *Site) chooseMembers(h *Host, r *Request) error {
	if h.clients != nil {
		s.Members = h.clients.siteMembers()
		return s.checkMembers()
	}
	known := h.known(r.QMgrs)
	add := func(qmgr string) {
		hosts, _ := h.withStandby(qmgr, known[qmgr].Hosts)
		s.Members = append(s.Members, Member{QMgr: qmgr, Hosts: hosts, QMID: known[qmgr].QMID, FromCluster: true})
	}
	if len(s.Members) == 0 {
		if len(known) == 0 && len(r.Members) == 0 {
			return h.whyNoCluster(r.QMgrs)
		}
		for qmgr := range known {
			add(qmgr)
		}
	}
	for _, qmgr := range h.NeedCertificates {
		if slices.Contains(r.Without, qmgr) {
			return fmt.Errorf("%s is still in %s, so the members would accept it, and the next run would add it again; delete its line on all hosts first", qmgr, clusterfile.Name)
		}
		if s.Member(qmgr) == nil && known[qmgr].QMgr != "" {
			add(qmgr)
		}
	}
	for _, stated := range r.Members {
		if s.Member(stated.QMgr) == nil {
			add(stated.QMgr)
		}
		if len(stated.Hosts) > 0 {
			s.Member(stated.QMgr).setAddress(&stated, known[stated.QMgr].QMID)
		}
	}
	s.Members = slices.DeleteFunc(s.Members, func(m Member) bool { return slices.Contains(r.Without, m.QMgr) })
	for i := range s.Members {
		m := &s.Members[i]
		if hosts, certain := h.withStandby(m.QMgr, m.Hosts); certain && m.FromCluster {
			m.Hosts = hosts
		}
	}
	slices.SortFunc(s.Members, func(a, b Member) int { return cmp.Compare(a.QMgr, b.QMgr) })
	for i := range s.Members {
		if m := &s.Members[i]; m.Port == 0 {
			m.Port = s.freePort(m, h.isLocal)
		}
	}
	return s.checkMembers()
}

// setAddress gives a member the address that a person has stated.
func (m *Member) setAddress(stated *Member, qmid string) {
	if m.QMID != "" || !slices.Equal(m.Hosts, stated.Hosts) { // repeating an address of release 0.4.0 changes nothing
		m.QMID = cmp.Or(qmid, m.QMID)
	}
	m.Hosts = stated.Hosts
	m.Port = cmp.Or(stated.Port, m.Port)
	m.FromCluster = false
}

// freePort returns the first port that no member has on one of m's hosts. Queue managers of this host share it
// whatever their addresses are, because each may have a floating one.
func (s *Site) freePort(m *Member, isLocal func(qmgr string) bool) int {
	taken := map[int]bool{}
	for _, other := range s.Members {
		if (isLocal(m.QMgr) && isLocal(other.QMgr)) || shareHost(m.Hosts, other.Hosts) {
			taken[other.Port] = true
		}
	}
	port := firstPort
	for taken[port] {
		port++
	}
	return port
}

func shareHost(hosts, others []string) bool {
	if slices.ContainsFunc(hosts, clusterlint.IsLoopback) && slices.ContainsFunc(others, clusterlint.IsLoopback) {
		return true
	}
	return slices.ContainsFunc(hosts, func(host string) bool { return hasHost(others, host) })
}

// hasHost reports whether a list has this host, with or without its domain.
func hasHost(hosts []string, host string) bool {
	return slices.ContainsFunc(hosts, func(other string) bool { return other == host || other == shortName(host) || shortName(other) == host })
}

func shortName(host string) string {
	if net.ParseIP(host) != nil {
		return host
	}
	short, _, _ := strings.Cut(host, ".")
	return short
}

// withStandby is withInstances for any member. It also knows that an IP address of this host stands for the
// instance on this host.
func (h *Host) withStandby(qmgr string, hosts []string) (complete []string, certain bool) {
	q := h.qmgr(qmgr)
	complete, certain = q.withInstances(hosts)
	if certain || len(hosts) != 1 {
		return complete, certain
	}
	others := slices.DeleteFunc(slices.Clone(q.Instances), func(host string) bool { return hasHost(h.Names, host) })
	isOwnAddress := h.hasAddress(hosts[0]) && !clusterlint.IsLoopback(hosts[0])
	if isOwnAddress && len(others) < len(q.Instances) {
		return slices.Concat(hosts, others), true
	}
	return complete, false
}

// withInstances returns a member's hosts, completed by those of the queue manager's instances. An address that is
// no instance's name may stand for any of them, so it is replaced, and the result is not certain. q may be nil.
func (q *QMgr) withInstances(hosts []string) (complete []string, certain bool) {
	if q == nil || len(q.Instances) < 2 {
		return hosts, true
	}
	matched := slices.DeleteFunc(slices.Clone(hosts), func(host string) bool { return !hasHost(q.Instances, host) })
	missing := slices.DeleteFunc(slices.Clone(q.Instances), func(host string) bool { return hasHost(hosts, host) })
	hasOtherNames := len(matched) == 0 && len(hosts) >= len(q.Instances)
	addresses := slices.DeleteFunc(slices.Clone(hosts), func(host string) bool { return net.ParseIP(host) == nil })
	hasAddressForEach := len(addresses) >= len(missing) // an IP address may be that of any missing instance
	if hasAddressForEach || hasOtherNames {
		return hosts, true
	}
	return append(matched, missing...), len(matched) == len(hosts)
}

// noteAddresses adds a note for each address that the host's facts contradict.
func (p *Plan) noteAddresses(known map[string]Record) {
	site := &p.next.Site
	for i := range p.Daemons {
		q, m := p.host.qmgr(p.Daemons[i].QMgr), *site.Member(p.Daemons[i].QMgr)
		complete, _ := p.host.withStandby(m.QMgr, m.Hosts)
		switch {
		case q == nil:
			p.notef("This host has no queue manager %s now, so its daemon stays as it is. If the queue manager is gone for good, run init --without %[1]s on %s.", m.QMgr, site.FirstHost)
		case !slices.Equal(complete, m.Hosts):
			m.Hosts = complete
			p.notef("%s has a standby, and runs on %s. To reach it after a failover, run on %s: %s",
				m.QMgr, wording.List(q.Instances, maxNamed), site.FirstHost, memberCommand(&m))
		case q.MayFailOver && len(m.Hosts) == 1:
			p.notef("%s can fail over to a standby. Unless the address %s moves with it, name all its hosts by running this on %s: situationd init --member %[1]s=HOST,HOST",
				m.QMgr, m.Hosts[0], site.FirstHost)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(known)) {
		if m := site.Member(name); m != nil {
			p.noteRebuilt(*m, known[name])
		}
	}
}

// noteRebuilt adds the notes on a queue manager that was deleted and created again.
func (p *Plan) noteRebuilt(m Member, now Record) {
	if len(now.Former) > 0 {
		p.notef("The cluster still lists a former %s, and may still send messages to it. On a full repository, run: RESET CLUSTER(%s) ACTION(FORCEREMOVE) QMID(%s) QUEUES(YES)",
			m.QMgr, cmdline.MQSC(now.Former[0].Cluster), cmdline.MQSC(now.Former[0].QMID))
	}
	rebuilt := m.QMID != now.QMID && (m.QMID != "" || len(now.Former) > 0)
	if rebuilt && len(now.Hosts) > 0 && !shareHost(m.Hosts, now.Hosts) {
		was := strings.Join(m.Targets(), " ")
		m.Hosts = now.Hosts
		p.notef("%s was rebuilt as %s, and its daemon's address is still %s. To use its new CONNAME, run on %s: %s",
			m.QMgr, now.QMID, was, p.next.Site.FirstHost, memberCommand(&m))
	}
}
