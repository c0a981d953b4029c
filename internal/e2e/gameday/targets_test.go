package gameday

import (
	"fmt"
	"slices"
)

// target is a requirement that a contender must meet. docs/performance.md lists the targets.
type target string

const (
	noHarm      target = "no harm"
	meanWait    target = "mean wait"
	longestWait target = "longest wait"
	promise     target = "promise"
	noneLate    target = "none late"
	leftAlone   target = "left alone"
	noDamage    target = "no damage"
	nothingLost target = "nothing lost"
	restored    target = "restored"
)

// targetSet selects the targets that apply to a contender.
type targetSet int

const (
	noTargets targetSet = iota
	putTargets
	priorityTargets
	backlogTargets
)

// miss is a target that a contender has not met.
type miss struct {
	Target  target `json:"target"`
	Figures string `json:"figures"`
	// Tolerated is set if the miss is printed and does not count.
	Tolerated bool `json:"tolerated,omitempty"`
}

func (m miss) String() string {
	if m.Tolerated {
		return fmt.Sprintf("%s (tolerated): %s", m.Target, m.Figures)
	}
	return fmt.Sprintf("%s: %s", m.Target, m.Figures)
}

// comparison holds the results of a contender and of the two baselines: no watchdog, and the shared queue.
// A baseline is nil if -run skipped it.
type comparison struct {
	own, without, shared *result
}

type missList []miss

func (l *missList) addIf(missed bool, t target, format string, args ...any) {
	if missed {
		*l = append(*l, miss{Target: t, Figures: fmt.Sprintf(format, args...)})
	}
}

// misses lists the targets of the set d that a contender has not met in an outage.
func (o *outage) misses(d targetSet, c comparison) []miss {
	if d == noTargets {
		return nil
	}
	var out missList
	r := c.own
	if d != putTargets {
		out = c.waitMisses(d)
		if o.mixed && r.DaemonDisturbed && (r.FailedReaders > 1 || r.Lingering) {
			for i := range out {
				out[i].Tolerated = true
			}
		}
		out = append(out, c.damageMisses()...)
	}
	if d != putTargets || !o.noWitness {
		out.addIf(o.noneLate && r.Late+r.FailedPuts+r.DeadLetters > 0, noneLate,
			"%d late, %d failed puts, %d dead letters", r.Late, r.FailedPuts, r.DeadLetters)
		out.addIf(o.nothingMoves && r.Moved > 0, leftAlone, "%d messages moved", r.Moved)
	}
	out.addIf(r.Premature > 0, leftAlone, "%d changes while nothing was wrong", r.Premature)
	out.addIf(r.LostOrTwice > 0, nothingLost, "%d requests lost or read twice", r.LostOrTwice)
	out.addIf(r.NeedPerson > 0, restored, "%d instances with a reader are still lowered after %v", r.NeedPerson, quietTime)
	return out
}

// waitMisses compares the waits with those without a watchdog and those of the shared queue.
func (c comparison) waitMisses(d targetSet) (out missList) {
	r, limit := c.own, maxWait.Seconds()
	if w := c.without; w != nil {
		out.addIf(w.Late == 0 && r.Late > 0, noHarm, "%d late (up to %.1f s), none without a watchdog (up to %.1f s)", r.Late, r.LongestWait, w.LongestWait)
		mean := 1.1*w.MeanWait + 5
		out.addIf(r.MeanWait > mean, meanWait, "%.1f s, allowed %.1f s (%.1f s without a watchdog)", r.MeanWait, mean, w.MeanWait)
		longest := max(limit, w.LongestWait+limit/2, 1.1*w.LongestWait)
		out.addIf(r.LongestWait > longest, longestWait, "%.1f s, allowed %.1f s (%.1f s without a watchdog)", r.LongestWait, longest, w.LongestWait)
	}
	if s := c.shared; s != nil && s.LongestWait <= limit/6 && (d == backlogTargets || !r.Lingering) {
		out.addIf(r.Late > 0, promise, "%d late (up to %.1f s), while the shared queue's longest wait is %.1f s", r.Late, r.LongestWait, s.LongestWait)
	}
	return out
}

func (c comparison) damageMisses() (out missList) {
	r, w := c.own, c.without
	out.addIf(r.FailedPuts > 0, noDamage, "%d failed puts", r.FailedPuts)
	if w != nil {
		out.addIf(r.DeadLetters > w.DeadLetters, noDamage, "%d dead letters, %d without a watchdog", r.DeadLetters, w.DeadLetters)
		out.addIf(r.DeadReaders > w.DeadReaders, noDamage, "%d dead readers, %d without a watchdog", r.DeadReaders, w.DeadReaders)
	}
	return out
}

// allowedMisses is the number of mixtures, out of n, in which a contender may miss a target.
// It rounds up, because a short run may contain one of the rare misses.
func allowedMisses(t target, n int) int {
	in300 := map[target]int{noHarm: 3, longestWait: 15, promise: 3}
	return (in300[t]*n + 299) / 300
}

// missed reports whether the list has a miss of the target that is not tolerated.
func missed(misses []miss, t target) bool {
	return slices.ContainsFunc(misses, func(m miss) bool { return m.Target == t && !m.Tolerated })
}
