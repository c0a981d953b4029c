package demo

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/mqi"
)

func (s *scenario) openReaders(ctx context.Context) (bool, error) {
	for _, name := range []string{deadQM, servedQM} {
		r, err := startReader(ctx, s.cluster, name, s.notes)
		if err != nil {
			return false, err
		}
		s.readers[name] = r
		s.printEvent("reader", name, "a reader opens %s", queueName)
	}
	return true, nil
}

// runDaemons must run after openReaders. A daemon that had sampled a queue without its reader could lower the
// instance while the first messages are put.
func (s *scenario) runDaemons(ctx context.Context) (bool, error) {
	close(s.cluster.begin)
	ok, err := s.cluster.until(ctx, patience, func() (bool, error) { return s.cluster.daemons[deadQM].Ready() == nil, nil })
	if err == nil && !ok {
		s.failCheck("the daemon of %s takes its first sample", deadQM)
	}
	s.graceEnd = time.Now().Add(s.interval * 5 / 2) // grace lasts two intervals at most
	return ok, err
}

// waitChannels comes before the puts, because the balancing avoids a channel that is still starting.
func (s *scenario) waitChannels(ctx context.Context) (bool, error) {
	ok, err := s.cluster.until(ctx, patience, func() (bool, error) {
		status, err := byMember(ctx, s.putter, "DISPLAY CLUSQMGR(*)", "STATUS")
		return status[deadQM] == "RUNNING" && status[servedQM] == "RUNNING", err
	})
	if err == nil && !ok {
		s.failCheck("the channels from %s to %s and %s run", putterQM, deadQM, servedQM)
	}
	return ok, err
}

// awaitLever waits until QM1 sees the wanted values of the lever on both instances, or until giveUp returns
// true.
func (s *scenario) awaitLever(ctx context.Context, dead, served string, giveUp func() bool) (states map[string]string, ok bool, err error) {
	_, err = s.cluster.until(ctx, s.limit(), func() (bool, error) {
		var err error
		states, err = byMember(ctx, s.putter, "DISPLAY QCLUSTER("+queueName+") CLUSQMGR", s.lever.attribute)
		ok = err == nil && states[deadQM] == dead && states[servedQM] == served
		return ok || giveUp(), err
	})
	return states, ok, err
}

func (s *scenario) waitNormal(ctx context.Context) (bool, error) {
	normal := s.lever.format(s.lever.normal)
	states, ok, err := s.awaitLever(ctx, s.lever.normal, s.lever.normal, func() bool { return false })
	if err != nil {
		return false, err
	}
	if !ok {
		s.failCheck("%s sees %s on both instances; it sees %s", putterQM, normal, s.lever.describe(states))
		return false, nil
	}
	s.printEvent("seen", putterQM, "sees %s %s on %s and %s", queueName, normal, deadQM, servedQM)
	return true, s.pauseForViewer(ctx)
}

// put puts the messages from+1 to from+batch. The handle is not bound, so the cluster routes each message
// separately.
func (s *scenario) put(ctx context.Context, from int) error {
	handle, _, err := s.putter.Open(ctx, mqi.OD{ObjectName: queueName}, mqi.MQOO_OUTPUT|mqi.MQOO_BIND_NOT_FIXED)
	if err != nil {
		return err
	}
	for i := from + 1; i <= from+batch; i++ {
		msg := &mqengine.Message{MD: mqi.NewMD(), Body: fmt.Appendf(nil, "message %d", i)}
		if _, err := s.putter.Put(ctx, handle, msg, mqi.PMO{Options: mqi.MQPMO_NO_SYNCPOINT}); err != nil {
			return err
		}
	}
	return s.putter.Close(ctx, handle, 0)
}

func (s *scenario) firstBatch(ctx context.Context) (bool, error) {
	if err := s.put(ctx, 0); err != nil {
		return false, err
	}
	s.printEvent("put", putterQM, "puts %d messages", batch)
	ok, err := s.cluster.until(ctx, patience, func() (bool, error) {
		distinct, _, _ := s.notes.count(deadQM)
		return distinct == batch, nil
	})
	if err != nil {
		return false, err
	}
	distinct, _, dead := s.notes.count(deadQM)
	_, _, served := s.notes.count(servedQM)
	if !ok {
		s.failCheck("the first %d messages are read; %d are", batch, distinct)
		return false, nil
	}
	s.printEvent("read", "", "read: %d on %s, %d on %s", dead, deadQM, served, servedQM)
	if dead == 0 || served == 0 {
		s.failCheck("the first %d messages go to both instances; %s got %d, %s %d", batch, deadQM, dead, servedQM, served)
	}
	return true, nil
}

// secondBatch strands messages behind a reader that hangs. If the reader were gone
// already, the puts would race with the daemon's next sample.
func (s *scenario) secondBatch(ctx context.Context) (bool, error) {
	s.readers[deadQM].hang()
	s.printEvent("reader", deadQM, "the reader hangs")
	if err := s.put(ctx, batch); err != nil {
		return false, err
	}
	s.printEvent("put", putterQM, "puts %d more messages", batch)
	var waiting int
	ok, err := s.cluster.until(ctx, patience, func() (_ bool, err error) {
		distinct, _, _ := s.notes.count(deadQM)
		waiting, err = s.cluster.depth(ctx, deadQM)
		return distinct+waiting == 2*batch, err
	})
	if ok {
		s.printEvent("depth", deadQM, "%d messages wait on %s", waiting, queueName)
	} else if err == nil {
		s.failCheck("the second %d messages arrive", batch)
	}
	return ok, err
}

