package qmgr

import (
	"cmp"
	"slices"
)

// backlogKey identifies a backlog by transmission queue and cluster sender. The channel is blank
// for an ordinary transmission queue, whose messages name no channel.
type backlogKey struct {
	queue   *queue
	channel string
}

// backlog lists one channel's unsent messages on a transmission queue, in delivery order. The channel
// can thus find its next batch without scanning the messages of other channels. An entry is stale if an
// application took the message or it expired, so every use of an entry checks it first.
type backlog struct {
	key   backlogKey
	lanes [maxPriority + 1]fifo
	// filled is the set that lists this backlog while it may have messages. It is nil except for cluster senders.
	filled filledBacklogs
}

// filledBacklogs is the set of backlogs that may have messages. A full repository has a sender for each
// member, and uses the set to skip the idle ones.
type filledBacklogs map[*backlog]struct{}

// fifo is a queue of messages with ascending seq.
type fifo struct {
	list []fifoEntry
	head int
}

// fifoEntry records the seq that its message had when it was added. A message that is put back
// gets a new seq and a new entry, which makes the old entry stale.
type fifoEntry struct {
	msg *message
	seq uint64
}

func (f *fifo) add(msg *message) {
	e := fifoEntry{msg, msg.seq}
	if n := len(f.list); n == f.head || f.list[n-1].seq < e.seq {
		f.list = append(f.list, e)
		return
	}
	// The message was released, so it returns to its old position.
	i, found := slices.BinarySearchFunc(f.list[f.head:], e.seq, func(x fifoEntry, seq uint64) int { return cmp.Compare(x.seq, seq) })
	if !found {
		f.list = slices.Insert(f.list, f.head+i, e)
	}
}

func (f *fifo) pop() {
	f.list[f.head] = fifoEntry{}
	f.head++
	if f.head == len(f.list) {
		f.list, f.head = f.list[:0], 0
	} else if f.head > 1024 && f.head > len(f.list)/2 {
		f.list = slices.Delete(f.list, 0, f.head)
		f.head = 0
	}
}

// add appends a message that is ready to be sent.
func (b *backlog) add(msg *message) {
	b.lanes[msg.lane].add(msg)
	if b.filled != nil {
		b.filled[b] = struct{}{}
	}
}

// waits reports whether the message is still available on this queue for this channel.
func (b *backlog) waits(msg *message) bool {
	return msg.queue == b.key.queue && msg.channel() == b.key.channel && msg.available()
}

func (b *backlog) stale(e fifoEntry) bool { return e.msg.seq != e.seq || !b.waits(e.msg) }

// next returns the first waiting message, or nil. It drops the stale entries before it.
func (b *backlog) next() *message {
	for p := maxPriority; p >= 0; p-- {
		f := &b.lanes[p]
		for f.head < len(f.list) {
			if e := f.list[f.head]; !b.stale(e) {
				return e.msg
			}
			f.pop()
		}
	}
	return nil
}

func (b *backlog) ready() bool { return b.next() != nil }

// all returns the waiting messages in delivery order, and drops stale entries.
func (b *backlog) all() []*message {
	var out []*message
	for p := maxPriority; p >= 0; p-- {
		f := &b.lanes[p]
		f.list, f.head = slices.DeleteFunc(f.list[f.head:], b.stale), 0
		for _, e := range f.list {
			out = append(out, e.msg)
		}
	}
	return out
}

// counts returns the number of waiting messages, and how many of them are bound to one queue manager.
// On an ordinary transmission queue all messages are bound.
func (b *backlog) counts() (waiting, bound int) {
	for _, msg := range b.all() {
		waiting++
		if b.key.channel == "" || msg.bound() {
			bound++
		}
	}
	return waiting, bound
}

func (ch *channels) backlogOf(q *queue, channel string) *backlog {
	k := backlogKey{q, channel}
	b := ch.backlogs[k]
	if b == nil {
		b = &backlog{key: k}
		if channel != "" {
			b.filled = ch.filled
		}
		ch.backlogs[k] = b
	}
	return b
}

// ready returns the sorted keys of the cluster senders' backlogs that have a message to send.
func (f filledBacklogs) ready() (keys []backlogKey) {
	for b := range f {
		if b.ready() {
			keys = append(keys, b.key)
		} else {
			delete(f, b)
		}
	}
	slices.SortFunc(keys, func(a, b backlogKey) int {
		return cmp.Or(cmp.Compare(a.queue.name, b.queue.name), cmp.Compare(a.channel, b.channel))
	})
	return keys
}

// channelInUse reports whether messages wait for a cluster sender, or are in doubt on it.
func (ch *channels) channelInUse(name string) bool {
	if s := ch.senders[name]; s != nil && len(s.taken) > 0 {
		return true
	}
	for k, b := range ch.backlogs {
		if k.channel == name && b.ready() {
			return true
		}
	}
	return false
}
