package demo

import (
	"context"
	"fmt"
	"time"

	"github.com/situationd/situationd/internal/util/wording"
)

// The course of an outage at speed 1. The last request is put a second before the outage ends, so a request that
// still waits then is not merely on its way.
const (
	requestGap     = 100 * time.Millisecond
	requestsBefore = 30 // before the reader dies
	requestsAfter  = 70
	outageLength   = 8 * time.Second
)

// outage is one of the two parts of the demo. Both use the stages of this file, which keeps the comparison fair.
type outage struct {
	*ledger
	diedAt time.Time
	sent   chan error // receives the sender's result after the last request
}

func newOutage() *outage { return &outage{ledger: newLedger(), sent: make(chan error, 1)} }

// startTraffic sends the requests that come before the reader's death, and waits until they are read.
func (s *scenario) startTraffic(ctx context.Context, o *outage) error {
	s.printEvent("put", putterQM, "%s", s.sender.describe())
	s.sender.due = time.Now()
	if err := s.sender.send(ctx, requestsBefore, o.ledger); err != nil {
		return err
	}
	if err := s.awaitReads(ctx, o); err != nil {
		return err
	}
	dead, served := o.readOn(deadQM), o.readOn(servedQM)
	s.printDetail("read", "", "read: %d on %s, %d on %s", dead, deadQM, served, servedQM)
	if dead == 0 || served == 0 {
		return failedCheckf("the first %d requests go to both instances; %s got %d, %s %d", requestsBefore, deadQM, dead, servedQM, served)
	}
	return nil
}

// killReader ends the reader on deadQM between two requests, and sends the other requests in the background.
func (s *scenario) killReader(ctx context.Context, o *outage) error {
	if err := sleepUntil(ctx, s.sender.due); err != nil {
		return err
	}
	s.readers[deadQM].hang()
	o.diedAt = time.Now()
	s.sender.due = o.diedAt
	s.printEvent("reader", deadQM, "the reader dies")
	sent, err := s.strandRequests(ctx, o)
	if err != nil {
		return err
	}
	if err := s.endReader(ctx, deadQM); err != nil {
		return err
	}
	s.background.Go(func() { o.sent <- s.sender.send(ctx, requestsAfter-sent, o.ledger) })
	return nil
}

// strandRequests sends requests until one has waited in each queue on deadQM, and returns their number. The dying
// reader has its queues open until then. Otherwise a lucky sample could lower an instance with nothing to rescue.
func (s *scenario) strandRequests(ctx context.Context, o *outage) (sent int, err error) {
	stranded := map[string]bool{}
	for ; len(stranded) < len(s.queues) && sent < requestsAfter; sent++ {
		if err := s.sender.sendNow(ctx, o.ledger); err != nil {
			return 0, err
		}
		arrived, err := s.cluster.until(ctx, patience, func() (bool, error) {
			waiting := 0
			for _, q := range s.queues {
				depth, err := s.cluster.depth(ctx, deadQM, q.name)
				if err != nil {
					return false, err
				}
				if depth > 0 {
					stranded[q.name] = true
				}
				waiting += depth
			}
			return waiting >= o.unread(), nil
		})
		if err != nil {
			return 0, err
		}
		if !arrived {
			return 0, s.missingRequests(ctx, o)
		}
	}
	return sent, nil
}

// awaitOutageEnd waits until the last request is put, and the reader has been away for the whole outage.
func (s *scenario) awaitOutageEnd(ctx context.Context, o *outage) error {
	if err := <-o.sent; err != nil { // the sender ends with ctx
		return err
	}
	return sleepUntil(ctx, o.diedAt.Add(s.outageLength))
}

// showBacklog prints the depth of the dead reader's queues in the middle of the outage.
func (s *scenario) showBacklog(ctx context.Context, o *outage) error {
	if err := sleepUntil(ctx, o.diedAt.Add(s.outageLength/2)); err != nil {
		return err
	}
	depth, err := s.cluster.depth(ctx, deadQM, s.queueNames()...)
	if err != nil {
		return err
	}
	s.printEvent("depth", deadQM, "%s %s stuck, and the cluster keeps sending more", wording.Count(depth, "request"), wording.Agree(depth, "is", "are"))
	return nil
}

func (s *scenario) restartReader(ctx context.Context, _ *outage) error {
	if err := s.openReader(ctx, deadQM); err != nil {
		return err
	}
	s.printEvent("reader", deadQM, "the reader is restarted")
	return nil
}

func (s *scenario) openReader(ctx context.Context, qmgr string) error {
	r, err := startApplication(ctx, s.cluster, qmgr, s.queueNames(), func(body string, at time.Time) {
		s.without.recordRead(body, qmgr, at)
		s.with.recordRead(body, qmgr, at)
	})
	if err == nil {
		s.readers[qmgr] = r
	}
	return err
}

func (s *scenario) endReader(ctx context.Context, qmgr string) error {
	r := s.readers[qmgr]
	delete(s.readers, qmgr)
	if err := r.end(ctx); err != nil {
		return fmt.Errorf("the reader on %s: %w", qmgr, err)
	}
	return nil
}
