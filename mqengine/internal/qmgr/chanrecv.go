package qmgr

import (
	"fmt"
	"slices"
	"time"

	"github.com/situationd/situationd/mqengine/internal/channel"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/object"
)

// helloTimeout is how long an inbound link may take to send its hello frame, which names the channel.
const helloTimeout = time.Minute

// maxHops limits the channels that a message may pass. Beyond the limit it is no longer forwarded from a
// put-inhibited instance. Otherwise two queue managers with outdated views of each other would forward
// it back and forth for ever.
const maxHops = 8

// receiver is an inbound link. It becomes a receiving channel once its hello frame is accepted.
type receiver struct {
	link     LinkID
	remote   string
	local    string
	security *channel.Security
	origin   Origin
	since    time.Time
	key      receiverKey
	def      *object.Object
	machine  *channel.Receiver
	fx       channel.Effects
	lookup   lookup

	// ch and out belong to the current Step. Deliver uses them.
	ch  *channels
	out *Effects
}

func (r *receiver) linkUp(*channels, *Effects, LinkUp) {}

func (r *receiver) linkDown(ch *channels, fx *Effects, ev LinkDown) {
	if r.machine == nil {
		return
	}
	r.link = 0
	ch.runReceiver(fx, r, channel.LinkDown{Reason: ev.Reason})
}

func (r *receiver) linkFrame(ch *channels, fx *Effects, f *channel.Frame) {
	if r.machine == nil {
		ch.handleHello(fx, r, f)
		return
	}
	if f.Kind == channel.FrameAnswer && r.mayQuery() {
		ch.member.receiveCommand(fx, f.Command)
		return
	}
	ch.runReceiver(fx, r, channel.FrameIn{Frame: f})
}

// handleHello handles the first frame of an inbound link: it starts the named channel or refuses the link.
func (ch *channels) handleHello(fx *Effects, r *receiver, f *channel.Frame) {
	for i := range f.Messages {
		fx.dropBody(f.Messages[i].Body)
	}
	def, fault := ch.checkHello(f)
	code := codeRefused
	switch {
	case ch.lacksRequiredTLS(r, def):
		fault, code = ch.refusePlainLink(fx.now, r, f.QMgr), codeNeedsTLS
	case fault.ID == "":
		fault, code = judgeInbound(r.security, def)
		fault.Text = "channel '" + f.Channel + "' of queue manager '" + ch.catalog.name + "': " + fault.Text
	}
	if fault.ID == "" {
		fault = ch.judgeOrigin(fx.now, r, f.QMgr)
	}
	if fault.ID != "" {
		logf(fx, fault.ID, "Channel negotiation failed with '%s' at %s: %s.", f.QMgr, r.remote, fault.Text)
		fx.Frames = append(fx.Frames, FrameOut{Link: r.link, Frame: &channel.Frame{Kind: channel.FrameRefuse, Code: code, Reason: fault.Text}})
		ch.closeInbound(fx, r)
		return
	}
	key := receiverKey{def.Name, f.QMID}
	last, err := channel.DecodeLast(ch.records["r/"+def.Name+"|"+f.QMID])
	if err != nil {
		logf(fx, "AMQ9526E", "Channel '%s' from '%s' cannot be used: %v.", def.Name, f.QMgr, err)
		ch.closeInbound(fx, r)
		return
	}
	if f.Ping {
		fx.Frames = append(fx.Frames, FrameOut{Link: r.link, Frame: &channel.Frame{Kind: channel.FrameAccept, Version: channel.ProtocolVersion, Channel: def.Name, QMgr: ch.catalog.name, QMID: ch.catalog.qmid, Ping: true}})
		return
	}
	if old := ch.receivers[key]; old != nil {
		// The partner has lost the old link, or it would not have reconnected.
		ch.endReceiver(fx, old)
	}
	r.key, r.def = key, def
	r.fx.Reset()
	r.ch, r.out = ch, fx
	p := ch.receiverParams(def)
	p.Renumber = ch.receiverMayRenumber(def, f.QMID)
	p.Fates = channel.DecodeFates(ch.records["r/"+def.Name+"|"+f.QMID])
	r.machine = channel.NewReceiver(fx.now, p, r, f, last, &r.fx)
	ch.receivers[key] = r
	ch.afterReceiver(fx, r)
	ch.retrySenders(fx, f.QMID)
}

