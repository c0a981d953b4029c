package qmgr

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/mqengine/internal/channel"
	"github.com/situationd/situationd/mqengine/internal/repository"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/object"
)

// channelPrefix is the key prefix of channel records. It is followed by "s/NAME" for a sender,
// "r/NAME|QMID" for a receiver's state with one partner, or "stop/NAME" for a receiver stopped by command.
// A store of 0.12.0 may have records with "from/", which nothing reads.
const channelPrefix = "channel/"

// channels holds the state of every channel that is running, waiting or in doubt.
type channels struct {
	catalog  *catalog
	queues   *queues
	member   *member
	resolver *resolver
	notices  *notices
	schedule *schedule
	timers   *timers
	events   channelEvents

	senders   map[string]*sender
	receivers map[receiverKey]*receiver
	links     map[LinkID]linkUser
	backlogs  map[backlogKey]*backlog
	filled    filledBacklogs
	records   map[string][]byte // by key without prefix
	stopped   map[string]bool   // receiving channels stopped by command
	refusals  tlsRefusals
	lastLink  LinkID
	quiescing bool // the queue manager is ending: running channels finish, and none starts
	dirty     []*sender
	reroute   []*backlog // backlogs of channels that just failed, to be reallocated
	rerouting bool       // reallocation is running: do not schedule it again for messages that it puts back
}

// channelEvents are the calls from channels to later parts of Machine.
type channelEvents interface {
	addQueue(fx *Effects, o *object.Object) *queue
	renameObject(fx *Effects, o *object.Object, name string) // not for queues
}

type receiverKey struct{ channel, qmid string }

func (ch *channels) init() {
	ch.senders, ch.receivers = map[string]*sender{}, map[receiverKey]*receiver{}
	ch.links = map[LinkID]linkUser{}
	ch.backlogs = map[backlogKey]*backlog{}
	ch.filled = filledBacklogs{}
	ch.records, ch.stopped = map[string][]byte{}, map[string]bool{}
}

// linkUser receives the events of a link.
type linkUser interface {
	linkUp(ch *channels, fx *Effects, ev LinkUp)
	linkFrame(ch *channels, fx *Effects, f *channel.Frame)
	linkDown(ch *channels, fx *Effects, ev LinkDown)
}

// channelEvent dispatches the events of links.
func (ch *channels) channelEvent(fx *Effects, ev Event) {
	if ch.member.repo == nil {
		return
	}
	switch ev := ev.(type) {
	case LinkAccepted:
		ch.links[ev.Link] = &receiver{link: ev.Link, remote: ev.Remote, local: ev.Local, security: ev.Security, origin: ev.Origin, since: fx.now}
		ch.schedule.channelAt(fx.now.Add(helloTimeout))
		ch.refusals.noteLink(hostOf(ev.Remote), ev.Security)
	case CertificateRefused:
		ch.noteRefusedCertificate(fx.now, ev)
	case MemberKeysChanged:
		ch.retryWithNewKeys(fx)
	case LinkUp:
		if u := ch.links[ev.Link]; u != nil {
			u.linkUp(ch, fx, ev)
		} else {
			fx.Closes = append(fx.Closes, ev.Link)
		}
	case LinkFrame:
		if u := ch.links[ev.Link]; u != nil {
			u.linkFrame(ch, fx, ev.Frame)
			return
		}
		for i := range ev.Frame.Messages {
			fx.dropBody(ev.Frame.Messages[i].Body)
		}
	case LinkAsked:
		if s, ok := ch.links[ev.Link].(*sender); ok {
			ch.runSender(fx, s, channel.Asked{})
		}
	case LinkReceiving:
		if r, ok := ch.links[ev.Link].(*receiver); ok && r.machine != nil {
			ch.runReceiver(fx, r, channel.Receiving{})
		}
	case LinkDown:
		if u := ch.links[ev.Link]; u != nil {
			delete(ch.links, ev.Link)
			u.linkDown(ch, fx, ev)
		}
	}
}

