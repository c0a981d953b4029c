package qmgr

import (
	"strconv"
	"strings"
	"time"

	"github.com/situationd/situationd/mqengine/internal/channel"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/mqengine/object"
)

// inboundObject returns the named channel that accepts connections (CLUSRCVR, RCVR or SVRCONN), or nil.
// STOP CHANNEL makes such a channel refuse connections, and START CHANNEL allows them again.
func (cc *clusterCommands) inboundObject(name string) *object.Object {
	if o := cc.catalog.receivingObject(name); o != nil {
		return o
	}
	return cc.catalog.objectNamed(object.SvrConn, name)
}

// svrConnRemark returns the remark that a command on a SVRCONN channel has no effect, or nil for other channels.
func svrConnRemark(o *object.Object, verb string) []mqsc.Response {
	if o == nil || o.Kind() != object.SvrConn {
		return nil
	}
	return []mqsc.Response{mqsc.Reply(mqi.AcceptedWithoutEffect, verb+" CHANNEL("+o.Name+")", "applications connect without a channel")}
}

// inertChannelReply returns the reply to START or STOP for a channel whose type is stored but never run.
// It returns false if there is no such channel.
func (cc *clusterCommands) inertChannelReply(verb, id, name string) (mqsc.Result, bool) {
	d := cc.catalog.inertNamed("CHANNEL", name, "")
	switch {
	case d == nil:
		return mqsc.Result{}, false
	case d.Value("CHLTYPE") == "CLNTCONN":
		return failed("AMQ9502E", name), true
	}
	why := "there are no " + d.Value("CHLTYPE") + " channels; SDR and RCVR do the same between two queue managers"
	return done(id, mqsc.Reply(mqi.AcceptedWithoutEffect, verb+" CHANNEL("+name+")", why)), true
}

func (cc *clusterCommands) startChannel(fx *Effects, cmd *mqsc.Command) mqsc.Result {
	name := cmd.Name
	if o := cc.inboundObject(name); o != nil {
		delete(cc.channels.stopped, name)
		cc.channels.deleteRecord(fx, "stop/"+name)
		fx.Unit.Sync = true
		return done("AMQ8018I", svrConnRemark(o, "START")...)
	}
	s := cc.channels.senderNamed(fx, name)
	if s == nil || s.forgotten {
		if res, ok := cc.inertChannelReply("START", "AMQ8018I", name); ok {
			return res
		}
		return cc.noSender(fx.now, name)
	}
	if q, _ := cc.channels.transmitQueue(s.def); q == nil || !q.attr.xmit {
		// The channel would run, but would never send a message.
		return cc.noSender(fx.now, name)
	}
	switch s.machine.Status() {
	case mqi.MQCHS_STOPPED, mqi.MQCHS_INACTIVE, mqi.MQCHS_RETRYING, mqi.MQCHS_STOPPING:
		s.stuckOn = channel.Fault{}
		s.updateQueue()
		s.releaseQueue(fx)
		cc.channels.runSender(fx, s, channel.Start{})
		fx.Unit.Sync = true
		return done("AMQ8018I")
	default:
		if ignoresState(cmd) {
			return done("AMQ8018I")
		}
		return failed("AMQ9514E", name)
	}
}

// noSender returns the error reply that explains why a name has no sending channel.
func (cc *clusterCommands) noSender(now time.Time, name string) mqsc.Result {
	def, _ := cc.channels.senderDefinition(now, name)
	switch {
	case def == nil && (cc.catalog.find(spaceOf(object.SvrConn), name) != nil || cc.catalog.inertNamed("CHANNEL", name, "") != nil):
		return failed("AMQ9502E", name)
	case def == nil:
		return failed("AMQ9519E", name)
	case def.Kind() == object.Sender:
		return failedText("AMQ8147E", "Channel '"+name+"' has no transmission queue: "+def.Str("XMITQ")+" is not a local queue with USAGE(XMITQ).")
	}
	return failedText("AMQ9526E", "Channel '"+name+"' cannot be used: its record is damaged; the error log tells more.")
}

