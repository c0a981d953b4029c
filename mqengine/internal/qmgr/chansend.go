package qmgr

import (
	"fmt"
	"strings"
	"time"

	"github.com/situationd/situationd/mqengine/internal/channel"
	"github.com/situationd/situationd/mqengine/internal/repository"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/object"
)

// sender connects the state machine of a sending channel to its transmission queue and its link.
type sender struct {
	ch      *channels
	name    string
	def     *object.Object
	deftype string // CLUSSDR, CLUSSDRA, CLUSSDRB; blank for SDR
	// published is the sequence number of the CLUSRCVR publication that def was built from, or 0.
	published uint64
	record    *repository.Record // the channel's repository record at the last refreshSenders
	machine   *channel.Sender
	queue     *queue
	backlog   *backlog
	taken     map[uint64]*message // messages sent but not yet confirmed, by seq
	link      LinkID
	addr      string // the address dialled last
	// local and security describe the most recent link.
	local    string
	security *channel.Security
	// trialCipher is the CipherSpec for one attempt, after the partner has contradicted its published record.
	trialCipher string
	dirty       bool
	kicked      bool // with dirty: retry now instead of waiting for the retry timer
	// isAttemptOutdated is set if the definition has changed since the current attempt to connect began.
	isAttemptOutdated bool
	// forgotten is set if the channel has no definition, but has messages in doubt from before a restart.
	// The channel and those messages wait until it is defined again.
	forgotten bool
	// undefined is set if the channel's definition was removed. The sender is dropped when it is idle.
	undefined bool
	// switchDue is set if a cluster sender has started and has yet to switch its transmission queue.
	switchDue bool
	// wasDown is set from a failure or a stop until the workload algorithm prefers the channel again.
	wasDown bool
	// isPinging is set while a second connection to a silent partner is tried.
	isPinging bool
	// stuck is set if the next message is too long for the channel and no other queue accepts it.
	stuck bool
	// stuckOn describes that message, until the next START CHANNEL.
	stuckOn channel.Fault
	waited  channel.Average // XQTIME
	fx      channel.Effects

	// out belongs to the current Step. Take and Item use it.
	out *Effects
}

func (s *sender) linked() bool { return s.link != 0 }

// routingStatus returns the status for the workload algorithm, which avoids a stalled partner like a lost one.
func (s *sender) routingStatus() mqi.ChannelStatus {
	if s.machine.Stalled() {
		return mqi.MQCHS_RETRYING
	}
	return s.machine.Status()
}

// senderNamed returns the named sender, creating it if necessary. It returns nil if the channel is undefined.
func (ch *channels) senderNamed(fx *Effects, name string) *sender {
	if s := ch.senders[name]; s != nil {
		return s
	}
	def, deftype := ch.senderDefinition(fx.now, name)
	forgotten := def == nil
	if forgotten {
		if ch.records["s/"+name] == nil {
			return nil
		}
		def, deftype = object.New(object.ClusSdr, name), "CLUSSDRA"
	}
	q, takes := ch.transmitQueue(def)
	if q == nil {
		return nil
	}
	s := &sender{
		ch: ch, name: name, def: def, deftype: deftype, queue: q, backlog: ch.backlogOf(q, takes),
		taken: map[uint64]*message{}, forgotten: forgotten, published: ch.publishedAs(fx.now, name),
	}
	machine, err := channel.NewSender(ch.senderParams(def), s, ch.records["s/"+name])
	if err != nil {
		// Without its record the channel would send the messages in doubt twice.
		logf(fx, "AMQ9526E", "Channel '%s' cannot be used: %v.", name, err)
		return nil
	}
	if forgotten && len(machine.InDoubt()) == 0 {
		return nil
	}
	s.machine = machine
	s.lockInDoubt(fx)
	ch.senders[name] = s
	ch.schedule.channelAt(machine.NextDeadline())
	return s
}