// checkHello returns the definition of the channel that a hello frame names, or the reason to refuse it.
func (ch *channels) checkHello(f *channel.Frame) (*object.Object, channel.Fault) {
	no := func(format string, args ...any) (*object.Object, channel.Fault) {
		return nil, channel.Fault{ID: "AMQ9503E", Text: fmt.Sprintf(format, args...)}
	}
	want := object.ClusRcvr
	if f.Type == object.Sender.String() {
		want = object.Receiver
	}
	switch {
	case f.Kind != channel.FrameHello:
		return no("the first frame is no hello")
	case f.Type != object.Sender.String() && f.Type != object.ClusSdr.String():
		return no("a channel of type '%.20s' does not send", f.Type)
	case channel.CheckVersion(f.Version) != nil:
		return no("%v", channel.CheckVersion(f.Version))
	case object.CheckQMID(f.QMID) != nil || object.CheckQueueName(f.QMgr) != nil:
		return no("the partner does not say properly who it is")
	case f.QMID == ch.catalog.qmid:
		return no("the partner is this queue manager")
	}
	name := f.Channel
	if f.Ping {
		name = withPartnerName(name, ch.catalog.name)
	}
	def := ch.catalog.objectNamed(want, name)
	switch {
	case def == nil:
		return no("channel '%s' is not defined as %s at queue manager '%s'", name, want, ch.catalog.name)
	case ch.quiescing:
		return no("queue manager '%s' is ending", ch.catalog.name)
	case ch.stopped[name]:
		return no("channel '%s' is stopped at queue manager '%s'", name, ch.catalog.name)
	}
	return def, channel.Fault{}
}

func (ch *channels) receiverParams(o *object.Object) channel.ReceiverParams {
	return channel.ReceiverParams{
		Name: o.Name, HBInt: o.Int("HBINT"), MRRty: o.Int("MRRTY"), MRTmr: o.Int("MRTMR"), MaxMsgL: ch.catalog.maxMsgL(o), BatchSz: o.Int("BATCHSZ"),
		QMgr: ch.catalog.name, QMID: ch.catalog.qmid,
	}
}

// retrySenders makes the channels to a queue manager that has just connected retry at
// once. Channels with an unknown partner retry too, because they may lead there.
func (ch *channels) retrySenders(fx *Effects, qmid string) {
	waits := func(s *sender) bool { return s.machine.Status() == mqi.MQCHS_RETRYING && !s.linked() }
	for _, name := range sortedWhere(ch.senders, waits) {
		s := ch.senders[name]
		partner := s.machine.Stats().PartnerQMID
		if rec := ch.member.repo.Channel(name); rec != nil {
			partner = rec.QMID
		}
		if partner == qmid || partner == "" {
			ch.runSender(fx, s, channel.Kick{})
		}
	}
}

func (ch *channels) closeInbound(fx *Effects, r *receiver) {
	fx.Closes = append(fx.Closes, r.link)
	delete(ch.links, r.link)
}

// endReceiver ends a receiving channel and its link.
func (ch *channels) endReceiver(fx *Effects, r *receiver) {
	if r.link != 0 {
		ch.closeInbound(fx, r)
		r.link = 0
	}
	ch.runReceiver(fx, r, channel.LinkDown{})
}

// runReceiver passes an event to a receiver's state machine and applies the effects.
func (ch *channels) runReceiver(fx *Effects, r *receiver, ev channel.Event) {
	r.fx.Reset()
	r.ch, r.out = ch, fx
	r.machine.Step(fx.now, ev, &r.fx)
	ch.afterReceiver(fx, r)
}

func (ch *channels) afterReceiver(fx *Effects, r *receiver) {
	want := &r.fx
	ch.schedule.channelAt(r.machine.NextDeadline())
	if want.Record != nil {
		ch.setRecord(fx, "r/"+r.key.channel+"|"+r.key.qmid, want.Record)
	}
	fx.Unit.Sync = fx.Unit.Sync || want.Sync
	for _, b := range want.Dropped {
		fx.dropBody(b)
	}
	for _, f := range want.Frames {
		if r.link != 0 {
			fx.Frames = append(fx.Frames, FrameOut{Link: r.link, Frame: f})
		}
	}
	if want.Close && r.link != 0 {
		ch.closeInbound(fx, r)
		r.link = 0
	}
	for _, l := range want.Log {
		fx.Log = append(fx.Log, LogEntry{ID: l.ID, Text: l.Text})
	}
	if r.machine.Status() == mqi.MQCHS_INACTIVE && ch.receivers[r.key] == r {
		delete(ch.receivers, r.key)
		if r.link != 0 {
			ch.closeInbound(fx, r)
			r.link = 0
		}
	}
}

