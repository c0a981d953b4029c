package sampler

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// clusterListAge is the longest time until the samples notice that an existing queue has joined a cluster.
const clusterListAge = time.Minute

// patterns replaces a pattern by the names of its queues, if its prefix has many more. IBM MQ can ask for the status
// neither of APP.*.IN nor of the cluster queues under APP.*.
type patterns struct {
	expanded map[string]*expansion // by pattern
	err      error                 // of the last listing
	retryAt  time.Time
}

// expansion has the queues of one pattern, sorted.
type expansion struct {
	matching []string // by their names
	queues   []string // those that a rule may watch
	dueAt    time.Time
}

// expand returns the needs for the next sample. rows are those of the last one, or empty.
func (p *patterns) expand(ctx context.Context, conn *ibmmq.Conn, n rule.Needs, rows []sample.Row) rule.Needs {
	if time.Now().Before(p.retryAt) {
		return n
	}
	wide := slices.DeleteFunc(slices.Clone(toSampleNeed(withoutAlerts(&n)).Queues), func(name string) bool {
		if !mayBeWide(name, &n) {
			return true
		}
		rowsShowAll := len(rows) > 0 && p.expanded[name] == nil
		return rowsShowAll && countUnwatched(rows, name, &n) <= maxListed
	})
	p.err = p.list(ctx, conn, wide, &n)
	if p.err != nil {
		p.retryAt = time.Now().Add(recountPause)
		return n
	}
	if len(p.expanded) == 0 {
		return n
	}
	var names []string
	for _, e := range p.expanded {
		names = append(names, e.queues...)
	}
	added := setOf(names)
	isReplaced := func(name string) bool { return p.expanded[name] != nil || added.Covers(name) }
	for _, list := range []*[]string{&n.Queues, &n.Observed.Queues, &n.Observed.AlertQueues, &n.Observed.SharedQueues} {
		*list = slices.DeleteFunc(slices.Clone(*list), isReplaced)
	}
	n.Queues = append(n.Queues, added...)
	slices.Sort(n.Queues)
	return n
}

func genericOf(pattern string) string { return ibmmq.Generic([]string{pattern}, 1)[0] }

// mayBeWide reports whether the generic name for a pattern can cover queues that its rules do not watch.
func mayBeWide(pattern string, n *rule.Needs) bool {
	return isPattern(pattern) && (genericOf(pattern) != pattern || slices.Contains(n.ClusterPatterns, pattern))
}

// countUnwatched counts those queues among sorted rows.
func countUnwatched(rows []sample.Row, pattern string, n *rule.Needs) (count int) {
	stem, names := strings.TrimSuffix(genericOf(pattern), "*"), rule.NewNames(pattern)
	needsCluster := slices.Contains(n.ClusterPatterns, pattern)
	for i := searchRows(rows, stem); i < len(rows) && strings.HasPrefix(rows[i].Queue, stem); i++ {
		lacksCluster := needsCluster && len(rows[i].Clusters) == 0
		if lacksCluster || !names.Match(rows[i].Queue) {
			count++
		}
	}
	return count
}

// list expands those of some patterns whose prefix has over maxListed other queues. It runs before each sample, so that
// a new queue is watched at once.
func (p *patterns) list(ctx context.Context, conn *ibmmq.Conn, wide []string, n *rule.Needs) error {
	all, err := conn.QueueNames(ctx, wide)
	if err != nil {
		return err
	}
	expanded := map[string]*expansion{}
	for _, pattern := range wide {
		generic, names := genericOf(pattern), rule.NewNames(pattern)
		covered := slices.DeleteFunc(slices.Clone(all), func(name string) bool { return !ibmmq.Covers(generic, name) })
		if len(covered) <= maxListed {
			continue
		}
		matching := slices.DeleteFunc(slices.Clone(covered), func(name string) bool { return !names.Match(name) })
		e := &expansion{matching: matching, queues: matching}
		if slices.Contains(n.ClusterPatterns, pattern) && len(matching) > maxListed {
			if err := e.keepClustered(ctx, conn, pattern, p.expanded[pattern]); err != nil {
				return err
			}
		}
		if len(covered)-len(e.queues) > maxListed {
			expanded[pattern] = e
		}
	}
	p.expanded = expanded
	return nil
}

// keepClustered reduces the queues to those in a cluster. last may be nil.
func (e *expansion) keepClustered(ctx context.Context, conn *ibmmq.Conn, pattern string, last *expansion) error {
	var earlier []string
	if last != nil && !last.dueAt.IsZero() {
		if time.Now().Before(last.dueAt) && slices.Equal(e.matching, last.matching) {
			*e = *last
			return nil
		}
		earlier = last.queues
	}
	listing, err := conn.ListClusterQueues(ctx, []string{pattern})
	if err != nil {
		return err
	}
	// The listing omits a queue that the user may no longer display, which must become unknown and not deleted.
	kept := setOf(slices.Concat(listing.Names, earlier))
	e.queues = slices.DeleteFunc(slices.Clone(e.matching), func(name string) bool { return !kept.Covers(name) })
	if len(e.queues) == 0 {
		e.queues = e.matching[:1] // one row shows why the rule finds nothing
	}
	e.dueAt = time.Now().Add(clusterListAge)
	return nil
}