// transmitQueue returns the transmission queue for a channel definition, or nil. It also returns the
// channel name that the channel's messages carry, which is blank for a SDR.
func (ch *channels) transmitQueue(def *object.Object) (q *queue, takes string) {
	if def.Kind() == object.Sender {
		return ch.catalog.localQueue(def.Str("XMITQ")), ""
	}
	return ch.catalog.clusterXmitQ(def.Name), def.Name
}

// updateQueue points the sender at its current transmission queue. The queue changes if XMITQ was altered,
// the queue was deleted and redefined, or a cluster sender has switched. As in MQ, a SDR channel keeps
// a queue that it has open, and any channel keeps a queue with messages in doubt.
func (s *sender) updateQueue() {
	if len(s.taken) > 0 || (s.linked() && s.def.Kind() == object.Sender) {
		return
	}
	if q, takes := s.ch.transmitQueue(s.def); q != nil && q != s.queue {
		s.queue, s.backlog = q, s.ch.backlogOf(q, takes)
	}
}

// lockInDoubt locks the messages that were sent but not confirmed before the restart.
func (s *sender) lockInDoubt(fx *Effects) {
	inDoubt := s.machine.InDoubt()
	if len(inDoubt) == 0 {
		return
	}
	want := make(map[uint64]bool, len(inDoubt))
	for _, pos := range inDoubt {
		want[pos] = true
	}
	for _, msg := range s.backlog.all() {
		if want[msg.seq] && s.ch.queues.lockMessage(fx, s.queue, msg) {
			s.taken[msg.seq] = msg
		}
	}
}

// senderParams converts a channel definition to the parameters of its state machine.
func (ch *channels) senderParams(o *object.Object) channel.SenderParams {
	p := channel.SenderParams{
		Name: o.Name, Type: o.Kind().String(), Addrs: object.Addresses(o.Str("CONNAME")),
		BatchSz: o.Int("BATCHSZ"), BatchLim: o.Int("BATCHLIM"), BatchInt: o.Int("BATCHINT"), BatchHB: o.Int("BATCHHB"),
		DiscInt: o.Int("DISCINT"), HBInt: o.Int("HBINT"), KAInt: o.Int("KAINT"),
		ShortRty: o.Int("SHORTRTY"), ShortTmr: o.Int("SHORTTMR"), LongRty: o.Int("LONGRTY"), LongTmr: o.Int("LONGTMR"),
		MaxMsgL: ch.catalog.maxMsgL(o), NPMFast: o.Str("NPMSPEED") == "FAST", QMgr: ch.catalog.name, QMID: ch.catalog.qmid,
	}
	return p
}

// refreshSenders applies the current definitions to all senders, and drops idle senders that have no
// definition. Unless local is set because a local definition changed, it skips senders whose
// repository record is unchanged.
func (ch *channels) refreshSenders(now time.Time, local bool) {
	changed := func(s *sender) bool {
		return local || s.record == nil || s.record != ch.member.repo.Channel(s.name)
	}
	for _, name := range sortedWhere(ch.senders, changed) {
		s := ch.senders[name]
		s.record = ch.member.repo.Channel(name)
		def, deftype := ch.senderDefinition(now, name)
		if def == nil {
			s.undefined = true
			if s.machine.Idle() && !s.dirty {
				delete(ch.senders, name)
			}
			continue
		}
		published := ch.publishedAs(now, name)
		moved := s.undefined || s.def.Str("CONNAME") != def.Str("CONNAME") || s.published != published
		s.def = def
		s.deftype = deftype
		s.undefined = false
		s.published = published
		s.machine.SetParams(ch.senderParams(def))
		ch.schedule.channelAt(s.machine.NextDeadline())
		if moved {
			s.retryWithNewDefinition()
		}
		if s.forgotten {
			s.forgotten = false
			ch.markDirty(s)
		}
	}
}