func (fx *Effects) dropBody(b BodyRef) {
	if b.ID != 0 {
		fx.Drop = append(fx.Drop, b.ID)
	}
}

// setRecord writes a channel record to the store and to memory.
func (ch *channels) setRecord(fx *Effects, key string, value []byte) {
	ch.records[key] = value
	fx.Unit.SetRecord(channelPrefix+key, value)
}

func (ch *channels) deleteRecord(fx *Effects, key string) {
	if _, ok := ch.records[key]; ok {
		delete(ch.records, key)
		fx.Unit.DeleteRecord(channelPrefix + key)
	}
}

// restoreChannels rebuilds the backlogs from the transmission queues, and recreates the senders
// that had messages in doubt or were not idle.
func (ch *channels) restoreChannels(fx *Effects) {
	for key := range ch.records {
		if name, ok := strings.CutPrefix(key, "stop/"); ok {
			ch.stopped[name] = true
		}
	}
	for _, q := range ch.catalog.sortedQueues() {
		if q.attr.xmit {
			for msg := q.next(headOfQueue); msg != nil; msg = q.next(msg.position()) {
				ch.backlogOf(q, msg.channel()).add(msg)
				if msg.channel() != "" {
					ch.catalog.xmitQs.inUse[msg.channel()] = q
				}
			}
		}
	}
	for _, key := range sortedStrings(ch.records) {
		if name, ok := strings.CutPrefix(key, "s/"); ok {
			ch.senderNamed(fx, name)
		}
	}
}

// restartChannels starts the senders that were running when the queue manager ended, or that have messages.
func (ch *channels) restartChannels(fx *Effects) {
	for _, name := range sortedStrings(ch.senders) {
		if s := ch.senders[name]; s.machine.WasActive() && !s.forgotten {
			ch.runSender(fx, s, channel.Start{})
		}
	}
	for _, k := range ch.filled.ready() {
		ch.wake(fx, k.channel)
	}
	for _, o := range ch.catalog.objectsOf(object.ClusSdr) {
		if lacksPartnerName(o.Name) {
			ch.wake(fx, o.Name)
		}
	}
	ch.initiatePending(fx)
}

// sortedWhere returns the sorted keys of the values that match.
func sortedWhere[V any](m map[string]V, match func(V) bool) (keys []string) {
	for k, v := range m {
		if match(v) {
			keys = append(keys, k)
		}
	}
	slices.Sort(keys)
	return keys
}

func sortedStrings[V any](m map[string]V) []string {
	keys := make([]string, 0, len(m))
	for k := range m {
		keys = append(keys, k)
	}
	slices.Sort(keys)
	return keys
}

// messageAvailable runs when a message becomes available on a queue with USAGE(XMITQ).
func (ch *channels) messageAvailable(fx *Effects, q *queue, msg *message) {
	if ch.member.repo == nil {
		return
	}
	b := ch.backlogOf(q, msg.channel())
	b.add(msg)
	if msg.channel() != "" {
		isRemoved := !ch.wake(fx, msg.channel()) // between the put and its commit
		if !ch.rerouting && (isRemoved || ch.needsDetour(fx.now, msg)) {
			ch.rerouteLater(b)
		}
		return
	}
	for _, name := range sortedStrings(ch.senders) {
		if s := ch.senders[name]; s.queue == q && s.def.Kind() == object.Sender && s.linked() {
			ch.markDirty(s)
		}
	}
}

// wake schedules a cluster sender to start at the end of this Step, because a message waits for it.
// It returns false if the channel has no definition.
func (ch *channels) wake(fx *Effects, name string) bool {
	s := ch.senderNamed(fx, name)
	if s != nil && !ch.quiescing {
		ch.markDirty(s)
	}
	return s != nil
}

func (ch *channels) markDirty(s *sender) {
	if !s.dirty {
		s.dirty = true
		ch.dirty = append(ch.dirty, s)
	}
	ch.schedule.later()
}