// stopReader stops the reader on deadQM. It first waits for a sample after the daemon's grace period, which
// would block the lowering.
func (s *scenario) stopReader(ctx context.Context) (bool, error) {
	daemon := s.cluster.daemons[deadQM]
	ok, err := s.cluster.until(ctx, s.limit(), func() (bool, error) { return daemon.SampledAt().After(s.graceEnd), nil })
	if err != nil {
		return false, err
	}
	if !ok {
		s.failCheck("the daemon of %s samples it", deadQM)
		return false, nil
	}
	r := s.readers[deadQM]
	delete(s.readers, deadQM)
	if err := r.end(ctx); err != nil {
		return false, fmt.Errorf("the reader on %s: %w", deadQM, err)
	}
	s.printEvent("reader", deadQM, "the reader stops")
	return true, nil
}

// rulesIdle returns a function that reports whether more than idleSamples samples have passed without the
// rules acting. It counts samples rather than time, so that a slow machine does not fail the demo.
func (s *scenario) rulesIdle() func() bool {
	daemon, idle, next := s.cluster.daemons[deadQM], 0, time.Now()
	return func() bool {
		if at := daemon.SampledAt(); at.After(next) {
			idle, next = idle+1, at.Add(s.interval*9/10)
			if acting(daemon.Status()) {
				idle = 0
			}
		}
		return idle > idleSamples
	}
}

// acting reports whether a daemon has a pending verdict or action, or has lowered its instance.
func acting(status httpapi.Status) bool {
	return slices.ContainsFunc(status.Items, func(i httpapi.Item) bool {
		return i.Intent != "" || i.State == "pending" || i.Queue == queueName && i.Verdict == "unknown"
	}) || slices.ContainsFunc(status.Queues, func(q httpapi.Queue) bool {
		return q.Source == "own" && q.Queue == queueName && (q.Put != nil && *q.Put == "DISABLED" || q.ClwlPrty != nil && *q.ClwlPrty < priority)
	})
}

func (s *scenario) waitLowered(ctx context.Context) (bool, error) {
	begin := time.Now()
	lowered, normal := s.lever.format(s.lever.lowered), s.lever.format(s.lever.normal)
	states, ok, err := s.awaitLever(ctx, s.lever.lowered, s.lever.normal, s.rulesIdle())
	if err != nil {
		return false, err
	}
	if !ok {
		s.failCheck("%s sees %s on %s and %s on %s; it sees %s", putterQM, lowered, deadQM, normal, servedQM, s.lever.describe(states))
		return false, nil
	}
	s.printEvent("seen", putterQM, "sees %s %s on %s, %s on %s, %.1fs after the reader stopped", queueName, lowered, deadQM, normal, servedQM, time.Since(begin).Seconds())
	return true, nil
}

func (s *scenario) waitRead(ctx context.Context) (bool, error) {
	ok, err := s.cluster.until(ctx, s.limit(), func() (bool, error) {
		distinct, _, _ := s.notes.count(deadQM)
		return distinct == 2*batch, nil
	})
	if err != nil {
		return false, err
	}
	distinct, _, dead := s.notes.count(deadQM)
	_, _, served := s.notes.count(servedQM)
	if !ok {
		s.failCheck("all %d messages are read; %d are", 2*batch, distinct)
		return false, nil
	}
	s.printEvent("read", "", "read: %d on %s, %d on %s", dead, deadQM, served, servedQM)
	return true, s.pauseForViewer(ctx)
}

func (s *scenario) returnReader(ctx context.Context) (bool, error) {
	r, err := startReader(ctx, s.cluster, deadQM, s.notes)
	if err != nil {
		return false, err
	}
	s.readers[deadQM] = r
	s.printEvent("reader", deadQM, "the reader returns")
	return true, nil
}

// finalChecks checks that messages were moved, that each was read exactly once, and that the queues are
// empty.
func (s *scenario) finalChecks(ctx context.Context) (bool, error) {
	var moved int
	_, err := s.cluster.until(ctx, patience, func() (_ bool, err error) { // moved messages count only once their arrival is confirmed
		moved, err = s.journals[deadQM].moved(ctx)
		return moved > 0, err
	})
	if err != nil {
		return false, err
	}
	if moved == 0 {
		s.failCheck("at least one stranded message is moved from %s", deadQM)
	}
	if distinct, reads, _ := s.notes.count(deadQM); distinct != 2*batch || reads != 2*batch {
		s.failCheck("each of %d messages is read exactly once; %d distinct ones were read %d times", 2*batch, distinct, reads)
	}
	for _, name := range []string{deadQM, servedQM} {
		left, err := s.cluster.depth(ctx, name)
		if err != nil {
			return false, err
		}
		if left != 0 {
			s.failCheck("%s on %s is empty; its depth is %d", queueName, name, left)
		}
	}
	if len(s.failed) == 0 {
		s.printEvent("checked", "", "%d messages, each read exactly once; %d of them moved from %s", 2*batch, moved, deadQM)
	}
	return true, nil
}