// stopChannel implements STOP CHANNEL. QMNAME and CONNAME select instances of a receiving channel.
// As in MQ, those instances end but may connect again.
func (cc *clusterCommands) stopChannel(fx *Effects, cmd *mqsc.Command) mqsc.Result {
	status := param(cmd, "STATUS")
	partner := param(cmd, "QMNAME")
	address := param(cmd, "CONNAME")
	picks := partner != "" || address != ""
	if picks && status == "STOPPED" {
		return failed("AMQ8425E", "STATUS(STOPPED) is for the whole channel: it does not go with QMNAME and CONNAME.")
	}
	stop := channel.Stop{Inactive: status == "INACTIVE" || picks}
	if mode := param(cmd, "MODE"); mode == "FORCE" || mode == "TERMINATE" {
		stop.Force = true
	}
	if o := cc.inboundObject(cmd.Name); o != nil {
		res := cc.stopReceivers(fx, cmd.Name, stop, func(r *receiver) bool {
			return (partner == "" || r.machine.Stats().Partner == partner) && (address == "" || sameAddress(address, r.remote))
		}, picks && !ignoresState(cmd))
		res.Responses = append(res.Responses, svrConnRemark(o, "STOP")...)
		return res
	}
	s := cc.channels.senderNamed(fx, cmd.Name)
	if s == nil {
		if res, ok := cc.inertChannelReply("STOP", "AMQ8019I", cmd.Name); ok {
			return res
		}
		return cc.noSender(fx.now, cmd.Name)
	}
	hasOtherPartner := partner != "" && cc.partnerName(fx.now, s) != partner
	hasOtherAddress := address != "" && !sameAddress(address, s.addr)
	if picks && (hasOtherPartner || hasOtherAddress || s.machine.Status() == mqi.MQCHS_INACTIVE) {
		if ignoresState(cmd) {
			return done("AMQ8019I")
		}
		return failed("AMQ9533W", cmd.Name)
	}
	fx.Unit.Sync = true
	cc.channels.runSender(fx, s, stop)
	return done("AMQ8019I")
}

// stopReceivers ends the instances of a receiving channel that picked selects. If mustMatch is set, it
// fails unless at least one matches.
func (cc *clusterCommands) stopReceivers(fx *Effects, name string, stop channel.Stop, picked func(*receiver) bool, mustMatch bool) mqsc.Result {
	ended := 0
	for _, r := range cc.channels.receiversOf(name) {
		if picked(r) {
			cc.channels.runReceiver(fx, r, stop)
			ended++
		}
	}
	if mustMatch && ended == 0 {
		return failed("AMQ9533W", name)
	}
	fx.Unit.Sync = true
	if !stop.Inactive {
		cc.channels.stopped[name] = true
		cc.channels.setRecord(fx, "stop/"+name, []byte{1})
	}
	return done("AMQ8019I")
}

// sameAddress compares a CONNAME with host:port. If the CONNAME has no port, only the hosts are compared.
func sameAddress(conname, addr string) bool {
	host, _, port := strings.Cut(conname, "(")
	if !port {
		return strings.TrimSpace(host) == hostOnly(addr)
	}
	list := object.Addresses(conname)
	return len(list) == 1 && list[0] == addr
}

