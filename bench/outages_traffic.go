package main

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

// traffic is the kind of messages that a queue gets during the outage. Before it, all queues get steady traffic.
type traffic int

const (
	steady   traffic = iota
	inBursts         // the messages of burstEvery come at once
	withLong         // one job in longEvery takes 3 s
)

const (
	burstEvery = 20 * time.Second
	longEvery  = 10
)

// planned is a message in a plan of Sender.java.
type planned struct {
	at     time.Duration // from the start of the traffic
	queue  string
	number int
	isLong bool
}

// planTraffic returns the messages of a round, which are the same for all contenders. Bursts have a plan of their own,
// so that they do not delay the sends to other queues.
func planTraffic(faults []fault, round int) (regular, bursts []planned) {
	dice := rand.New(rand.NewPCG(uint64(round), 0))
	faults = slices.Clone(faults)
	nextLong := 0
	for number := range int((healthyFor + sendingFor) / sendEvery) {
		at := time.Duration(number) * sendEvery
		if number%longEvery == 0 {
			nextLong = number + dice.IntN(longEvery) // at a fixed place, a broker that alternates would give all to one reader
		}
		// MQ alternates between channels across all queues. A fixed order could tie a queue to one instance.
		dice.Shuffle(len(faults), func(i, j int) { faults[i], faults[j] = faults[j], faults[i] })
		for _, f := range faults {
			m := planned{at: at, queue: f.queue(), number: number}
			m.isLong = f.traffic == withLong && at >= healthyFor && number == nextLong
			if f.traffic == inBursts && at >= healthyFor {
				// In the middle of its period, a burst does not compete for the processors with the other rows' rescues.
				m.at = healthyFor + (at - healthyFor).Truncate(burstEvery) + burstEvery/2
				bursts = append(bursts, m)
			} else {
				regular = append(regular, m)
			}
		}
	}
	return regular, bursts
}

func formatPlan(plan []planned) string {
	var text strings.Builder
	for _, m := range plan {
		fmt.Fprintln(&text, m.at.Milliseconds(), m.queue, m.number, m.isLong)
	}
	return text.String()
}
