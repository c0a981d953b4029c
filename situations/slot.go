package situations

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// slot contains the items of one queue, channel or queue manager: one for each situation that watches it. The
// list is sparse, because there may be thousands of situations and queues, and few pairs match.
type slot struct {
	name      sample.Item
	queue     string // text form of name
	present   bool   // the last conclusive sample contained it
	matchedOn matchFacts
	items     []*item // in the evaluation order of their situations
	settled   bool    // during a replay: a sample with the same row changes nothing
}

func newSlot(name sample.Item, text string) *slot { return &slot{name: name, queue: text} }

func (s *slot) search(sit *liveSituation) (int, bool) {
	return slices.BinarySearchFunc(s.items, sit.evalOrder, func(it *item, rank int) int { return cmp.Compare(it.situation.evalOrder, rank) })
}

// itemFor returns the item of a situation, or nil if the situation does not watch this queue.
func (s *slot) itemFor(sit *liveSituation) *item {
	if i, ok := s.search(sit); ok && !s.items[i].ended {
		return s.items[i]
	}
	return nil
}

// put adds an item, replacing any item of the same situation.
func (s *slot) put(it *item) {
	i, ok := s.search(it.situation)
	if !ok {
		s.items = slices.Insert(s.items, i, it)
	}
	s.items[i] = it
}

// removeEnded removes the ended items. Removal is deferred so that callers can end items while they iterate.
func (s *slot) removeEnded() {
	if slices.ContainsFunc(s.items, func(it *item) bool { return it.ended }) {
		s.items = slices.DeleteFunc(s.items, func(it *item) bool { return it.ended })
	}
}

// endItem marks an item for removal by removeEnded. The next sample matches the queue against the situations
// again.
func (s *slot) endItem(it *item) {
	it.ended = true
	s.matchedOn.known = false
	s.settled = false
}

func (s *slot) isEmpty() bool { return len(s.items) == 0 }

// matchSituations matches a queue against the situations that may watch it. It does so only when the queue's
// matchFacts have changed.
func (ev *evaluator) matchSituations(sl *slot, row *sample.Row, now time.Time) {
	if sl.matchedOn.equalsRow(row) {
		return
	}
	sl.matchedOn = matchFactsOf(row)
	for _, it := range sl.items {
		if !it.situation.Watch.Match(row) && !it.situation.expects(sl.name) {
			ev.dropUnwatched(sl, it, now)
		}
	}
	sl.removeEnded()
	for _, list := range [][]*liveSituation{ev.index.WithPatterns, ev.index.ByName[sl.name]} {
		for _, s := range list {
			if s.Watch.Match(row) && sl.itemFor(s) == nil {
				sl.put(&item{situation: s, slot: sl})
			}
		}
	}
	ev.limitSurveys(sl, row, now)
}

// dropUnwatched drops an item that its situation does not watch any more.
func (ev *evaluator) dropUnwatched(sl *slot, it *item, now time.Time) {
	it.ended = true
	if it.situation.openItem == it {
		it.situation.openItem, it.situation.pendingOpenItem = nil, nil
	}
	if it.state != nil {
		ev.unstored.drop(ev.key(it.situation, sl.queue), it.state, now, "queue no longer watched")
	}
}

// judgeUnwatched decides on an expected item that exists, although its situation does not watch it. It counts as
// missing only outside of the watched cluster.
func (t *tickRun) judgeUnwatched(sl *slot, it *item, row *sample.Row) {
	if rule.InWatchedCluster(&it.situation.Watch, row) {
		t.applyVerdict(sl, it, formula.False, row)
		return
	}
	t.reportAbsent(sl, it)
}

// matchFacts are the properties of a row that decide which situations watch it.
type matchFacts struct {
	known                                      bool
	clusters, queueType, rowType               string
	system, dynamic, indirect, clustersUnknown bool
}

func matchFactsOf(row *sample.Row) matchFacts {
	return matchFacts{
		known: true, clusters: strings.Join(rule.ClustersOf(row), " "), queueType: rule.TypeOf(row), rowType: row.Type,
		system: row.System, dynamic: row.Dynamic, indirect: row.Indirect, clustersUnknown: rule.ClustersUnknown(row),
	}
}

// equalsRow reports whether a row has these facts. For a row in one cluster it allocates nothing.
func (f *matchFacts) equalsRow(row *sample.Row) bool { return *f == matchFactsOf(row) }