// retryableReasons lists the put failures after which a receiver retries (MRRTY, MRTMR).
var retryableReasons = []mqi.Reason{
	mqi.MQRC_PUT_INHIBITED, mqi.MQRC_CLUSTER_PUT_INHIBITED, mqi.MQRC_Q_FULL, mqi.MQRC_Q_SPACE_NOT_AVAILABLE,
	mqi.MQRC_CLUSTER_RESOLUTION_ERROR, mqi.MQRC_NO_DESTINATIONS_AVAILABLE,
}

// Deliver implements channel.Sink.
func (r *receiver) Deliver(cm *channel.Message, final bool) (channel.Outcome, mqi.Reason) {
	outcome, reason := r.tryDelivery(cm, final)
	if outcome != channel.Wait {
		r.lookup.until = time.Time{}
	}
	return outcome, reason
}

func (r *receiver) tryDelivery(cm *channel.Message, final bool) (channel.Outcome, mqi.Reason) {
	ch := r.ch
	msg, err := ch.queues.receivedMessage(r.out.now, cm.Header, cm.Body)
	if err != nil {
		logf(r.out, "AMQ9504E", "A protocol error was detected for channel '%s': %v.", r.key.channel, err)
		return channel.Refused, mqi.MQRC_MD_ERROR
	}
	cluster := r.def.Kind() == object.ClusRcvr
	msg.fromCluster = cluster
	if cluster && msg.payload() != nil {
		ch.member.receiveCommand(r.out, msg.payload())
		return channel.Delivered, mqi.MQRC_NONE
	}
	msg.hops++
	if msg.hops > maxHops && msg.targetQMgr() == "" {
		msg.to = addressedTo(msg.targetQ(), ch.catalog.name, msg.channel())
	}
	source := msg.moved
	if source != nil && source.back != mqi.MQRC_NONE && source.qmgr == ch.catalog.name && ch.returnToSource(r.out, msg, source.back) == mqi.MQRC_NONE {
		return channel.Delivered, mqi.MQRC_NONE
	}
	if source == nil && ch.queues.lacksMemoryForArrival(msg) {
		return channel.Wait, mqi.MQRC_Q_SPACE_NOT_AVAILABLE
	}
	if ch.queues.spaceLow && !msg.passesLowDisk() && !ch.catalog.discardsOnArrival(msg) {
		return channel.DiskFull, mqi.MQRC_Q_SPACE_NOT_AVAILABLE // neither a dead letter nor a way back would have room
	}
	name := msg.targetQ()
	reason := r.putArrived(msg)
	switch {
	case reason == reasonWait:
		return channel.Wait, mqi.MQRC_CLUSTER_RESOLUTION_ERROR
	case reason == mqi.MQRC_NONE && msg.moved != nil && msg.targetQ() == name: // a gateway's alias changes the name, and counts as the arrival
		return channel.PassedOn, reason // the message is on a transmission queue
	case reason == mqi.MQRC_NONE:
		return channel.Delivered, reason
	case source == nil && ch.notices.discardIfLate(r.out, msg, reason):
		return channel.Delivered, mqi.MQRC_NONE
	case source != nil:
		// A moved message goes back instead of waiting for room, which would block all messages behind it.
		switch back := ch.sendBack(r.out, msg, reason, r); {
		case back == mqi.MQRC_NONE:
			return channel.SentBack, reason
		case back == reasonWait:
			return channel.Wait, mqi.MQRC_CLUSTER_RESOLUTION_ERROR
		case !final && slices.Contains(retryableReasons, back):
			return channel.Retry, back
		}
	}
	if !final && slices.Contains(retryableReasons, reason) {
		return channel.Retry, reason
	}
	if ch.notices.undeliverable(r.out, msg, reason, r.def.Str("USEDLQ") != "NO") == mqi.MQRC_NONE {
		logf(r.out, "AMQ9544W", "Message not put to destination queue: channel '%s', queue '%s', reason %s. It is on the dead-letter queue, or discarded if its sender asked for that.", r.key.channel, msg.targetQ(), reason)
		if source == nil {
			reason = mqi.MQRC_NONE // the sender tracks the outcome only for moved messages
		}
		return channel.Delivered, reason
	}
	if cluster && ch.deliverHere(r.out, msg) == mqi.MQRC_NONE {
		return channel.Delivered, mqi.MQRC_NONE
	}
	return channel.Refused, reason
}

// receiversOf returns the running instances of a receiving channel.
func (ch *channels) receiversOf(name string) (out []*receiver) {
	for _, k := range sortedReceivers(ch.receivers) {
		if k.channel == name {
			out = append(out, ch.receivers[k])
		}
	}
	return out
}
