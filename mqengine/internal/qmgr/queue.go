package qmgr

import (
	"math"
	"math/bits"
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/object"
)

// queues manages the messages on all queues, and the units of work that they belong to.
type queues struct {
	catalog *catalog
	timers  *timers
	events  queueEvents

	seq        uint64 // highest seq assigned to a message on any queue
	spaceLow   bool
	spaceUsed  int     // percent; 0 if unknown
	spaceRoom  int64   // bytes that may be written before disk space is low; 0 if unknown
	memory     int64   // the footprints of all messages
	pending    pending // total of all units of work
	moves      moveRuns
	commandsTo map[string]int // number of repository commands on transmission queues, by recipient
	tickets    map[uint64]int // the same commands, counted by repository.Ticket

	lateReplies int // discarded since the queue manager started

	failedGets []*message // the stored messages with that mark, oldest first; some may be gone

	chunks  chunkPool
	headers arena
	words   interner
}

// queueEvents are the calls from queues to later parts of Machine.
type queueEvents interface {
	arrive(fx *Effects, q *queue, msg *message)           // a message is available for the first time
	messageAvailable(fx *Effects, q *queue, msg *message) // a message is available on a transmission queue
	offer(fx *Effects, q *queue, msg *message)            // a message is available for waiting gets
	delivered(fx *Effects, msg *message)                  // an application's get of a message is committed
	depthRose(now time.Time, q *queue)
	queueFull(now time.Time, q *queue)
}

// maxPriority is MAXPRTY, which cannot be changed in MQ.
const maxPriority = 9

// queue is a queue object of this queue manager, of any kind. Only QLOCAL has
// messages and handles; the others use name, number, def and attr.
type queue struct {
	name   string
	number uint32         // stable for the life of the queue
	def    *object.Object // immutable: ALTER makes a new one
	attr   *queueAttr     // values parsed from def

	lanes        *[maxPriority + 1]lane // nil until the first message
	nonEmpty     uint16                 // bit p is set if lane p has messages
	depth        int                    // CURDEPTH: uncommitted puts count, uncommitted gets do not
	uncommitted  int                    // puts and gets not committed
	expiring     int                    // messages that have an expiry
	arrived      uint64                 // messages that arrived since the queue manager started
	expired      uint64                 // messages that expired since the queue manager started
	bytes        int64                  // total size of the bodies
	memory       int64                  // the footprints of its messages
	index        *matchIndex            // nil until the first get by id on a deep queue
	groups       groupIndex             // nil until a call needs groups
	waiters      []*waiter              // waiting gets, in the order in which they are served
	pauses       *pauses                // nil until an AMQP reader returns a message
	reservations []*reservation

	handles         []*handle    // every handle open on the queue, in order of opening
	selections      []*selection // of those handles
	inputs, outputs int
	exclusive       bool         // the one input handle is exclusive
	readers, ownOut []api.Reader // samples share the elements, so they never change

	lastGet, lastPut    int64  // Unix milliseconds
	taken               uint64 // messages that applications got since the queue manager started
	shortTime, longTime int64  // QTIME: moving averages in microseconds

	triggered int64       // Unix milliseconds of the last trigger message
	events    depthEvents // which depth events are on now
	stats     perfmStats

	aliases []*queue // clustered aliases with this queue as TARGET; their samples report its counts
	creator string   // the principal that created this dynamic queue, and so has all rights on it
	deleted bool
}

// position is a position in delivery order: higher lanes first, then by seq.
type position struct {
	lane int
	seq  uint64
}

var headOfQueue = position{lane: maxPriority}

// live returns the number of messages on the queue, in any state.
func (q *queue) live() int {
	n := 0
	for mask := q.nonEmpty; mask != 0; mask &= mask - 1 {
		n += q.lanes[bits.TrailingZeros16(mask)].live
	}
	return n
}

// next returns the first message after p in delivery order, in any state.
func (q *queue) next(p position) *message { return q.nextUntil(p, math.MaxUint64) }

