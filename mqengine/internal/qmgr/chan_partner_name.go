package qmgr

import (
	"strings"

	"github.com/situationd/situationd/mqengine/internal/channel"
	"github.com/situationd/situationd/mqengine/object"
)

// The name of a CLUSSDR may contain +QMNAME+ in place of the full repository's name. Such a channel
// carries no messages: it pings its partner, with the usual retries. The reply contains the partner's
// name, and the definition is then renamed.

// partnerInsert stands for the name of the queue manager at the other end.
const partnerInsert = "+QMNAME+"

// lacksPartnerName reports whether a channel's name still contains partnerInsert.
func lacksPartnerName(name string) bool { return strings.Contains(name, partnerInsert) }

// withPartnerName replaces partnerInsert in a channel's name. As in MQ, an overlong result is truncated.
func withPartnerName(name, qmgr string) string {
	if !lacksPartnerName(name) {
		return name
	}
	name = strings.Replace(name, partnerInsert, qmgr, 1)
	return name[:min(len(name), object.MaxChannelName)]
}

// checkObjectName checks the name in a DEFINE.
func checkObjectName(kind object.Kind, name string) error {
	if kind == object.ClusSdr {
		name = strings.Replace(name, partnerInsert, "_QMNAME_", 1)
	}
	return object.CheckName(kind, name)
}

// partnerNamed handles the reply to the ping. The renamed definition replaces any CLUSSDR that
// has the new name, so that a script can be run twice.
func (s *sender) partnerNamed(fx *Effects, accept *channel.Frame) {
	ch := s.ch
	fx.Closes = append(fx.Closes, s.link)
	delete(ch.links, s.link)
	name, def := withPartnerName(s.name, accept.QMgr), ch.catalog.objectNamed(object.ClusSdr, s.name)
	switch other := ch.catalog.find(spaceChannel, name); {
	case def == nil:
		s.linkDown(ch, fx, LinkDown{Reason: "the channel was deleted"})
	case object.CheckChannelName(name) != nil, other != nil && other.Kind() != object.ClusSdr:
		s.linkDown(ch, fx, LinkDown{Reason: "the channel cannot be renamed to '" + name + "': the name is invalid or in use"})
	default:
		s.link, s.forgotten = 0, true
		delete(ch.senders, s.name)
		ch.deleteRecord(fx, "s/"+s.name)
		ch.events.renameObject(fx, def, name)
		logf(fx, "AMQ9002I", "Channel '%s' reached queue manager '%s', and is named '%s' now.", s.name, accept.QMgr, name)
	}
}
