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

// misses returns the targets that a cell has missed. Artemis has none.
func (c outageContender) misses(f fault, o outcome) (list []string) {
	if c.isArtemis {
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