// nextUntil is like next, but ignores messages whose seq is above horizon.
func (q *queue) nextUntil(p position, horizon uint64) *message {
	for lane, seq := p.lane, p.seq; lane >= 0; lane, seq = lane-1, 0 {
		if q.nonEmpty&(1<<lane) == 0 {
			continue
		}
		if msg := q.lanes[lane].after(seq); msg != nil && msg.seq <= horizon {
			return msg
		}
	}
	return nil
}

// at returns the message at p, or nil if it was removed.
func (q *queue) at(p position) *message {
	if p.seq == 0 || q.nonEmpty&(1<<p.lane) == 0 {
		return nil
	}
	if msg := q.lanes[p.lane].after(p.seq - 1); msg != nil && msg.seq == p.seq {
		return msg
	}
	return nil
}

// firstAvailable returns the message that a get without conditions would take.
func (q *queue) firstAvailable() *message {
	for mask := q.nonEmpty; mask != 0; {
		lane := bits.Len16(mask) - 1
		if msg := q.lanes[lane].firstAvailable(); msg != nil {
			return msg
		}
		mask &^= 1 << lane
	}
	return nil
}

func (msg *message) position() position { return position{int(msg.lane), msg.seq} }

// laneFor returns the lane for a new message of that priority.
func (q *queue) laneFor(priority int32) uint8 {
	if q.attr.fifo {
		priority = q.attr.defPriority
	}
	return uint8(min(max(priority, 0), maxPriority))
}

// insert appends a message to its lane. The caller has set its seq and lane.
func (qs *queues) insert(q *queue, msg *message) {
	if q.lanes == nil {
		q.lanes = new([maxPriority + 1]lane)
	}
	msg.queue = q
	q.lanes[msg.lane].push(&qs.chunks, msg)
	q.nonEmpty |= 1 << msg.lane
	q.bytes += int64(msg.body.Len)
	qs.countCommand(msg, 1)
	qs.countMemory(msg, 1)
	if msg.expiresAt != 0 {
		q.expiring++
	}
	if q.index != nil {
		q.index.add(msg)
	}
	if q.groups != nil {
		q.groups.add(msg)
	}
}

// extract removes a message from its lane. The caller updates depth and uncommitted.
func (qs *queues) extract(q *queue, msg *message) {
	if q.index != nil {
		q.index.remove(msg)
	}
	if q.groups != nil {
		q.groups.remove(msg)
	}
	l := &q.lanes[msg.lane]
	l.remove(&qs.chunks, msg)
	if l.live == 0 {
		q.nonEmpty &^= 1 << msg.lane
		if q.nonEmpty == 0 {
			q.index, q.groups = nil, nil
		}
	}
	q.bytes -= int64(msg.body.Len)
	qs.countCommand(msg, -1)
	qs.countMemory(msg, -1)
	if msg.expiresAt != 0 {
		q.expiring--
	}
	msg.queue = nil
}

// oldest returns the arrival time of the oldest message, or 0 if the queue is empty.
func (q *queue) oldest() int64 {
	var oldest int64
	for mask := q.nonEmpty; mask != 0; mask &= mask - 1 {
		l := &q.lanes[bits.TrailingZeros16(mask)]
		if at := l.chunks[0].entries[l.first].msg.arrived; oldest == 0 || at < oldest {
			oldest = at
		}
	}
	return oldest
}

// touch records that the Status of the queue, and of its aliases, has changed.
func (fx *Effects) touch(q *queue) {
	if n := len(fx.Touched); n == 0 || fx.Touched[n-1] != q.number {
		fx.Touched = append(fx.Touched, q.number)
	}
	for _, alias := range q.aliases {
		fx.Touched = append(fx.Touched, alias.number)
	}
}

// got updates the monitoring values, such as LGETTIME and QTIME, after a get.
func (q *queue) got(now time.Time, msg *message) {
	q.lastGet = now.UnixMilli()
	q.taken++
	stay := max(q.lastGet-msg.arrived, 0) * 1000
	if q.shortTime == 0 && q.longTime == 0 {
		q.shortTime, q.longTime = stay, stay
		return
	}
	q.shortTime += (stay - q.shortTime) / 4
	q.longTime += (stay - q.longTime) / 64
}
