package mqengine

import (
	"time"

	"github.com/situationd/situationd/internal/util/caller"
	"github.com/situationd/situationd/mqengine/internal/qmgr"
	"github.com/situationd/situationd/mqengine/transport"
)

// origins finds out where an accepted link comes from, if it has no certificate.
type origins struct {
	socket    string
	siteHosts func() []string // may be nil
	hosts     caller.Hosts
}

// originOf returns the zero value for a link that needs no check of its address.
func (l *links) originOf(link transport.Link) qmgr.Origin {
	o := l.origins
	if state := link.TLS(); o == nil || (state != nil && len(state.PeerCertificates) > 0) {
		return qmgr.Origin{}
	}
	from := caller.Of(link.LocalAddr(), link.RemoteAddr())
	if err := from.CheckUser(o.socket); err != nil {
		return qmgr.Origin{UserRefusal: err.Error()}
	}
	if !from.IsOtherHost() {
		return qmgr.Origin{}
	}
	hosts := l.partnerHosts()
	if o.siteHosts != nil {
		hosts = append(hosts, o.siteHosts()...)
	}
	return qmgr.Origin{IsOtherHost: true, IsNamed: o.hosts.Include(l.ctx, from.Remote.Addr(), hosts)}
}

// partnerHosts returns nil if the queue manager ends meanwhile.
func (l *links) partnerHosts() []string {
	answer := make(chan []string, 1)
	if !l.mailbox.post(item{inspect: func(m *qmgr.Machine) { answer <- m.PartnerHosts(time.Now()) }}) {
		return nil
	}
	select {
	case hosts := <-answer:
		return hosts
	case <-l.ctx.Done():
		return nil
	}
}
