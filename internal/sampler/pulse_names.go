package sampler

import (
	"context"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/situations/presence"
	"github.com/situationd/situationd/situations/rule"
)

const (
	// maxPulseNames limits the commands of one pulse, unless their prefixes cost more than further commands.
	maxPulseNames = 4
	// probedQueues is the number of other queues from which the pulse estimates how many have no reader.
	probedQueues = 15
	// leastShare is the estimate if all of those have one. It also stands for the cost of hiddenQueue.
	leastShare = 1.0 / (probedQueues + 1)
	// fewOthers are replies about other queues that are not worth a new choice.
	fewOthers = 10
	// choiceDelay outlasts the list of names on which the last choice has relied.
	choiceDelay = 10 * time.Second
)

// pulseChoice is the memory behind the names of the pulses.
type pulseChoice struct {
	limit  int // see pulseLimit
	dueAt  time.Time
	others int // the replies about other queues that have last caused a choice
}

// pulseLimit returns the number of names beyond which the pulse considers prefixes: one for each name or pattern of the
// rules, and at most maxPulseNames.
func pulseLimit(rules map[string]*rule.Situation) int {
	seen, patterns := map[*rule.Situation]bool{}, map[string]bool{}
	for _, rule := range rules {
		if seen[rule] {
			continue
		}
		seen[rule] = true
		for _, pattern := range rule.Watch.Queue.Included() {
			patterns[pattern] = true
		}
	}
	return min(len(patterns), maxPulseNames)
}

// chooseNames updates the names of the pulses when that is due.
func (p *pulseState) chooseNames(ctx context.Context, conn backend.Conn, now time.Time) {
	if now.Before(p.choice.dueAt) {
		return
	}
	p.choice.dueAt = now.Add(conditionsInterval)
	if names := p.cheapestNames(ctx, conn); !slices.Equal(names, p.names) {
		p.names = names
		p.checkAt = time.Time{}
		p.choice.others = 0
	}
	ibmConn, isIBM := conn.(*ibmmq.Conn)
	if hasListed := isIBM && len(p.queues) > p.choice.limit; !hasListed {
		return
	}
	p.owe(1)
	if ibmConn.CoverError() != nil {
		p.choice.dueAt = now.Add(choiceDelay) // the connection paces its attempts
	}
}

// cheapestNames asks whether other queues have readers only if that could save most of the commands.
func (p *pulseState) cheapestNames(ctx context.Context, conn backend.Conn) []string {
	queues, limit := slices.Collect(maps.Keys(p.queues)), p.choice.limit
	names := backend.NamesFor(ctx, conn, queues, limit)
	ibmConn, isIBM := conn.(*ibmmq.Conn)
	if !isIBM || len(names) <= maxPulseNames {
		return names
	}
	fewest := ibmConn.Cover(ctx, queues, limit, leastShare)
	coversSystemQueues := fewest[0] == "*" // the user may rarely display them
	if coversSystemQueues || 2*len(fewest) > len(names) {
		return names
	}
	return ibmConn.Cover(ctx, queues, limit, p.unreadShare(ctx, ibmConn, fewest))
}

// unreadShare estimates the part of the other queues under some names that would reply to a pulse.
func (p *pulseState) unreadShare(ctx context.Context, conn *ibmmq.Conn, names []string) float64 {
	covered := setOf(names)
	all, _ := conn.QueueNames(ctx, ibmmq.Generic(names, 1)) // without names, the estimate is 1
	others := slices.DeleteFunc(all, func(name string) bool { return p.queues[name] != nil || !covered.Covers(name) })
	// A random choice avoids the rhythm of names such as .IN and .OUT, and the fixed seed makes it repeatable.
	random := rand.New(rand.NewPCG(1, 1))
	random.Shuffle(len(others), func(i, k int) { others[i], others[k] = others[k], others[i] })
	probed := others[:min(len(others), probedQueues)]
	unread, err := readUnread(ctx, conn, probed)
	if err != nil {
		return 1
	}
	return float64(len(unread)+1) / float64(len(probed)+1)
}

// noticeOthers makes a new choice due if the replies about other queues have doubled.
func (p *pulseState) noticeOthers(unread map[string]presence.Pulse) {
	others := 0
	for name := range unread {
		if p.queues[name] == nil {
			others++
		}
	}
	if others > 2*p.choice.others+fewOthers {
		p.choice.others = others
		p.choice.dueAt = time.Now().Add(choiceDelay)
	}
}
