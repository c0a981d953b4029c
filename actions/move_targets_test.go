package actions

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/situations"
)

func peerReports(service situations.Service, readers int) func(*world) {
	return func(w *world) {
		in := &w.others[0]
		in.ReadersKnown, in.Readers, in.Peer.Known, in.Peer.Service = true, readers, true, service
	}
}

func TestMoving_NeedsAServedTarget(t *testing.T) {
	silent := func(*world) {}
	alias := func(w *world) { w.typ = "QALIAS" }
	byPriority, byPut := last(priority("0")), last(put(disabled))
	confirmed, addressed := moving, moving
	confirmed.Confirm, addressed.Address = true, true
	for name, tt := range map[string]struct {
		version     int
		lever, move situations.Action
		target      func(*world)
		moves       bool
		confirm     Confirmation
	}{
		"priority, no peer":        {2, byPriority, moving, silent, true, ConfirmUnlessUnserved},
		"priority, unserved":       {2, byPriority, moving, peerReports(situations.ServiceUnserved, 0), false, 0},
		"priority, behind":         {2, byPriority, moving, peerReports(situations.ServiceBehind, 1), false, 0},
		"confirm, no peer":         {2, byPriority, confirmed, silent, false, 0},
		"confirm, served":          {2, byPriority, confirmed, peerReports(situations.ServiceServed, 1), true, ConfirmServed},
		"put, no peer":             {2, byPut, moving, silent, false, 0},
		"put, polling reader":      {2, byPut, moving, peerReports(situations.ServiceServed, 0), true, ConfirmServed},
		"put, peer without rule":   {2, byPut, moving, peerReports(situations.ServiceUnknown, 1), true, ConfirmServed},
		"plain situation, no peer": {2, byPut, moving, silent, true, ConfirmUnlessUnserved},
		"alias":                    {2, byPriority, moving, alias, false, 0},
		"alias with address":       {2, byPriority, addressed, alias, true, ConfirmUnlessUnserved},
		"version 1, served":        {1, byPut, moving, peerReports(situations.ServiceServed, 1), true, ConfirmNone},
		"version 1, get disabled":  {1, byPut, moving, peerReports(situations.ServiceUnserved, 1), false, 0},
	} {
		t.Run(name, func(t *testing.T) {
			bubble(t, func(w *world) { w.opt.Careful, w.depth = true, 5 }, func(t *testing.T, w *world) {
				w.values[attrPriority], w.others[0].ClwlPrty = "5", 5
				tt.target(w)
				in := w.intent("D", open, tt.lever, tt.move)
				in.Version, in.Named = tt.version, tt.version == 1 // version 2 moves for patterns, too
				if !strings.HasPrefix(name, "plain situation") {
					in.MaxWait = time.Minute
				}
				w.tick(in)
				w.pass(3)
				if moved := w.depth == 0; moved != tt.moves || slices.Contains(w.results(), "redistribute blocked") == moved {
					t.Fatalf("depth %d, journal %q", w.depth, w.results())
				}
				for _, o := range w.mover.orders {
					if !tt.moves || o.Confirm != tt.confirm || o.Version != tt.version || o.Address != tt.move.Address {
						t.Errorf("order %+v", o)
					}
				}
			})
		})
	}
}

func TestMoving_StopsWithMovableMessages_IsBlockedAndTriedAgain(t *testing.T) {
	for name, tt := range map[string]struct {
		report Moved
		want   journal.Result
	}{
		"a put fails":      {Moved{Outcome: MoveLeft, Early: true, Remaining: 5}, journal.Blocked},
		"the limit":        {Moved{Outcome: MoveLeft, Limited: true, Moved: 1, Remaining: 5}, journal.Blocked},
		"a reader returns": {Moved{Outcome: MoveReader, Moved: 1, Remaining: 5}, journal.Blocked},
		"the rest must stay": {
			Moved{Outcome: MoveLeft, Early: true, Moved: 1, Remaining: 5, Uncommitted: 1, Left: journal.Left{Poison: 4}}, journal.Done,
		},
	} {
		t.Run(name, func(t *testing.T) {
			bubble(t, func(w *world) { w.depth = 5 }, func(t *testing.T, w *world) {
				peerReports(situations.ServiceServed, 1)(w)
				w.mover.stopsWith = &tt.report
				in := w.intent("D", open, last(put(disabled)), moving)
				in.Version = 2
				w.tick(in)
				w.pass(40)
				for _, e := range w.journal.all() {
					if e.Action == "redistribute" && e.Result != journal.Started && e.Result != tt.want {
						t.Fatalf("the journal has %+v", e)
					}
				}
				w.mover.stopsWith = nil
				if w.pass(2); w.depth != 0 {
					t.Errorf("depth %d two samples after the obstacle has gone", w.depth)
				}
			})
		})
	}
}