// retryWithNewDefinition skips the wait for the next retry. The partner has rejoined, changed its address, been
// recreated, or been restored and refreshed, so that retry may succeed. An attempt that is under way ends first.
func (s *sender) retryWithNewDefinition() {
	status := s.machine.Status()
	s.isAttemptOutdated = s.linked() && status != mqi.MQCHS_RUNNING
	if !s.linked() && status == mqi.MQCHS_RETRYING {
		s.kicked = true
		s.ch.markDirty(s)
	}
}

// forgetSenders deletes the stored state of senders that have no definition, unless they have messages
// in doubt. A channel defined later with the same name must not inherit that state, such as STOPPED.
func (ch *channels) forgetSenders(fx *Effects) {
	for _, key := range sortedStrings(ch.records) {
		name, ok := strings.CutPrefix(key, "s/")
		if !ok {
			continue
		}
		if def, _ := ch.senderDefinition(fx.now, name); def != nil {
			continue
		}
		if s := ch.senders[name]; s != nil && !ch.forgettable(s) {
			continue
		}
		if state, err := channel.NewSender(channel.SenderParams{Name: name}, nil, ch.records[key]); err != nil || len(state.InDoubt()) > 0 {
			continue
		}
		delete(ch.senders, name)
		ch.deleteRecord(fx, key)
	}
}

// forgetChannel drops the state of a receiving channel that was deleted.
func (ch *channels) forgetChannel(fx *Effects, o *object.Object) {
	if o.Kind() == object.ClusRcvr || o.Kind() == object.Receiver || o.Kind() == object.SvrConn {
		delete(ch.stopped, o.Name)
		ch.deleteRecord(fx, "stop/"+o.Name)
	}
}

// Take implements channel.Queue.
func (s *sender) Take(n, bytes, longest int) []channel.Item {
	if !s.queue.attr.get {
		return nil
	}
	items := make([]channel.Item, 0, min(n, 64))
	ms := s.out.now.UnixMilli()
	for size := 0; len(items) < n && (size < bytes || len(items) == 0); {
		msg := s.backlog.next()
		if msg == nil {
			break
		}
		if msg.expired(ms) {
			s.ch.notices.expire(s.out, s.queue, msg)
			continue
		}
		if msg.length() > longest && msg.payload() == nil {
			s.tooLong(msg, longest)
			if s.stuck {
				break
			}
			continue
		}
		if !s.ch.queues.lockMessage(s.out, s.queue, msg) {
			break
		}
		s.waited.Add(max(0, ms-msg.arrived) * 1000)
		s.ch.notices.depthFell(s.out.now, s.queue)
		s.taken[msg.seq] = msg
		items = append(items, s.item(msg))
		size += msg.body.Len
	}
	return items
}

// tooLong sends a message that exceeds the channel's MAXMSGL to the dead-letter queue. If that fails,
// the channel stops, as in MQ.
func (s *sender) tooLong(msg *message, longest int) {
	s.ch.queues.takeMessage(s.out, s.queue, msg)
	why := mqi.MQRC_MSG_TOO_BIG_FOR_CHANNEL
	if s.ch.sendBack(s.out, msg, why, nil) == mqi.MQRC_NONE {
		return
	}
	if s.ch.notices.undeliverable(s.out, msg, why, s.def.Str("USEDLQ") != "NO") == mqi.MQRC_NONE {
		logf(s.out, "AMQ9544W", "Message not sent by channel '%s': its %d bytes are more than the %d of MAXMSGL, reason %s. It is on the dead-letter queue, or discarded if its sender asked for that.",
			s.name, msg.length(), longest, why)
		return
	}
	s.ch.queues.putBack(s.out, s.queue, msg)
	s.stuck = true
	s.stuckOn = channel.Fault{ID: "AMQ9544E", Text: fmt.Sprintf(
		"a message of %d bytes is longer than the %d of MAXMSGL, and there is no dead-letter queue that takes it", msg.length(), longest)}
	logf(s.out, s.stuckOn.ID, "Channel '%s' stops: %s.", s.name, s.stuckOn.Text)
}