func (ch *channels) runDirty(fx *Effects) {
	list := ch.dirty
	ch.dirty = nil
	for _, s := range list {
		kicked := s.kicked
		s.dirty, s.kicked = false, false
		switch {
		case s.forgotten:
		case kicked && !s.linked():
			ch.runSender(fx, s, channel.Kick{Anew: true})
		default:
			ch.runSender(fx, s, channel.Wake{})
		}
	}
}

// channelDeadline returns the earliest deadline of any channel.
func (ch *channels) channelDeadline() (at time.Time) {
	for _, s := range ch.senders {
		at = earlier(at, s.machine.NextDeadline())
	}
	for _, r := range ch.receivers {
		at = earlier(at, r.machine.NextDeadline())
	}
	for _, u := range ch.links {
		if r, ok := u.(*receiver); ok && r.machine == nil {
			at = earlier(at, r.since.Add(helloTimeout))
		}
	}
	return at
}

// channelTick handles the channel deadlines that are due.
func (ch *channels) channelTick(fx *Effects) {
	for _, name := range sortedStrings(ch.senders) {
		if s := ch.senders[name]; s != nil && passed(s.machine.NextDeadline(), fx.now) {
			ch.runSender(fx, s, channel.Tick{})
		}
	}
	for _, k := range sortedReceivers(ch.receivers) {
		if r := ch.receivers[k]; r != nil && passed(r.machine.NextDeadline(), fx.now) {
			ch.runReceiver(fx, r, channel.Tick{})
		}
	}
	for _, id := range silentLinks(ch.links, fx.now) {
		fx.Closes = append(fx.Closes, id)
		delete(ch.links, id)
	}
	ch.schedule.channels = ch.channelDeadline()
}

// silentLinks returns the inbound links that did not send their first frame in time.
func silentLinks(links map[LinkID]linkUser, now time.Time) (ids []LinkID) {
	for id, u := range links {
		if r, ok := u.(*receiver); ok && r.machine == nil && now.Sub(r.since) >= helloTimeout {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return ids
}

func passed(at, now time.Time) bool { return !at.IsZero() && !at.After(now) }

func sortedReceivers(m map[receiverKey]*receiver) []receiverKey {
	keys := make([]receiverKey, 0, len(m))
	for k := range m {
		keys = append(keys, k)
	}
	slices.SortFunc(keys, func(a, b receiverKey) int {
		return cmp.Or(cmp.Compare(a.channel, b.channel), cmp.Compare(a.qmid, b.qmid))
	})
	return keys
}

// senderStatus returns the status of a sending channel for the workload algorithm.
func (ch *channels) senderStatus(name string) mqi.ChannelStatus {
	if s := ch.senders[name]; s != nil {
		return s.routingStatus()
	}
	return mqi.MQCHS_INACTIVE
}

// senderDefinition returns the effective definition of a sending channel, or nil. The CLUSRCVR that
// the partner published takes precedence over a local CLUSSDR or SDR definition.
func (ch *channels) senderDefinition(now time.Time, name string) (def *object.Object, deftype string) {
	manual := ch.catalog.objectNamed(object.ClusSdr, name)
	rec := ch.member.repo.Channel(name)
	switch {
	case rec != nil && manual != nil:
		def = repository.ChannelObject(rec)
		// SSLPEER comes from the local definition: the partner must not choose how it is verified.
		if err := def.Set("SSLPEER", manual.Str("SSLPEER")); err != nil {
			panic(err) // the value comes from a valid definition
		}
		return def, "CLUSSDRB"
	case rec != nil:
		return repository.ChannelObject(rec), "CLUSSDRA"
	case manual != nil:
		return manual, "CLUSSDR"
	}
	return ch.catalog.objectNamed(object.Sender, name), ""
}

// maxMsgL returns a channel's MAXMSGL, or the queue manager's if the channel's is 0.
func (k *catalog) maxMsgL(def *object.Object) int {
	return cmp.Or(def.Int("MAXMSGL"), k.limits.maxMsgL)
}

func logf(fx *Effects, id, format string, args ...any) {
	fx.Log = append(fx.Log, LogEntry{ID: id, Text: fmt.Sprintf(format, args...)})
}
