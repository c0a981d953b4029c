package main

import (
	"fmt"
	"time"
)

// The targets for a frozen host. Traffic must turn within 5 s, and half of it went to that host.
const (
	hostStuckMax = int(5*time.Second/sendEvery) / 2
	hostWaitMax  = 10 * time.Second
)

// target has the limits of one of our cells.
type target struct {
	wait time.Duration
	// freesHeld is set if the limits also cover the messages in the failed reader's hand.
	freesHeld bool
	repeats   int
	// share limits the median of the longest waits, as a part of tuned Artemis' median in the same run. 0 is no limit.
	share float64
}

func moveTargets(hung, slow time.Duration) map[string]target {
	return map[string]target{
		"killed": {wait: 5 * time.Second},
		// A reader that freezes in mid-job loses its connection, and that job is repeated even without a watchdog.
		"frozen":  {wait: hung, repeats: 1},
		"blocked": {wait: hung},
		"slow":    {wait: slow},
	}
}

func maxJobTargets() map[string]target {
	const (
		wait        = 2500 * time.Millisecond
		threadsWait = 4 * time.Second
		longJobs    = int(sendingFor/sendEvery) / longEvery
	)
	return map[string]target{
		"killed":  {wait: wait, freesHeld: true},
		"frozen":  {wait: wait, freesHeld: true, repeats: 2},
		"blocked": {wait: wait, freesHeld: true, repeats: 2},
		"slow":    {wait: wait, freesHeld: true, repeats: 5}, // each of its jobs exceeds the limit
		"bursts":  {wait: burstEvery},
		"long":    {wait: lateAfter, repeats: longJobs},
		"healthy": {wait: wait},

		"frozen10":  {wait: threadsWait, freesHeld: true, repeats: 2 * manyThreads},
		"blocked10": {wait: threadsWait, freesHeld: true, repeats: 2 * manyThreads},
	}
}

// shortJobTargets adds half of tuned Artemis' wait to the limits of maxJobTargets. The rows bursts and long only show
// the cost of so short a limit.
func shortJobTargets() map[string]target {
	targets := maxJobTargets()
	delete(targets, "bursts")
	delete(targets, "long")
	for _, row := range []string{"frozen", "blocked", "slow"} {
		t := targets[row]
		t.share = 0.5
		targets[row] = t
	}
	return targets
}

// shareVerdict compares a cell with tuned Artemis' cell of the same row. It returns the text, and whether the cell passes.
func (t target) shareVerdict(ours, theirs cellRounds) (string, bool) {
	if len(theirs) == 0 {
		return "not compared, because " + tunedArtemis + " did not run", true
	}
	ourWait, isOursValid := ours.medianWait()
	theirWait, isTheirsValid := theirs.medianWait()
	if !isOursValid || !isTheirsValid {
		return "VOID", false
	}
	share := ourWait.Seconds() / theirWait.Seconds()
	if share > t.share {
		return fmt.Sprintf("%.2f times; MISSED: at most %g", share, t.share), false
	}
	return fmt.Sprintf("%.2f times; met", share), true
}

// misses returns the targets that a cell has missed, except its share.
func (c outageContender) misses(f fault, o outcome) (list []string) {
	if c.isPeer() {
		return nil
	}
	check := func(isMet bool, target string) {
		if !isMet {
			list = append(list, target)
		}
	}
	check(o.lost == 0, "none lost")
	if f.isOfHost {
		check(o.stuck <= hostStuckMax, fmt.Sprintf("at most %d stay", hostStuckMax))
		check(o.others.longest <= hostWaitMax, "at most "+formatWait(hostWaitMax))
		return list
	}
	t, ok := c.targets[f.name]
	if !ok {
		return list
	}
	covered := o.others
	if t.freesHeld {
		covered = covered.worse(o.held)
	}
	check(covered.longest <= t.wait, "at most "+formatWait(t.wait))
	check(covered.stuck == 0, "none stuck")
	check(o.repeats <= t.repeats, fmt.Sprintf("at most %d repeated", t.repeats))
	if f.begin != nil {
		check(o.strayRepeats == 0, "only the failed reader's jobs repeated")
	}
	return list
}