func (s *sender) item(msg *message) channel.Item {
	return channel.Item{
		Pos: msg.seq, Persistent: msg.persistent(), Numbered: msg.moved != nil, Header: transmissionHeader(s.out.now, msg), Body: msg.body,
		Repeatable: msg.payload() != nil,
	}
}

// Item implements channel.Queue.
func (s *sender) Item(pos uint64) (channel.Item, bool) {
	msg := s.taken[pos]
	if msg == nil || msg.queue != s.queue {
		return channel.Item{}, false
	}
	return s.item(msg), true
}

// Ready implements channel.Queue.
func (s *sender) Ready() bool { return s.queue.attr.get && s.backlog.ready() }

// runSender passes an event to a sender's state machine and applies the effects.
func (ch *channels) runSender(fx *Effects, s *sender, ev channel.Event) {
	s.updateQueue()
	s.fx.Reset()
	s.out = fx
	before := s.routingStatus()
	s.machine.Step(fx.now, ev, &s.fx)
	needsPing := s.fx.Ping
	ch.afterSender(fx, s, before)
	if needsPing {
		ch.pingSilentPartner(fx, s)
	}
	if stop, ok := ev.(channel.Stop); ok && stop.Force {
		ch.interruptReroute(s.backlog)
	}
	if s.stuck {
		s.stuck = false
		ch.runSender(fx, s, channel.Stop{})
	}
}

func (ch *channels) afterSender(fx *Effects, s *sender, before mqi.ChannelStatus) {
	want := &s.fx
	ch.schedule.channelAt(s.machine.NextDeadline())
	for _, pos := range want.Removed {
		if msg := s.taken[pos]; msg != nil {
			delete(s.taken, pos)
			ch.countMovedConfirmed(s, msg)
			msg.moved = nil
			ch.queues.removeMessage(fx, s.queue, msg)
		}
	}
	for _, pos := range want.Released {
		if msg := s.taken[pos]; msg != nil {
			delete(s.taken, pos)
			ch.queues.unlockMessage(fx, s.queue, msg)
		}
	}
	if want.Record != nil {
		ch.setRecord(fx, "s/"+s.name, want.Record)
	}
	fx.Unit.Sync = fx.Unit.Sync || want.Sync
	for _, f := range want.Frames {
		if f.Kind == channel.FrameHello {
			f.Ping = lacksPartnerName(s.name)
		}
		if s.link != 0 {
			fx.Frames = append(fx.Frames, FrameOut{Link: s.link, Frame: f})
		}
	}
	if want.Close && s.link != 0 {
		fx.Closes = append(fx.Closes, s.link)
		delete(ch.links, s.link)
		s.link = 0
	}
	if want.Dial != "" {
		s.switchDue = s.def.Kind() == object.ClusSdr && !lacksPartnerName(s.name)
	}
	if s.switchDue && !ch.quiescing {
		s.switchXmitQ(fx)
	}
	unwanted := want.Dial != "" && ch.quiescing
	held := want.Dial != "" && !unwanted && !s.queue.attr.get
	if want.Dial != "" && !unwanted && !held {
		ch.lastLink++
		s.link, s.addr = ch.lastLink, want.Dial
		ch.links[s.link] = s
		fx.Dials = append(fx.Dials, Dial{Link: s.link, Addr: want.Dial, CipherSpec: s.cipherSpec()})
	}
	for _, l := range want.Log {
		fx.Log = append(fx.Log, LogEntry{ID: l.ID, Text: l.Text})
	}
	after := s.routingStatus()
	if after != before {
		ch.senderStatusChanged(fx, s, before, after)
	}
	if after == mqi.MQCHS_RUNNING && before != after {
		ch.rerouteBlocked(fx.now)
	}
	if want.Failed || (after == mqi.MQCHS_STOPPED && before != mqi.MQCHS_STOPPED) {
		ch.rerouteLater(s.backlog)
	}
	hasAttemptEnded := !s.linked() || after == mqi.MQCHS_RUNNING
	if s.isAttemptOutdated && hasAttemptEnded {
		s.retryWithNewDefinition()
	}
	if unwanted {
		ch.runSender(fx, s, channel.Stop{Keep: true})
	} else if held {
		ch.runSender(fx, s, getDisabled(s.queue))
	}
	if after == mqi.MQCHS_STOPPED && before != after {
		s.holdQueue(fx)
	} else if before == mqi.MQCHS_STOPPED && after == mqi.MQCHS_INACTIVE {
		s.releaseQueue(fx)
	}
	if s.undefined && after == mqi.MQCHS_RETRYING && ch.forgettable(s) {
		// The partner has left the cluster, so stop retrying.
		delete(ch.senders, s.name)
		ch.deleteRecord(fx, "s/"+s.name)
	}
}

