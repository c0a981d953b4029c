package daemon

import (
	"context"
	"net"
	"net/netip"
	"net/url"
	"os"
	"sync"
	"time"

	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/peers/members"
	"github.com/situationd/situationd/internal/util/caller"
	"github.com/situationd/situationd/mqengine/object"
)

// connameInterval limits the commands that callers from unknown hosts can cause.
const connameInterval = 30 * time.Second

// siteHosts knows the hosts that the site names. Their daemons may use the port without TLS.
type siteHosts struct {
	daemon *Daemon
	hosts  caller.Hosts

	asking   sync.Mutex
	askedAt  time.Time
	connames []string
}

// inFiles returns the hosts of the peers, the members files and the cluster file.
func (s *siteHosts) inFiles() (hosts []string) {
	d := s.daemon
	hosts = d.peerURLHosts()
	for _, m := range d.peers.Members() {
		hosts = append(hosts, members.Hosts(m.Member)...)
	}
	return append(hosts, d.checks.warnings.files.found.Last().member.Hosts()...)
}

func (d *Daemon) peerURLHosts() (hosts []string) {
	for _, e := range d.config.Peers {
		if u, err := url.Parse(e.URL); err == nil && e.URL != "" {
			hosts = append(hosts, u.Hostname())
		}
	}
	return hosts
}

// peerHosts returns the hosts of the peers for a hosted queue manager. It reads the members files itself, because that
// queue manager accepts channels before the daemon has loaded them.
func (d *Daemon) peerHosts() []string {
	hosts := d.peerURLHosts()
	for _, e := range d.config.MemberFiles() {
		hosts = append(hosts, members.HostsIn(e.File)...)
	}
	return hosts
}

// ownNames returns the names by which peers and operators on this host may call the port.
func (s *siteHosts) ownNames() []string {
	name, _ := os.Hostname()                                     // without it, the other names remain
	host, _, _ := net.SplitHostPort(s.daemon.config.HTTP.Listen) // package config has checked it
	return append(s.inFiles(), name, host)
}

func (s *siteHosts) include(ctx context.Context, from netip.Addr) bool {
	return s.hosts.Include(ctx, from, s.inFiles()) || s.hosts.Include(ctx, from, s.inCONNAMEs(ctx))
}

// inCONNAMEs returns the hosts of the queue manager's partners. They stay while it does not answer.
func (s *siteHosts) inCONNAMEs(ctx context.Context) []string {
	s.asking.Lock()
	defer s.asking.Unlock()
	if time.Since(s.askedAt) < connameInterval {
		return s.connames
	}
	s.askedAt = time.Now()
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), channelsTimeout)
	defer cancel()
	var hosts []string
	for _, noun := range []string{"CLUSQMGR", "CHANNEL"} {
		rows, _ := backend.Inquire(ctx, s.daemon.link, backend.InquiryOf(noun, "*", nil, "CONNAME")) // the daemon may lack the authority for some
		for _, row := range rows {
			hosts = append(hosts, object.HostsOf(row["CONNAME"])...)
		}
	}
	if hosts != nil {
		s.connames = hosts
	}
	return s.connames
}
