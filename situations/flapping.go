package situations

import (
	"math/bits"

	"github.com/situationd/situationd/situations/formula"
)

// The limits of flapping, in samples.
const (
	flapWindow       = 21
	flapStartChanges = 6 // confirmed changes within the window that start flapping
	flapEndChanges   = 2 // flapping ends when the window has no more changes than this
)

// flapMemory is kept only while an item flaps, and is not stored.
type flapMemory struct {
	steadySamples int    // the latest samples in a row that agreed with the phase
	olderChanges  uint32 // the bits that have left State.History
}

// trackFlapping records whether this sample confirmed a change, and updates Flapping.
func (s *State) trackFlapping(changed bool, v formula.Verdict) {
	s.flaps.olderChanges = s.flaps.olderChanges<<1 | s.History>>(flapWindow-1)
	s.History = s.History << 1 & (1<<flapWindow - 1)
	if changed {
		s.History |= 1
		s.flaps.steadySamples = 0
	}
	switch n := bits.OnesCount32(s.History); {
	case n >= flapStartChanges:
		s.Flapping = true
	case n <= flapEndChanges:
		s.Flapping = false
	}
	confirmsPhase := s.isOpen() == (v == formula.True)
	switch {
	case !s.Flapping:
		s.flaps = flapMemory{}
	case confirmsPhase:
		s.flaps.steadySamples++
	default:
		s.flaps.steadySamples = 0
	}
}

// delaysLowering reports whether the item flaps, and its present phase may still be part of that rhythm.
//
// To outlast the earlier openings is not enough. Beside a reader that polls, an opening lasts from a random arrival to
// the next poll, and often sets a record. But it never outlasts the time between two polls.
func (s *State) delaysLowering() bool {
	if !s.Flapping {
		return false
	}
	longestPhase, shortestCycle := flapRhythm(uint64(s.flaps.olderChanges)<<flapWindow | uint64(s.History))
	return s.flaps.steadySamples <= max(longestPhase, shortestCycle)
}

// flapRhythm measures the earlier phases that are like the present one, and ended within the window: the longest part
// of one in the window, and the shortest time from the end of its predecessor to its own.
func flapRhythm(changes uint64) (longestPhase, shortestCycle int) {
	nextAge := func() int { // 64 after the oldest change
		age := bits.TrailingZeros64(changes)
		changes &= changes - 1
		return age
	}
	nextAge() // the start of the present phase
	shortestCycle = flapWindow
	for end := nextAge(); end < flapWindow; {
		start := min(nextAge(), flapWindow)
		previousEnd := nextAge()
		longestPhase = max(longestPhase, start-end)
		shortestCycle = min(shortestCycle, previousEnd-end)
		end = previousEnd
	}
	return longestPhase, shortestCycle
}
