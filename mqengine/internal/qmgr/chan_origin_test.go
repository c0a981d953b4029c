package qmgr

import (
	"slices"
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

// storeBatchRecord adds the record that a receiver keeps of its partner's last batch, and restarts the machine.
func (r *rig) storeBatchRecord() {
	r.m.channels.setRecord(&r.fx, "r/FROM.QM2|"+senderQMID, channel.ResetLast(nil, 5))
	r.fx.Unit.Sync = true
	r.settle()
	r.crash()
}

var (
	stranger  = Origin{IsOtherHost: true}
	namedHost = Origin{IsOtherHost: true, IsNamed: true}
)

func TestOrigin_DecidesOnALinkWithoutACertificate(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		origin     Origin
		isAdmitted bool
		warning    string
	}{
		{Origin{}, true, "TLSERR()"},
		{namedHost, true, "admits the channel FROM.QM2 from 10.0.0.2 by its address"},
		{stranger, false, "add 10.0.0.2 to the receiver's cluster file or /etc/situationd/members.yaml; on a closed network, set tls: off"},
		{Origin{UserRefusal: "the user nobody may not"}, false, "refused 'QM2' at 10.0.0.2: the user nobody may not"},
	} {
		r := newRig(t)
		r.define("DEFINE CHANNEL(FROM.QM2) CHLTYPE(RCVR)")
		isAdmitted := r.admits("10.0.0.2", c.origin)
		if status := r.mqsc("DISPLAY QMSTATUS TLSERR"); isAdmitted != c.isAdmitted || !strings.Contains(status, c.warning) {
			t.Errorf("%+v: admitted %v, %s", c.origin, isAdmitted, status)
		}
	}
}

func TestOrigin_PartnerFromBeforeTheCheckKeepsOneHost(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.define("DEFINE CHANNEL(FROM.QM2) CHLTYPE(RCVR)")
	r.storeBatchRecord()
	if r.admits("127.0.0.1", Origin{UserRefusal: "no"}) {
		t.Error("a refused user is admitted")
	}
	if !r.admits("10.0.0.2", stranger) {
		t.Fatal("the upgrade has stopped the channel")
	}
	r.storeBatchRecord()
	if r.admits("10.0.0.9", stranger) || !r.admits("10.0.0.2", stranger) {
		t.Error("after a restart, the channel is not tied to its host")
	}
}

func TestOrigin_HostThatIsNoLongerNamedIsRefused(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.define("DEFINE CHANNEL(FROM.QM2) CHLTYPE(RCVR)")
	r.admits("10.0.0.2", namedHost)
	r.storeBatchRecord()
	if r.admits("10.0.0.2", stranger) {
		t.Error("it is admitted")
	}
}

func TestOrigin_ListenerWithoutTLSIsReported(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		listen, memberTLS, keys string
		tlsOff, want            bool
	}{
		{listen: "10.0.0.1:1414", want: true}, {listen: "[::]:1414", want: true}, {listen: "127.0.0.1:1414"},
		{listen: "10.0.0.1:1414", tlsOff: true}, {listen: "10.0.0.1:1414", memberTLS: "REQUIRED"}, {listen: "10.0.0.1:1414", keys: "ssl"},
	} {
		r := newRig(t)
		r.cfg.Listen, r.cfg.TLSOff, r.cfg.MemberTLS = c.listen, c.tlsOff, c.memberTLS
		r.crash()
		r.define("ALTER QMGR SSLKEYR('" + c.keys + "')")
		if status := r.mqsc("DISPLAY QMSTATUS TLSERR"); strings.Contains(status, "tls: off") != c.want {
			t.Errorf("%+v: %s", c, status)
		}
	}
}

func TestPartnerHosts(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.define("DEFINE QLOCAL(X) USAGE(XMITQ)", "DEFINE CHANNEL(A) CHLTYPE(SDR) CONNAME('mq2(1414), ::2(1415)') XMITQ(X)",
		"DEFINE CHANNEL(B) CHLTYPE(CLUSSDR) CONNAME('10.0.0.3') CLUSTER(C1)", "DEFINE CHANNEL(C) CHLTYPE(CLUSRCVR) CONNAME('mq1(1414)') CLUSTER(C1)")
	got := slices.Compact(slices.Sorted(slices.Values(r.m.PartnerHosts(r.now))))
	if want := []string{"10.0.0.3", "::2", "mq1", "mq2"}; !slices.Equal(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
}
