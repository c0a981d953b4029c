// .ci/overlay adds this file to Go's runtime, for tests only.
//
// The goroutines of a testing/synctest bubble take turns. One has the turn until it waits for another goroutine or for
// the clock, and then the seed chooses the next. A goroutine keeps its turn during a system call, a garbage
// collection or a preemption, so nothing that depends on real time can change the order.

package runtime

import "math/bits"

// A goroutine inherits the rank of the one that has woken it, and the highest rank runs first. With an even choice
// among all, a long chain of events would hardly ever end before a short one.
type rankedGoroutine struct {
	g    guintptr
	rank uint64
}

// turnsPerRank is the mean number of turns after which a chain draws a new rank, so that chains also interleave.
const turnsPerRank = 32

// turns is the state of the seeded bubble. It needs no lock, because only one processor runs.
var turns struct {
	seedsNextBubble bool

	bubble *synctestBubble // nil unless a seeded bubble runs
	holder guintptr        // 0 if all goroutines wait
	rank   uint64          // of the holder
	// ready is sorted by age, so the order in which goroutines are woken does not matter.
	ready  [1 << 16]rankedGoroutine
	count  uint64 // of ready
	digest uint64 // of all turns so far

	order uint64 // the stream that chooses goroutines, cases of select, and the order of equal timers
	// A cache that fills on first use, or after a garbage collection, makes maps and draws numbers. These two are
	// therefore drawn anew in each turn, and use up nothing of order.
	numbers uint64 // the stream behind math/rand
	maps    uint64 // the seed of new maps, and the place where a loop over a map begins
}

// SeedTurns chooses the schedule of the next bubble. Other bubbles run as usual.
func SeedTurns(seed uint64) {
	if gomaxprocs != 1 || turns.bubble != nil {
		fatal("a seeded schedule needs GOMAXPROCS=1, and one bubble at a time")
	}
	turns.seedsNextBubble = true
	turns.order = nextOf(&seed)
	turns.digest = 0
}

// TurnsDigest sums up which function had each turn, and when.
func TurnsDigest() uint64 { return turns.digest }

// beginTurns gives the first turn to the goroutine that starts the bubble.
func beginTurns(bubble *synctestBubble) {
	if turns.seedsNextBubble {
		turns.seedsNextBubble = false
		turns.bubble = bubble
		giveTurn(bubble.root, 0)
	}
}

func endTurns(bubble *synctestBubble) {
	if bubble == turns.bubble {
		turns.bubble = nil
		turns.holder = 0
		turns.maps = 0
	}
}

// takesTurns reports whether a goroutine belongs to the seeded bubble.
//
//go:nosplit
func takesTurns(gp *g) bool { return gp.bubble != nil && gp.bubble == turns.bubble }

func giveTurn(gp *g, rank uint64) {
	turns.holder.set(gp)
	turns.rank = rank
	if nextOf(&turns.order)%turnsPerRank == 0 {
		turns.rank = nextOf(&turns.order)
	}
	turns.numbers = nextOf(&turns.order)
	turns.maps = nextOf(&turns.order)
	function := gp.startpc - firstmoduledata.text // the program may be loaded at any address
	sum := turns.digest + uint64(function) + uint64(turns.bubble.now)
	turns.digest = nextOf(&sum)
}

// awaitsTurn reports whether a goroutine that has become ready must stay out of the run queue for now.
func awaitsTurn(gp *g) bool {
	if !takesTurns(gp) || gp == turns.holder.ptr() {
		return false
	}
	rank := turns.rank
	if turns.holder.ptr() == gp.bubble.root { // a timer has fired
		rank = nextOf(&turns.order)
	}
	i := turns.count
	for ; i > 0 && turns.ready[i-1].g.ptr().goid > gp.goid; i-- {
		turns.ready[i] = turns.ready[i-1]
	}
	turns.ready[i] = rankedGoroutine{gp.guintptr(), rank}
	turns.count++
	return true
}

// passTurn puts the next goroutine on the run queue, unless the holder still needs its turn.
func passTurn(pp *p) {
	if turns.bubble == nil {
		return
	}
	if gp := turns.holder.ptr(); gp != nil && !hasEndedTurn(gp) {
		return
	}
	turns.holder = 0
	if turns.count == 0 {
		return
	}
	first := nextOf(&turns.order) % turns.count
	i := first
	for n := range turns.count {
		if other := (first + n) % turns.count; turns.ready[other].rank > turns.ready[i].rank {
			i = other
		}
	}
	next := turns.ready[i]
	copy(turns.ready[i:], turns.ready[i+1:turns.count])
	turns.count--
	giveTurn(next.g.ptr(), next.rank)
	runqput(pp, next.g.ptr(), false)
}

func hasEndedTurn(gp *g) bool {
	status, why := readgstatus(gp)&^_Gscan, gp.waitreason
	waitsForOthers := why.isIdleInSynctest() || why.isSyncWait() || why.isChanWait()
	// The garbage collector takes a goroutine out of its bubble while that goroutine works for it.
	return status == _Gdead || status == _Gwaiting && waitsForOthers && gp.bubble != nil
}

// orderRand replaces cheaprand where it orders events.
func orderRand() uint32 {
	if !takesTurns(getg()) {
		return cheaprand()
	}
	return uint32(nextOf(&turns.order))
}

// nextOf advances a stream of random numbers.
//
//go:nosplit
func nextOf(stream *uint64) uint64 {
	*stream += 0x9e3779b97f4a7c15
	high, low := bits.Mul64(*stream, *stream^0xd1342543de82ef95)
	return high ^ low
}
