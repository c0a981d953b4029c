package qmgr

import (
	"cmp"
	"fmt"
	"maps"
	"strings"
	"time"
	"unicode"

	"github.com/situationd/situationd/mqengine/internal/channel"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/object"
)

// The codes of a refused hello.
const (
	codeRefused     = 1
	codeNeedsCipher = 2 // the link has no TLS, and the CLUSRCVR has SSLCIPH
	codeNeedsTLS    = 3 // the link has no TLS, and Config.MemberTLS requires it
)

// lacksRequiredTLS reports whether Config.MemberTLS forbids an inbound link. A channel with SSLCIPH refuses such
// a link itself. def may be nil.
func (ch *channels) lacksRequiredTLS(r *receiver, def *object.Object) bool {
	hasCipher := def != nil && def.Str("SSLCIPH") != ""
	return r.security == nil && ch.catalog.cfg.MemberTLS == "REQUIRED" && !hasCipher
}

func (ch *channels) refusePlainLink(now time.Time, r *receiver, qmgr string) channel.Fault {
	host := hostOf(r.remote)
	ch.refusals.add(now, host, fmt.Sprintf("%s has refused '%.48s' at %s, which uses no TLS; if that is a member, restart it from the cluster file", ch.catalog.name, qmgr, host))
	return channel.Fault{ID: "AMQ9639E", Text: "the receiver has tls: required, and the sender uses no TLS; " +
		"restart a member from the cluster file with that key, and give other channels SSLCIPH at both ends"}
}

// judgeInbound checks the TLS of a link against its receiving channel, and returns the code for a refusal.
func judgeInbound(link *channel.Security, def *object.Object) (fault channel.Fault, code int) {
	fault = link.Judge(def.Str("SSLCIPH"), def.Str("SSLPEER"), def.Str("SSLCAUTH") == "REQUIRED")
	switch {
	case def.Kind() != object.ClusRcvr:
	case fault.ID == "AMQ9639E":
		return fault, codeNeedsCipher
	case fault.ID == "AMQ9635E", fault.ID == "AMQ9631E": // the sender obeys a record that only a working channel can replace
		fault.Text += "; make both ends agree; if SSLCIPH was changed while the members were stopped, restore the old value, and change it when the channels run"
	}
	return fault, codeRefused
}

// endLink closes a link whose TLS does not suit the channel.
func (s *sender) endLink(fx *Effects, fault channel.Fault) {
	fx.Closes = append(fx.Closes, s.link)
	delete(s.ch.links, s.link)
	s.linkDown(s.ch, fx, LinkDown{Link: s.link, Reason: fault.Text, ID: fault.ID})
}

func (s *sender) cipherSpec() string { return cmp.Or(s.def.Str("SSLCIPH"), s.trialCipher) }

// mayRetryWithTLS reports whether a frame shows that the partner's published record is too old to have its SSLCIPH.
// The new record may have no other way here than a channel that fails likewise. A sender never drops TLS in this way.
func (s *sender) mayRetryWithTLS(f *channel.Frame) bool {
	needsCipher := f.Kind == channel.FrameRefuse && f.Code == codeNeedsCipher
	obeysRecord := s.published != 0
	hasKeys := s.ch.catalog.qmgrObject().Str("SSLKEYR") != ""
	return needsCipher && obeysRecord && hasKeys && s.security == nil
}

func (s *sender) retryWithTLS(fx *Effects) {
	s.trialCipher = "ANY_TLS12_OR_HIGHER"
	if manual := s.ch.catalog.objectNamed(object.ClusSdr, s.name); manual != nil {
		s.trialCipher = cmp.Or(manual.Str("SSLCIPH"), s.trialCipher)
	}
	s.ch.runSender(fx, s, channel.Kick{})
}

// retryWithNewKeys ends the wait of failed senders, since the change may have removed the cause.
func (ch *channels) retryWithNewKeys(fx *Effects) {
	waits := func(s *sender) bool { return s.machine.Status() == mqi.MQCHS_RETRYING && !s.linked() }
	for _, name := range sortedWhere(ch.senders, waits) {
		ch.runSender(fx, ch.senders[name], channel.Kick{})
	}
}

func (ch *channels) noteRefusedCertificate(now time.Time, ev CertificateRefused) {
	partner := ev.Addr
	if !ev.Dialled {
		partner = hostOf(ev.Addr) // each attempt comes from another port
	}
	text := partner + " has refused the certificate of " + ch.catalog.name
	if ev.Reason != "" {
		text = ch.catalog.name + " has refused " + partner + " for " + ev.Reason
	}
	ch.refusals.add(now, partner, text)
}

func hostOf(addr string) string {
	if i := strings.LastIndexByte(addr, ':'); i >= 0 {
		return addr[:i]
	}
	return addr
}

const (
	// refusalLasts exceeds the default LONGTMR, so that a partner that keeps trying stays in the list.
	refusalLasts   = 21 * time.Minute
	maxRefusals    = 16
	maxRefusalText = 512
)

// tlsRefusals has the partners whose last link failed for a certificate. The zero value is empty.
type tlsRefusals struct{ byPartner map[string]tlsRefusal }

type tlsRefusal struct {
	text string
	at   time.Time
}

func (r tlsRefusal) isOver(now time.Time) bool { return now.Sub(r.at) > refusalLasts }

func (rs *tlsRefusals) add(now time.Time, partner, text string) {
	if rs.byPartner == nil {
		rs.byPartner = map[string]tlsRefusal{}
	}
	maps.DeleteFunc(rs.byPartner, func(p string, r tlsRefusal) bool { return p == partner || r.isOver(now) })
	if len(rs.byPartner) == maxRefusals {
		return
	}
	printable := func(r rune) rune { // a stranger chooses the names in its certificate
		if unicode.IsPrint(r) {
			return r
		}
		return '?'
	}
	text = strings.ToValidUTF8(text[:min(len(text), maxRefusalText)], "")
	rs.byPartner[partner] = tlsRefusal{strings.Map(printable, text), now}
}

// noteLink forgets a partner that has now completed a handshake.
func (rs *tlsRefusals) noteLink(partner string, link *channel.Security) {
	if link != nil {
		delete(rs.byPartner, partner)
	}
}

// current returns TLSERR. It prefers the same partner each time, so that the daemon's warning does not change.
func (rs *tlsRefusals) current(now time.Time) string {
	for _, partner := range sortedStrings(rs.byPartner) {
		if r := rs.byPartner[partner]; !r.isOver(now) {
			return r.text
		}
	}
	return ""
}
