package demo

import (
	"context"
	"fmt"

	"github.com/situationd/situationd/internal/util/wording"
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

// missingRequests returns the failed check for unread requests. Those that are not on the dead reader's queue
// count as lost.
func (s *scenario) missingRequests(ctx context.Context, o *outage) error {
	stranded, err := s.cluster.depth(ctx, deadQM, queueName)
	if err != nil {
		return err
	}
	lost := max(o.unread()-stranded, 0)
	return failedCheckf("all requests are read; lost: %d, not rescued from %s: %d", lost, deadQM, stranded)
}

// checkCounts checks that no request was read twice or is left over, and that the daemon has moved some.
func (s *scenario) checkCounts(ctx context.Context, _ *outage) error {
	var moved int
	_, err := s.cluster.until(ctx, patience, func() (_ bool, err error) { // moved messages count only once their arrival is confirmed
		moved, err = s.journals[deadQM].moved(ctx)
		return moved > 0, err
	})
	if err != nil {
		return err
	}
	if moved == 0 {
		return failedCheckf("at least one stranded request is moved from %s", deadQM)
	}
	for _, name := range []string{deadQM, servedQM} {
		left, err := s.cluster.depth(ctx, name, queueName)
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
