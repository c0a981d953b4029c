package enginetest

import (
	"testing"

	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
)

// With this seed, three moved messages are refused and return to a queue that has filled up again.
func TestSimulation_ReturnedMessagesMayExceedMaxDepth(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	report(t, Run(773544653, nil))
}

// With this seed, a group is moved to a queue manager that refuses it, and has removed the source from the cluster.
func TestSimulation_MovedGroupWithoutAWayBack(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	report(t, Run(527819571, nil))
}

func TestLedger_OnlyUnreadMessagesOfTheSameQueueMayHaveReturned(t *testing.T) {
	t.Parallel()
	var l ledger
	l.init(nil)
	here, there := place{&node{}, "Q1"}, place{&node{}, "Q1"}
	got, moved, read := mqi.MsgId{1}, mqi.MsgId{2}, mqi.MsgId{3}
	l.byID[got], l.byID[moved], l.byID[read] = &message{}, &message{}, &message{read: 1}
	for range 2 { // a message counts once, however often it is backed out
		l.took(here, &api.GetResult{MD: mqi.MD{MsgId: got}})
	}
	l.took(here, &api.MoveResult{Moved: []api.Moved{{Key: api.MoveKey{MsgId: moved}}, {Key: api.MoveKey{MsgId: read}}}})
	if a, b := l.mayHaveReturned(here), l.mayHaveReturned(there); a != 2 || b != 0 {
		t.Errorf("%d messages may have returned here and %d there, want 2 and 0", a, b)
	}
}