func TestMoving_Availability_MayUseATargetThatIsBehind(t *testing.T) {
	for maxWait, moves := range map[time.Duration]bool{time.Minute: true, 0: false} {
		t.Run(fmt.Sprint(maxWait), func(t *testing.T) {
			bubble(t, func(w *world) { w.depth = 5 }, func(t *testing.T, w *world) {
				peerReports(situations.ServiceBehind, 1)(w)
				w.others[0].Peer.State = situations.StateBehind
				in := w.intent("D", open, last(put(disabled)), moving)
				in.Version, in.MaxWait = 2, maxWait
				w.tick(in)
				if w.pass(3); (w.depth == 0) != moves {
					t.Errorf("max_wait %v: depth %d", maxWait, w.depth)
				}
			})
		})
	}
}

func TestMoving_Backlog_RunsAgainBesideAReader(t *testing.T) {
	for _, backlog := range []bool{false, true} {
		t.Run(fmt.Sprint(backlog), func(t *testing.T) {
			bubble(t, func(w *world) { w.depth = 5 }, func(t *testing.T, w *world) {
				peerReports(situations.ServiceServed, 1)(w)
				in := w.intent("D", open, last(put(disabled)), situations.Action{Verb: situations.VerbRedistribute, Backlog: backlog, BackedOut: backlog})
				in.Version, in.MaxWait = 2, time.Minute
				w.tick(in)
				w.pass(3)
				w.depth, w.readers = 3, 1
				w.pass(1)
				if o := w.mover.orders[0]; (w.mover.runs > 1) != backlog || o.Backlog != backlog || o.BackedOut != backlog || o.MaxWait != time.Minute {
					t.Errorf("backlog %v: %d runs, %+v", backlog, w.mover.runs, o)
				}
			})
		})
	}
}

// Messages that came during a run have been waiting since, and their target has just taken others.
func TestMoving_Availability_NextRunFollowsWithinASecond(t *testing.T) {
	for name, tt := range map[string]struct {
		report         Moved
		maxWait, retry time.Duration
		soon           bool
	}{
		"more came":     {Moved{Outcome: MoveLeft, Moved: 1}, time.Minute, 0, true},
		"nothing moved": {Moved{Outcome: MoveLeft, Early: true}, time.Minute, 0, false},
		"it waits":      {Moved{Outcome: MoveWaiting, Moved: 1}, time.Minute, 0, false},
		"a put failed":  {Moved{Outcome: MoveLeft, Moved: 1, Early: true}, time.Minute, 0, false},
		"the limit":     {Moved{Outcome: MoveLeft, Moved: 1, Limited: true}, time.Minute, 0, false},
		"a retry":       {Moved{Outcome: MoveLeft, Moved: 1}, time.Minute, time.Minute, false},
		"another rule":  {Moved{Outcome: MoveLeft, Moved: 1}, 0, 0, false},
	} {
		history := func() (h moveHistory) {
			en := &entry{intent: situations.Intent{Version: 2, MaxWait: tt.maxWait, Interval: 10 * time.Second, Actions: []situations.Action{{Retry: tt.retry}}}}
			(&executor{state: &state{}}).scheduleRun(&step{entry: en}, tt.report, true)
			return en.move
		}()
		if wait := history.due.Sub(history.endedAt); (wait == time.Second) != tt.soon {
			t.Errorf("%s: the next run follows after %v", name, wait)
		}
	}
}
