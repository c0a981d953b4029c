package qmgr

import (
	"fmt"
	"net"
	"time"

	"github.com/situationd/situationd/mqengine/internal/channel"
	"github.com/situationd/situationd/mqengine/object"
)

// Origin describes the caller of an inbound link without a certificate. The zero value needs no check.
type Origin struct {
	// UserRefusal is the reason why the calling user of this host may not connect, or blank.
	UserRefusal string
	IsOtherHost bool
	// IsNamed is set if the site's files or a known CONNAME name that other host.
	IsNamed bool
}

const (
	tlsOffHint = "on a closed network, set tls: off (for strmqm, --tls off)"
	tlsAdvice  = "give the channels TLS, with tls in a cluster file or with SSLCIPH; " + tlsOffHint
	// noHost is the record of a partner that has been checked since its first link.
	noHost = "-"
)

// judgeOrigin refuses a link without a certificate unless the site trusts its user or its host.
//
// A store of a release without this check may know a partner whose address nothing names, such as the sender of a
// one-way channel. That partner stays admitted, but only from the host of its next link.
func (ch *channels) judgeOrigin(fx *Effects, r *receiver, name string, hello *channel.Frame) channel.Fault {
	host, partner := hostOf(r.remote), name+"|"+hello.QMID
	admitted, isChecked := ch.records["from/"+partner]
	isKept := string(admitted) == host || (!isChecked && ch.records["r/"+partner] != nil)
	isStranger := r.origin.IsOtherHost && !r.origin.IsNamed
	reason := ""
	switch {
	case r.origin.UserRefusal != "":
		reason = r.origin.UserRefusal + ", which for a channel is a TLS certificate"
	case isStranger && !isKept:
		reason = "the sender has no TLS certificate, and the site does not name its host; give the channel TLS, or add " + host +
			" to the receiver's cluster file or /etc/situationd/members.yaml; " + tlsOffHint
	}
	if reason != "" {
		ch.refusals.add(fx.now, host, fmt.Sprintf("%s has refused '%.48s' at %s: %s", ch.catalog.name, hello.QMgr, host, reason))
		return channel.Fault{ID: "AMQ9777E", Text: reason}
	}
	if r.origin.IsOtherHost {
		delete(ch.refusals.byPartner, host)
	}
	switch {
	case isChecked || hello.Ping:
	case isStranger:
		ch.setRecord(fx, "from/"+partner, []byte(host))
	default:
		ch.setRecord(fx, "from/"+partner, []byte(noHost))
	}
	return channel.Fault{}
}

// uncertifiedPartner describes a running channel that only its address has admitted, or returns "".
func (ch *channels) uncertifiedPartner() string {
	for _, key := range sortedReceivers(ch.receivers) {
		if r := ch.receivers[key]; r.origin.IsOtherHost {
			return fmt.Sprintf("%s admits the channel %s from %s by its address, without a TLS certificate; %s",
				ch.catalog.name, key.channel, hostOf(r.remote), tlsAdvice)
		}
	}
	return ""
}

// withoutTLS describes a listener that other hosts can reach although no channel can have TLS, or returns "".
func (ls *listeners) withoutTLS() string {
	if cfg := ls.catalog.cfg; cfg.TLSOff || cfg.MemberTLS != "" || ls.catalog.qmgrObject().Str("SSLKEYR") != "" {
		return ""
	}
	for _, l := range ls.sorted() {
		if host, _, _ := net.SplitHostPort(l.addr); l.running && !net.ParseIP(host).IsLoopback() {
			return fmt.Sprintf("the listener of %s on %s has no TLS, so it refuses the hosts that the site does not name; %s", ls.catalog.name, l.addr, tlsAdvice)
		}
	}
	return ""
}

// PartnerHosts returns the hosts in the CONNAMEs of the sender channels and of the cluster's members.
func (m *Machine) PartnerHosts(now time.Time) (hosts []string) {
	defs := append(m.catalog.objectsOf(object.Sender), m.catalog.objectsOf(object.ClusSdr)...)
	for _, rec := range m.member.repo.QMgrs() {
		defs = append(defs, rec.Object)
	}
	for _, def := range defs {
		hosts = append(hosts, object.HostsOf(def.Str("CONNAME"))...)
	}
	return hosts
}
