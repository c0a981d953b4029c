package console

import (
	"slices"

	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/apitype"
)

// ownMember returns the daemon's own report for the site. It is built once per snapshot.
func (snap *snapshot) ownMember() triage.SiteMember {
	snap = snap.shared()
	snap.ownOnce.Do(func() { snap.own = triage.OwnMember(snap.Judgement) })
	return snap.own
}

var senderTypes = []string{"CLUSSDR", "SDR", "SVR"}

// senders counts the sending channels in the last sample, so the site costs the queue manager no inquiry.
func (snap *snapshot) senders() apitype.Senders {
	out := apitype.Senders{Watched: snap.Way != nil}
	if snap.Sample == nil {
		return out
	}
	running, down := map[string]bool{}, map[string]bool{}
	add := func(channel string, isRunning, isDown bool) {
		switch {
		case channel == "":
		case isDown:
			down[channel] = true
		case isRunning:
			running[channel] = true
		}
	}
	for i := range snap.Sample.Rows {
		for in := range snap.Sample.Rows[i].OtherInstances() {
			add(in.Channel, in.Running, !in.Reachable)
		}
	}
	for i := range snap.Sample.Others {
		c, isChannel := snap.Sample.Others[i].ChannelAttrs()
		if isChannel && slices.Contains(senderTypes, c.CHLTYPE) {
			add(c.CHANNEL, c.STATUS == "RUNNING", slices.Contains(blockedChannelStates, c.STATUS))
		}
	}
	out.Running, out.Down = len(running), len(down)
	return out
}
