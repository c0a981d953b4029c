package demo

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations/rule"
)

// failedCheck is an error that states an expectation which did not hold.
type failedCheck string

func (f failedCheck) Error() string { return string(f) }

func failedCheckf(format string, args ...any) error { return failedCheck(fmt.Sprintf(format, args...)) }

// awaitReads waits until every request that has been put is read.
func (s *scenario) awaitReads(ctx context.Context, o *outage) error {
	ok, err := s.cluster.until(ctx, s.readLimit, func() (bool, error) { return o.unread() == 0, nil })
	if ok || err != nil {
		return err
	}
	return s.missingRequests(ctx, o)
}

// missingRequests returns the failed check for unread requests. Those that are not on the dead reader's queues
// count as lost.
func (s *scenario) missingRequests(ctx context.Context, o *outage) error {
	stranded, err := s.cluster.depth(ctx, deadQM, s.queueNames()...)
	if err != nil {
		return err
	}
	lost := max(o.unread()-stranded, 0)
	return failedCheckf("all requests are read; lost: %d, not rescued from %s: %d", lost, deadQM, stranded)
}

// awaitAlerts waits for the alert of each rule of the example. An alert ends with the outage, so the reader stays away.
func (s *scenario) awaitAlerts(ctx context.Context, _ *outage) error {
	for _, q := range s.queues {
		if !s.playsExample() || !q.alerts {
			continue
		}
		ok, err := s.cluster.until(ctx, s.readLimit, func() (bool, error) { return s.alerts.hasReceived(q), nil })
		if err != nil {
			return err
		}
		if !ok {
			return failedCheckf("%s alerts for %s on %s", q.rule, q.name, deadQM)
		}
	}
	return nil
}

// tally counts the daemon's actions on one queue during an outage.
type tally struct {
	lowered, moved, restored int
	resumed                  int // the lowerings that followed a test of the reader or a safety restore
}

// actedOnce reports whether the rule lowered and restored the queue once. In a sped-up demo, a short pause of the
// machine looks like a hanging reader or a lost peer. The daemon then rightly interrupts the lowering and resumes it.
func (t tally) actedOnce(spedUp bool) bool {
	want := 1
	if spedUp {
		want += t.resumed
	}
	return t.lowered == want && t.restored == want
}

// tallyOf counts the journal lines of a queue from the reader's death on. Only a lowering that changes the queue
// counts: the built-in rule confirms its value when it repeats a move.
func tallyOf(q *playedQueue, entries []*journal.Entry, diedAt time.Time) (t tally) {
	interrupted := false
	for _, e := range entries {
		switch {
		case e.Time.Before(diedAt), e.Result == journal.Started:
		case e.Action == q.action && e.Result == journal.Done:
			t.lowered++
			if interrupted {
				t.resumed++
			}
			interrupted = false
		case q.isRestoredBy(e):
			t.restored++
			interrupted = isTrial(e) || e.Edge == rule.EdgeGuard
		default:
			t.moved += e.Moved
		}
	}
	return t
}

func (q *playedQueue) isRestoredBy(e *journal.Entry) bool {
	return strings.HasPrefix(alteration(e), q.lever.format(q.lever.normal))
}

// checkActions checks that the daemon has moved requests from each queue, and that the example's rules acted once.
func (s *scenario) checkActions(ctx context.Context, o *outage) error {
	follower, once := s.journals[deadQM], s.playsExample()
	exception := ""
	for _, q := range s.queues {
		var t tally
		_, err := s.cluster.until(ctx, patience, func() (bool, error) { // a journal line follows the effect of its action
			entries, err := follower.entries(ctx, q.name)
			t = tallyOf(q, entries, o.diedAt)
			return t.moved > 0 && (t.restored >= max(t.lowered, 1) || !once), err
		})
		follower.look(ctx, s.narrator) // the actions belong above the verdict
		switch {
		case err != nil:
			return err
		case t.moved == 0:
			return failedCheckf("at least one stranded request is moved from %s on %s", q.name, deadQM)
		case once && !t.actedOnce(s.spedUp):
			return failedCheckf("the rule for %s acts once for the outage; it lowered %s and restored %s",
				q.name, wording.Count(t.lowered, "time"), wording.Count(t.restored, "time"))
		case t.resumed > 0:
			exception = ", apart from tests of the reader and safety restores"
		}
	}
	if once {
		s.printEvent("once", "", "each rule acted once for the outage%s", exception)
	}
	return nil
}

// checkCounts checks that no request was read twice or is left over.
func (s *scenario) checkCounts(ctx context.Context, _ *outage) error {
	for _, name := range []string{deadQM, servedQM} {
		left, err := s.cluster.depth(ctx, name, s.queueNames()...)
		if err != nil {
			return err
		}
		if left != 0 {
			return failedCheckf("each request is read exactly once; %s left on %s", wording.CountAs(left, "copy is", "copies are"), name)
		}
	}
	if doubled := s.without.doubled() + s.with.doubled(); doubled > 0 {
		return failedCheckf("each request is read exactly once; read more than once: %d", doubled)
	}
	s.printEvent("checked", "", "all %d requests were read exactly once", s.sender.sent)
	return nil
}
