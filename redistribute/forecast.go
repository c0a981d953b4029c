package redistribute

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
)

// Routes are the destinations of messages that are put to the queue's name now, without
// binding.
type Routes struct {
	Here string // the source queue manager
	// Share is the fraction of messages that the workload algorithm sends to each queue manager. It is
	// empty if a put would fail.
	Share  map[string]float64
	Reason string // why a put would fail
	// Room is the number of messages that each queue manager can take, if it reported that.
	Room map[string]int
	// Remedy is the command that stops new messages to the local instance.
	Remedy string
}

// Forecast describes a run that would begin now: which messages would move and where, and which
// would stay. As long as no application uses the queue, the counts add up:
//
//	Depth = Movable + NoRoom + Skipped + Uncommitted + Expired
type Forecast struct {
	// Prevents is the reason why no run can begin, or nil. The counts then show the messages
	// that could move otherwise, without destinations.
	Prevents    *End
	Depth       int
	Movable     int
	To          map[string]int // movable messages by target queue manager, divided by Share
	Share       map[string]float64
	NoRoom      int // movable messages for which no other instance has room
	Skipped     Skipped
	Uncommitted int // uncommitted puts, and messages locked by a browser; uncommitted gets are not in the depth
	Expired     int // expired messages that are still on the queue
}

// Prevented returns the reason why a run cannot begin, or nil. It makes the checks of Begin, and
// also checks that moved messages would not be routed back to this queue manager.
func Prevented(rules Rules, s State, r Routes) *End {
	if end := permanentObstacle(rules, s); end != nil {
		return end
	}
	if s.Readers > 0 && !rules.Backlog {
		return &End{Outcome: Reader, Reason: readerIsThere}
	}
	if end := stopReason(rules, s); end != nil {
		return end
	}
	if part := r.Share[r.Here]; part > 0 {
		text := fmt.Sprintf("messages put here return here (%.3g %% of them)", part*100)
		if r.Remedy != "" {
			text += "; " + r.Remedy
		}
		return &End{Outcome: Refused, Reason: text}
	}
	if len(r.Share) == 0 {
		return &End{Outcome: Waiting, Reason: "no instance would get a message: " + cmp.Or(r.Reason, "no instance can be chosen")}
	}
	if s.Wait != "" {
		return &End{Outcome: Waiting, Reason: s.withChannelFault(s.Wait)}
	}
	return nil
}

// Allot distributes n messages by share. Messages left over by rounding go to the largest remainders.
func Allot(n int, share map[string]float64) map[string]int {
	type part struct {
		name string
		lost float64
	}
	out := make(map[string]int, len(share))
	parts := make([]part, 0, len(share))
	unassigned := n
	for name, p := range share {
		exact := p * float64(n)
		out[name] = int(math.Floor(exact))
		unassigned -= out[name]
		parts = append(parts, part{name, exact - math.Floor(exact)})
	}
	slices.SortFunc(parts, func(a, b part) int { return cmp.Or(cmp.Compare(b.lost, a.lost), cmp.Compare(a.name, b.name)) })
	for i := 0; i < len(parts) && unassigned > 0; i++ {
		out[parts[i].name]++
		unassigned--
	}
	return out
}

// Fit distributes n messages like Allot, but respects the free space of each target. Messages that
// exceed a target's room go to the other targets. excess is the number that fits nowhere.
func Fit(n int, share map[string]float64, room map[string]int) (out map[string]int, excess int) {
	out = make(map[string]int, len(share))
	withRoom := maps.Clone(share)
	for n > 0 && len(withRoom) > 0 {
		total := 0.0
		for _, part := range withRoom {
			total += part
		}
		for name := range withRoom {
			withRoom[name] /= total
		}
		excess = 0
		for name, count := range Allot(n, withRoom) {
			free, known := room[name]
			free -= out[name]
			if known && count >= free {
				excess += count - max(free, 0)
				count = max(free, 0)
				delete(withRoom, name)
			}
			out[name] += count
		}
		n = excess
	}
	return out, n
}
