package enginetest

import (
	"container/heap"
	"encoding/binary"
	"fmt"
	"hash"
	"hash/fnv"
	"io"
	"math/rand/v2"
	"time"

	"github.com/situationd/situationd/mqengine/mqsc"
)

// eventsMax limits the events of a run, in case it never settles.
const eventsMax = 3_000_000

// epoch is the start time of every run.
var epoch = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

// Counts records how often each kind of event occurred in a run.
type Counts struct {
	Events, Turns, Frames                                          int
	Puts, Gets, Nonpersistent                                      int
	Crashes, CrashesInRelease, UnitsLost                           int
	Cuts, Stalls, InDoubt, InDoubtCommitted, InDoubtResent         int
	Reallocations, Moves, Inhibits, DeadLettered, UnknownPuts      int
	UnknownGets, Backouts, Alters, LostNonpersistent, OrderChecked int
	Suspensions, Refreshes, Resets, Leaves, Definitions            int
	OneWayCuts, Splits, Losses, SlowLinks, SlowDisks               int
	SilentHosts, SilentChannels                                    int
	StalledDisks, CrawlingDisks, LateAvoided                       int
	DiskFull, ClockJumps, Months                                   int
	Units, UnitsUnknown, Groups, Expired, Bound, Addressed         int
	Tombstones, TombstonesUsed, Choices, ChoicesInhibited          int
	Visits, PriorityChecked, Rebuilds, Resolves                    int
}

// sim holds the state of one run.
type sim struct {
	cfg    config
	rng    *rand.Rand
	now    time.Time
	begin  time.Time
	events eventQueue
	seq    uint64
	nodes  []*node
	net    network
	ledger ledger

	clusters []*cluster
	queues   []*clusterQueue
	removed  []membership // members removed by RESET CLUSTER
	stopped  map[stoppedChannel]bool
	commands map[string]*mqsc.Command
	records  tombstones

	rebuilding *rebuilding // nil until a member loses its disk

	lastSession int

	apps      []*app
	counts    Counts
	faultsOff bool // no faults are injected, and putters stop
	sampled   bool // nodes maintain a table for Sample
	aging     bool // age is running, so startChannels stops repeating
	trace     hash.Hash64
	text      io.Writer // the log; may be nil
	failure   []string
	broken    sabotage
}

// event is a scheduled callback. Events at the same instant run in the order in which they were scheduled.
type event struct {
	at  time.Time
	seq uint64
	do  func()
}

type eventQueue []event

func (q eventQueue) Len() int { return len(q) }
func (q eventQueue) Less(i, j int) bool {
	if q[i].at.Equal(q[j].at) {
		return q[i].seq < q[j].seq
	}
	return q[i].at.Before(q[j].at)
}
func (q eventQueue) Swap(i, j int) { q[i], q[j] = q[j], q[i] }
func (q *eventQueue) Push(x any)   { *q = append(*q, x.(event)) }
func (q *eventQueue) Pop() any {
	old := *q
	e := old[len(old)-1]
	old[len(old)-1] = event{}
	*q = old[:len(old)-1]
	return e
}

// at schedules do. A time in the past is treated as now.
func (s *sim) at(when time.Time, do func()) {
	if when.Before(s.now) {
		when = s.now
	}
	s.seq++
	heap.Push(&s.events, event{when, s.seq, do})
}

func (s *sim) after(d time.Duration, do func()) { s.at(s.now.Add(d), do) }

// runUntil runs events until the clock reaches end, done returns true, or a check fails.
func (s *sim) runUntil(end time.Time, done func() bool) {
	for len(s.failure) == 0 && len(s.events) > 0 && !s.events[0].at.After(end) {
		if done != nil && done() {
			return
		}
		e := heap.Pop(&s.events).(event)
		s.now = e.at
		s.counts.Events++
		if s.counts.Events > eventsMax {
			s.fail("the cluster never comes to rest: %d events", eventsMax)
			return
		}
		e.do()
	}
	if len(s.failure) == 0 && s.now.Before(end) && (done == nil || !done()) {
		s.now = end
	}
}

// fail records a failed check, which ends the run.
func (s *sim) fail(format string, args ...any) {
	line := fmt.Sprintf(format, args...)
	s.failure = append(s.failure, line)
	if s.text != nil {
		s.printf("FAILED %s", line)
	}
}

// note adds one event or effect to the trace.
func (s *sim) note(n *node, kind string, numbers ...uint64) {
	var b [8]byte
	binary.BigEndian.PutUint64(b[:], uint64(s.now.UnixNano()))
	_, _ = s.trace.Write(b[:])
	if n != nil {
		_, _ = io.WriteString(s.trace, n.name)
	}
	_, _ = io.WriteString(s.trace, kind)
	for _, v := range numbers {
		binary.BigEndian.PutUint64(b[:], v)
		_, _ = s.trace.Write(b[:])
	}
}

// noteBytes adds raw bytes to the trace.
func (s *sim) noteBytes(b []byte)    { _, _ = s.trace.Write(b) }
func (s *sim) noteText(texts string) { _, _ = io.WriteString(s.trace, texts) }

// printf writes a line to the log, if there is one.
func (s *sim) printf(format string, args ...any) {
	if s.text != nil {
		fmt.Fprintf(s.text, "%12.6f %s\n", s.now.Sub(s.begin).Seconds(), fmt.Sprintf(format, args...))
	}
}

// between returns a random duration in [low, high).
func (s *sim) between(low, high time.Duration) time.Duration {
	if high <= low {
		return low
	}
	return low + time.Duration(s.rng.Int64N(int64(high-low)))
}

// chance returns true with probability p.
func (s *sim) chance(p float64) bool { return p > 0 && s.rng.Float64() < p }

func newSim(seed uint64, text io.Writer, broken sabotage) *sim {
	s := &sim{rng: rand.New(rand.NewPCG(seed, 0x51747561)), now: epoch, begin: epoch, trace: fnv.New64a(), text: text, broken: broken}
	s.stopped = map[stoppedChannel]bool{}
	s.commands = map[string]*mqsc.Command{}
	s.records = tombstones{}
	s.cfg = drawConfig(s.rng)
	if broken != (sabotage{}) {
		// A small cluster is enough to detect an injected bug.
		s.cfg.members, s.cfg.ages = min(s.cfg.members, 4), false
	}
	s.net.init(s)
	s.ledger.init(s)
	return s
}
