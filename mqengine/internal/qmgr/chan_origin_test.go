package qmgr

import (
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/mqengine/internal/channel"
)

const senderQMID = "QM2_2026-11-30_04.57.10"

// admits reports whether the sender of FROM.QM2 gets a running channel.
func (r *rig) admits(host string, origin Origin) bool {
	return r.admitsHello(host, origin, &channel.Frame{
		Kind: channel.FrameHello, Version: channel.ProtocolVersion, Type: "SDR", Channel: "FROM.QM2", QMgr: "QM2", QMID: senderQMID,
	})
}

func (r *rig) admitsHello(host string, origin Origin, hello *channel.Frame) bool {
	link := ^LinkID(0) - LinkID(r.now.Unix())
	r.after(time.Second)
	r.step(LinkAccepted{Link: link, Remote: host + ":50000", Origin: origin})
	r.step(LinkFrame{Link: link, Frame: hello})
	return r.m.channels.links[link] != nil
}

var otherHost = Origin{IsOtherHost: true}

func TestOrigin_DecidesOnALinkWithoutACertificate(t *testing.T) {
	t.Parallel()
	nobody := Origin{UserRefusal: "the user nobody may not"}
	for _, c := range []struct {
		origin            Origin
		memberTLS, status string
		isAdmitted        bool
	}{
		{Origin{}, "", "CHLTLS() TLSERR()", true},
		{otherHost, "", "on a closed network, give the receiver tls: off", false},
		{otherHost, "OPTIONAL", "CHLTLS(OPTIONAL) TLSERR()", true},
		{otherHost, "REQUIRED", "which uses no TLS", false},
		{nobody, "", "refused 'QM2' at 10.0.0.2: the user nobody may not", false},
		{nobody, "OPTIONAL", "the user nobody may not", false},
	} {
		r := newRig(t)
		r.cfg.MemberTLS = c.memberTLS
		r.crash()
		// A CONNAME gives its host no right.
		r.define("DEFINE CHANNEL(FROM.QM2) CHLTYPE(RCVR)", "DEFINE CHANNEL(TO.QM2) CHLTYPE(SDR) CONNAME('10.0.0.2') XMITQ(X)")
		isAdmitted := r.admits("10.0.0.2", c.origin)
		if status := r.mqsc("DISPLAY QMSTATUS CHLTLS TLSERR"); isAdmitted != c.isAdmitted || !strings.Contains(status, c.status) {
			t.Errorf("%+v: admitted %v, %s", c, isAdmitted, status)
		}
	}
}
