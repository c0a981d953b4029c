package daemon

import (
	"context"
	"slices"
	"time"

	"github.com/situationd/situationd/internal/peers"
	"github.com/situationd/situationd/situations/rule"
)

// A census asks every member which queues it has, so it runs rarely. While no member has a queue, the pause
// starts short and doubles, because the other hosts may get the same rule a moment later.
const (
	minCensusPause = 2 * time.Second
	maxCensusPause = 10 * time.Minute
	censusTimeout  = 10 * time.Second
)

// absentQueues distinguishes a rule for a queue on another host from a rule with a misspelled queue name.
type absentQueues struct {
	census peers.Census
	names  []string // the queues that the last census asked for
	next   time.Time
	pause  time.Duration
}

// mistakes returns the rules of unfound for which no other member has a queue.
func (a *absentQueues) mistakes(ctx context.Context, unfound []rule.Unfound, now time.Time) []rule.Unfound {
	if names := rule.AbsentQueues(unfound); !slices.Equal(names, a.names) {
		a.names = names
		a.next = now
		a.pause = minCensusPause
	}
	due := !now.Before(a.next)
	if due {
		ctx, cancel := context.WithTimeout(ctx, censusTimeout)
		defer cancel()
		a.census.Take(ctx, a.names)
	}
	left := slices.DeleteFunc(slices.Clone(unfound), func(u rule.Unfound) bool { return a.census.Has(u.WatchesElsewhere) })
	switch {
	case !due:
	case len(rule.AbsentQueues(left)) == 0:
		a.next, a.pause = now.Add(maxCensusPause), minCensusPause
	default:
		a.next, a.pause = now.Add(a.pause), min(2*a.pause, maxCensusPause)
	}
	return left
}

// runsOnAPeer reports whether a rule is distributed to the queue manager of another daemon.
func runsOnAPeer(rules *rule.Set, client *peers.Client) bool {
	runs := func(qmgr string) bool {
		return qmgr != "" && slices.ContainsFunc(rules.Situations, func(s *rule.Situation) bool { return s.Runs(qmgr) })
	}
	return slices.ContainsFunc(client.Members(), func(m peers.Member) bool { return runs(m.QMgr) }) ||
		slices.ContainsFunc(client.States(), func(s peers.State) bool { return runs(s.QMgr) })
}
