package qmgr

import (
	"github.com/situationd/situationd/mqengine/internal/channel"
)

// refreshes are the REFRESH SECURITY TYPE(SSL) commands that wait until the
// shell has read the key repository.
type refreshes struct {
	last    uint64
	waiting map[uint64]waitingCall
}

// waitingCall identifies the call to reply to.
type waitingCall struct {
	conn *conn
	tag  uint64
}

// refreshesMax limits the number of waiting REFRESH SECURITY commands.
const refreshesMax = 100

func (cc *clusterCommands) refreshKeys(fx *Effects, c *conn, tag uint64) {
	r := &cc.refresh
	folder := cc.catalog.qmgrObject().Str("SSLKEYR")
	switch {
	case folder == "":
		c.ok(fx, tag, failedText("AMQ9657E", "The queue manager has no key repository: set SSLKEYR to a folder with cert.pem, key.pem and ca.pem."))
		return
	case len(r.waiting) >= refreshesMax:
		c.ok(fx, tag, failedText("AMQ9710E", "Too many REFRESH SECURITY commands are under way."))
		return
	case r.waiting == nil:
		r.waiting = map[uint64]waitingCall{}
	}
	r.last++
	r.waiting[r.last] = waitingCall{c, tag}
	fx.Keys = append(fx.Keys, KeyChange{Folder: folder, Refresh: r.last})
}

// keysRead replies to a REFRESH SECURITY. As in MQ, TLS channels finish their current batch and
// reconnect, so that no link survives with a certificate that is no longer trusted. Senders reconnect
// themselves; for receivers the partner reconnects.
func (cc *clusterCommands) keysRead(fx *Effects, ev KeysRead) {
	w, asked := cc.refresh.waiting[ev.Refresh]
	if !asked {
		return // SSLKEYR was changed, which does not affect open links
	}
	delete(cc.refresh.waiting, ev.Refresh)
	res := done("AMQ8560I")
	if ev.Reason != "" {
		res = failedText("AMQ9657E", "The key repository could not be opened: "+ev.Reason+". Channels go on with what was read before.")
	} else {
		cc.channels.renewLinks(fx)
	}
	if !w.conn.ended {
		w.conn.ok(fx, w.tag, res)
	}
}

func (ch *channels) renewLinks(fx *Effects) {
	if ch.member.repo == nil {
		return
	}
	for _, name := range sortedStrings(ch.senders) {
		switch s := ch.senders[name]; {
		case s.linked() && s.security != nil:
			ch.runSender(fx, s, channel.Renew{})
		case !s.linked() && s.def.Str("SSLCIPH") != "":
			ch.runSender(fx, s, channel.Kick{}) // the new keys may fix the cause of its failure
		}
	}
	for _, k := range sortedReceivers(ch.receivers) {
		if r := ch.receivers[k]; r.security != nil {
			ch.runReceiver(fx, r, channel.Stop{Keep: true})
		}
	}
}