func (ch *channels) senderStatusChanged(fx *Effects, s *sender, before, after mqi.ChannelStatus) {
	s.rebalanceOnReturn(before, after)
	ch.member.clusterChanged(fx)
	ch.resolver.noteRepositories(fx)
	if after == mqi.MQCHS_INACTIVE {
		ch.notices.triggerClose(fx, s.queue) // the channel has closed its transmission queue
	}
}

// rebalanceOnReturn resets the workload counters when a cluster channel is usable after an outage. Its counter has
// stood still, so it would get every message until it had caught up. An ordinary start resets nothing: with little
// traffic each message starts a channel, and the weights would never take effect.
func (s *sender) rebalanceOnReturn(before, after mqi.ChannelStatus) {
	if before == mqi.MQCHS_RETRYING || before == mqi.MQCHS_STOPPED {
		s.wasDown = true
	}
	isUsable := after == mqi.MQCHS_RUNNING || after == mqi.MQCHS_INACTIVE
	if s.wasDown && isUsable && s.def.Kind() == object.ClusSdr {
		s.wasDown = false
		s.ch.resolver.balance.reset()
	}
}

// forgettable reports whether a sender can be dropped without losing anything.
func (ch *channels) forgettable(s *sender) bool {
	return !s.linked() && !s.dirty && len(s.taken) == 0 && s.machine.Stats().InDoubt == 0 && !s.backlog.ready()
}

func (s *sender) linkUp(ch *channels, fx *Effects, ev LinkUp) {
	s.local, s.security = ev.Local, ev.Security
	ch.refusals.noteLink(s.addr, ev.Security)
	if fault := ev.Security.Judge(s.cipherSpec(), s.def.Str("SSLPEER"), true); fault.ID != "" {
		s.endLink(fx, fault)
		return
	}
	ch.runSender(fx, s, channel.LinkUp{})
}

func (s *sender) linkFrame(ch *channels, fx *Effects, f *channel.Frame) {
	for i := range f.Messages {
		fx.dropBody(f.Messages[i].Body) // a sender accepts no messages
	}
	if f.Kind == channel.FrameAccept && lacksPartnerName(s.name) {
		s.partnerNamed(fx, f)
		return
	}
	if f.Kind == channel.FrameQuery && s.mayAnswer() {
		s.answerQuery(fx, f.Name)
		return
	}
	if f.Kind == channel.FrameRefuse && f.Code == codeNeedsTLS {
		s.endLink(fx, channel.Fault{ID: "AMQ9639E", Text: "the other end refused: " + f.Reason})
		return
	}
	retriesWithTLS := s.mayRetryWithTLS(f)
	s.trialCipher = ""
	ch.runSender(fx, s, channel.FrameIn{Frame: f})
	if retriesWithTLS {
		s.retryWithTLS(fx)
	}
}

func (s *sender) linkDown(ch *channels, fx *Effects, ev LinkDown) {
	s.link, s.trialCipher = 0, ""
	ch.runSender(fx, s, channel.LinkDown{Reason: ev.Reason, ID: ev.ID})
}
