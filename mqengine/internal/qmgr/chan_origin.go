package qmgr

import (
	"fmt"
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/internal/channel"
)

// Origin describes the caller of an inbound link without a certificate. The zero value needs no check.
type Origin struct {
	// UserRefusal is the reason why the calling user of this host may not connect, or blank.
	UserRefusal string
	IsOtherHost bool
}

// judgeOrigin refuses a link without a certificate, unless it comes from a trusted user of this host. While a cluster
// changes to TLS, every other host is admitted too.
func (ch *channels) judgeOrigin(now time.Time, r *receiver, qmgr string) channel.Fault {
	host := hostOf(r.remote)
	var reason string
	switch {
	case r.origin.UserRefusal != "":
		reason = r.origin.UserRefusal + ", which for a channel is a TLS certificate"
	case r.origin.IsOtherHost && ch.catalog.cfg.MemberTLS != "OPTIONAL":
		reason = api.NeedsCertificate + "; give both ends TLS, with tls in a cluster file or with SSLKEYR and SSLCIPH; " +
			"on a closed network, give the receiver tls: off (for strmqm, --tls off)"
	default:
		return channel.Fault{}
	}
	ch.refusals.add(now, host, fmt.Sprintf("%s has refused '%.48s' at %s: %s", ch.catalog.name, qmgr, host, reason))
	return channel.Fault{ID: "AMQ9777E", Text: reason}
}

// tlsSetting returns CHLTLS. It is blank without a setting, so that other hosts need SSLCIPH.
func (ch *channels) tlsSetting() string {
	if cfg := ch.catalog.cfg; cfg.MemberTLS != "" || !cfg.TLSOff {
		return cfg.MemberTLS
	}
	return "OFF"
}