// resetChannel implements RESET CHANNEL SEQNUM. At the sender it resets both ends when they next
// connect. At the receiver it resets only this end.
func (cc *clusterCommands) resetChannel(fx *Effects, cmd *mqsc.Command) mqsc.Result {
	seq := uint64(1)
	if v := param(cmd, "SEQNUM"); v != "" {
		n, err := strconv.ParseUint(v, 10, 64)
		if err != nil {
			return failedText("AMQ8412E", "SEQNUM("+v+"): "+err.Error())
		}
		seq = n
	}
	if cc.catalog.receivingObject(cmd.Name) != nil {
		if len(cc.channels.receiversOf(cmd.Name)) > 0 {
			return failed("AMQ9514E", cmd.Name)
		}
		prefix := "r/" + cmd.Name + "|"
		for _, key := range sortedStrings(cc.channels.records) {
			if strings.HasPrefix(key, prefix) {
				cc.channels.setRecord(fx, key, channel.ResetLast(cc.channels.records[key], seq))
			}
		}
		fx.Unit.Sync = true
		return done("AMQ8023I")
	}
	s := cc.channels.senderNamed(fx, cmd.Name)
	if s == nil {
		return cc.noSender(fx.now, cmd.Name)
	}
	s.fx.Reset()
	if !s.machine.Reset(seq, &s.fx) {
		if s.linked() {
			return failed("AMQ9514E", cmd.Name)
		}
		return failed("AMQ9507E", cmd.Name)
	}
	cc.channels.afterSender(fx, s, s.routingStatus())
	fx.Unit.Sync = true
	return done("AMQ8023I")
}

// resolveChannel implements RESOLVE CHANNEL, which commits or backs out the messages in doubt. The waiting
// messages then go on without another command: to the partner if it answers, and otherwise to other instances.
func (cc *clusterCommands) resolveChannel(fx *Effects, cmd *mqsc.Command) mqsc.Result {
	s := cc.channels.senderNamed(fx, cmd.Name)
	if s == nil {
		return cc.noSender(fx.now, cmd.Name)
	}
	if s.machine.Silent() && len(s.taken) > 0 {
		s.endLink(fx, channel.Fault{Text: "RESOLVE CHANNEL has ended the wait for an answer"})
	}
	s.fx.Reset()
	s.out = fx
	if !s.machine.Resolve(param(cmd, "ACTION") == "COMMIT", &s.fx) {
		if s.linked() {
			return failed("AMQ9514E", cmd.Name)
		}
		return done("AMQ8025I", mqsc.Reply(mqi.AcceptedWithoutEffect, "RESOLVE CHANNEL("+cmd.Name+")", "no message is in doubt"))
	}
	cc.channels.afterSender(fx, s, s.routingStatus())
	cc.channels.rerouteLater(s.backlog)
	if s.machine.Status() == mqi.MQCHS_RETRYING && !s.undefined {
		s.kicked = true
		cc.channels.markDirty(s)
	}
	fx.Unit.Sync = true
	return done("AMQ8025I")
}

// conname converts host:port to the CONNAME format, host(port).
func conname(addr string) string {
	i := strings.LastIndexByte(addr, ':')
	if i < 0 {
		return addr
	}
	return strings.Trim(addr[:i], "[]") + "(" + addr[i+1:] + ")"
}

// hostOnly removes the port from the address of an inbound connection, because that port is arbitrary.
func hostOnly(addr string) string {
	if i := strings.LastIndexByte(addr, ':'); i >= 0 {
		addr = addr[:i]
	}
	return strings.Trim(addr, "[]")
}

// endChannels stops every channel after its current batch. The channels' records still mark them
// as active, so that they run again after the next start.
func (cc *clusterCommands) endChannels(fx *Effects) {
	ch := cc.channels
	if cc.member.repo == nil || ch.quiescing {
		return
	}
	ch.quiescing = true
	for _, name := range sortedStrings(ch.senders) {
		cc.channels.runSender(fx, ch.senders[name], channel.Stop{Keep: true})
	}
	for _, k := range sortedReceivers(ch.receivers) {
		cc.channels.runReceiver(fx, ch.receivers[k], channel.Stop{Keep: true})
	}
}

// channelsEnded reports whether endChannels was called and all channels have ended.
func (cc *clusterCommands) channelsEnded() bool {
	ch := cc.channels
	if !ch.quiescing || len(ch.receivers) > 0 {
		return false
	}
	for _, s := range ch.senders {
		if s.linked() {
			return false
		}
	}
	return true
}
