package statedb

import (
	"fmt"
	"testing"

	"github.com/situationd/situationd/actions/journal"
)

// Replaying several changes of one attribute yields their net effect.
func TestReplay_SeveralChangesOfOneAttribute(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		values []string
		before string // Before of the remaining lowering; blank for none
	}{
		{[]string{"9", "0", "5"}, "9"},
		{[]string{"9", "0", "9"}, ""},
		{[]string{"9", "5", "0"}, "9"},
		{[]string{"9", "0", "5", "9"}, ""},
		{[]string{"9", "0", "5", "0"}, "9"},
		{[]string{"5", "9", "0"}, "9"},
	} {
		r := NewReplay(localQueue.QMgr)
		for i, after := range c.values[1:] {
			e := journal.Entry{ID: fmt.Sprint(i), QMgr: localQueue.QMgr, Queue: localQueue.Queue, Action: "rank " + after, Before: &c.values[i], After: &after}
			for _, e.Result = range []journal.Result{journal.Started, journal.Done} {
				r.Add(&e)
			}
		}
		r.applyUnfinished()
		before := ""
		if out := r.lowerings.Get(localQueue, attrRank); out != nil {
			before = out.Before
			if last := c.values[len(c.values)-1]; out.After != last {
				t.Errorf("%v: down at %s", c.values, out.After)
			}
		}
		if before != c.before {
			t.Errorf("%v: was %q before, want %q", c.values, before, c.before)
		}
	}
}
