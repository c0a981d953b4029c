package enginetest

import (
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
)

// checkDepths checks that no new message entered a full queue. A message that returns
// may exceed MAXDEPTH: after a backout, as in MQ, or when the target of a move refuses it.
func (s *sim) checkDepths() {
	n := pick(s.rng, s.nodes...)
	if !n.up {
		return
	}
	for _, row := range n.display("DISPLAY QLOCAL(Q*) CURDEPTH MAXDEPTH") {
		excess := number(row["CURDEPTH"]) - number(row["MAXDEPTH"])
		if excess <= 0 {
			continue
		}
		if returned := s.ledger.mayHaveReturned(place{n, row["QUEUE"]}); excess > returned {
			s.fail("%s has %s messages on %s, which may have %s and %d that returned", n.name, row["CURDEPTH"], row["QUEUE"], row["MAXDEPTH"], returned)
		}
	}
}

// took records the messages that a get or a move took off a queue. It ignores other results.
func (l *ledger) took(from place, result any) {
	if l.taken[from] == nil {
		l.taken[from] = map[mqi.MsgId]bool{}
	}
	if res, ok := result.(*api.GetResult); ok && res != nil {
		l.taken[from][res.MD.MsgId] = true
	}
	if res, ok := result.(*api.MoveResult); ok && res != nil {
		for i := range res.Moved {
			l.taken[from][res.Moved[i].Key.MsgId] = true
		}
	}
}

// mayHaveReturned counts the messages that were taken off a queue and are still unread.
func (l *ledger) mayHaveReturned(to place) int {
	count := 0
	for id := range l.taken[to] {
		if m := l.byID[id]; m == nil || m.read == 0 { // nil if a crash lost the answer to its put
			count++
		}
	}
	return count
}
