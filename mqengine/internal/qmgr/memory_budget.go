package qmgr

// Nonpersistent messages exist only in memory, and the properties of persistent ones stay there too, so they share a
// budget. It applies where messages enter: to the puts of applications, and to receiving channels. A message that only
// changes its queue always fits.

// freeProperties is the part of a persistent message's properties that does not count. It covers those of an ordinary
// message, so that only MAXDEPTH and the disk limit a backlog.
const freeProperties = 1 << 10

// The memory that a message and each of its properties need beside their data, roughly.
const (
	messageOverhead  = 256
	propertyOverhead = 64
)

// footprint returns the bytes that a message takes from the budget on q, which may be nil.
func (msg *message) footprint(q *queue) int64 {
	size := 0
	for _, p := range msg.props() {
		size += propertyOverhead + len(p.Name) + len(p.Value)
	}
	isTemporary := q != nil && q.attr.temporary // the message will be nonpersistent there
	if msg.persistent() && !isTemporary {
		return int64(max(size-freeProperties, 0))
	}
	return int64(size + messageOverhead + msg.body.Len + len(msg.head()))
}

// countMemory runs with 1 when a message enters a queue, and with -1 when it leaves.
func (qs *queues) countMemory(msg *message, sign int64) {
	change := sign * msg.footprint(nil)
	qs.memory += change
	msg.queue.memory += change
}

// largestInMemory returns the name of the queue that takes most of the budget. It is blank if none takes any.
func (qs *queues) largestInMemory() (name string) {
	var most int64
	for _, q := range qs.catalog.queues {
		winsTie := q.memory == most && q.name < name
		if q.memory > most || winsTie {
			name, most = q.name, q.memory
		}
	}
	return name
}

// lacksMemoryForPut reports whether an application's message would exceed the budget.
func (qs *queues) lacksMemoryForPut(q *queue, msg *message) bool {
	size := msg.footprint(q)
	return size > 0 && qs.memory+size > qs.catalog.limits.memory
}

// lacksMemoryForArrival is the test for a channel, which may exceed the budget by one message. Otherwise a message above
// the budget would wait for ever, and so would two queue managers that are full of messages for each other.
func (qs *queues) lacksMemoryForArrival(msg *message) bool {
	if qs.memory <= qs.catalog.limits.memory {
		return false
	}
	return !qs.catalog.discardsOnArrival(msg) && msg.footprint(qs.catalog.localBase(msg.targetQ())) > 0
}

// discardsOnArrival reports whether a message is a late reply, which needs neither memory nor disk.
func (k *catalog) discardsOnArrival(msg *message) bool {
	return msg.targetQMgr() != "" && k.isGoneTemporary(msg.targetQ(), msg.targetQMgr())
}
