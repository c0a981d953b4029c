package demo

import (
	"context"
	"slices"
	"time"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/util/wording"
)

// stage is one step of an outage. It returns a failedCheck if the cluster does not behave as expected.
type stage func(context.Context, *outage) error

// runOutages plays both outages. It stops at the first stage that fails, since later stages depend on it.
func (s *scenario) runOutages(ctx context.Context) error {
	err := s.play(ctx, "Without situationd", s.without,
		s.startApplications, s.startTraffic, s.killReader, s.showBacklog, s.awaitOutageEnd, s.restartReader, s.awaitReads)
	if err != nil {
		return err
	}
	return s.play(ctx, "With situationd", s.with,
		s.startDaemons, s.awaitViewer, s.warmUp, s.startTraffic, s.killReader, s.awaitLowered, s.awaitOutageEnd,
		s.awaitReads, s.awaitAlerts, s.restartReader, s.awaitRestored, s.checkActions, s.checkCounts, s.pauseForViewer)
}

func (s *scenario) play(ctx context.Context, title string, o *outage, stages ...stage) error {
	s.printText("part", "\n"+title)
	for _, stage := range stages {
		if err := stage(ctx, o); err != nil {
			return err
		}
	}
	return nil
}

// startApplications starts both readers, and the sender once the cluster can reach both instances. The balancing
// avoids a channel that is still starting.
func (s *scenario) startApplications(ctx context.Context, _ *outage) (err error) {
	for _, name := range []string{deadQM, servedQM} {
		if err := s.openReader(ctx, name); err != nil {
			return err
		}
		s.printDetail("reader", name, "a reader opens %s", wording.Series(s.queueNames()))
	}
	if s.admin, err = s.cluster.connect(ctx, putterQM, "demo"); err != nil {
		return err
	}
	running, err := s.cluster.until(ctx, patience, func() (bool, error) {
		status, err := byMember(ctx, s.admin, "DISPLAY CLUSQMGR(*)", "STATUS")
		return status[deadQM] == "RUNNING" && status[servedQM] == "RUNNING", err
	})
	if err != nil {
		return err
	}
	if !running {
		return failedCheckf("the channels from %s to %s and %s run", putterQM, deadQM, servedQM)
	}
	if err := s.awaitNormal(ctx); err != nil {
		return err
	}
	s.sender, err = openSender(ctx, s.cluster, s.queueNames(), s.requestGap)
	return err
}

// startDaemons starts the daemons, which have only hosted their queue managers so far.
func (s *scenario) startDaemons(ctx context.Context, _ *outage) error {
	close(s.cluster.begin)
	for _, name := range []string{deadQM, servedQM} {
		daemon := s.cluster.daemons[name]
		ready, err := s.cluster.until(ctx, patience, func() (bool, error) { return daemon.Ready() == nil, nil })
		if err != nil {
			return err
		}
		if !ready {
			return failedCheckf("the daemon of %s takes its first sample", name)
		}
		f := &follower{qmgr: name, actions: daemon.Actions}
		s.journals[name] = f
		s.background.Go(func() { f.follow(ctx, s.narrator) })
		if s.detailed || s.keep {
			s.printEvent("daemon", name, "hosted on %s, API at http://%s/api/v1/status", daemon.HostedAddr(), daemon.Addr())
		}
	}
	s.daemonsStarted = time.Now()
	s.printEvent("console", deadQM, "situationd starts, with its console at %s", s.cluster.daemons[deadQM].ConsoleURL())
	return nil
}

// warmUp waits until the daemon acts as it would after a longer run. It lowers nothing during its grace period, and
// its pulse finds a reader's death only if it has seen that reader for half of max_wait.
func (s *scenario) warmUp(ctx context.Context, _ *outage) error {
	grace := s.interval * 5 / 2 // it lasts two intervals at most
	steady := s.maxWait * 2 / 3
	warmAt := s.daemonsStarted.Add(max(grace, steady))
	daemon := s.cluster.daemons[deadQM]
	if err := sleepUntil(ctx, warmAt); err != nil {
		return err
	}
	sampled, err := s.cluster.until(ctx, s.limit(), func() (bool, error) { return daemon.SampledAt().After(s.daemonsStarted.Add(grace)), nil })
	if err == nil && !sampled {
		return failedCheckf("the daemon of %s samples it", deadQM)
	}
	return err
}

// awaitLever waits until QM1 sees the wanted value of the lever on deadQM and the normal one on servedQM, or until
// giveUp returns true.
func (s *scenario) awaitLever(ctx context.Context, q *playedQueue, dead string, giveUp func() bool) (states map[string]string, ok bool, err error) {
	_, err = s.cluster.until(ctx, s.limit(), func() (bool, error) {
		var err error
		states, err = byMember(ctx, s.admin, "DISPLAY QCLUSTER("+q.name+") CLUSQMGR", q.lever.attribute)
		ok = err == nil && states[deadQM] == dead && states[servedQM] == q.lever.normal
		return ok || giveUp(), err
	})
	return states, ok, err
}

func (s *scenario) awaitNormal(ctx context.Context) error {
	for _, q := range s.queues {
		normal := q.lever.format(q.lever.normal)
		states, ok, err := s.awaitLever(ctx, q, q.lever.normal, func() bool { return false })
		if err != nil {
			return err
		}
		if !ok {
			return failedCheckf("%s sees %s on both instances of %s; it sees %s", putterQM, normal, q.name, q.lever.describe(states))
		}
		s.printDetail("seen", putterQM, "sees %s %s on %s and %s", q.name, normal, deadQM, servedQM)
	}
	return nil
}

// rulesIdle returns a function that reports whether more than idleSamples samples have passed without the
// rules acting on a queue. It counts samples rather than time, so that a slow machine does not fail the demo.
func (s *scenario) rulesIdle(q *playedQueue) func() bool {
	daemon := s.cluster.daemons[deadQM]
	idle := 0
	next := time.Now()
	return func() bool {
		if at := daemon.SampledAt(); at.After(next) {
			idle, next = idle+1, at.Add(s.interval*9/10)
			if acting(daemon.Status(), q) {
				idle = 0
			}
		}
		return idle > idleSamples
	}
}

// acting reports whether a daemon has a pending verdict or action for a queue, or has lowered its instance.
func acting(status apitype.Status, q *playedQueue) bool {
	return slices.ContainsFunc(status.Items, func(i apitype.Item) bool {
		busy := i.Intent != "" || i.State == apitype.StatePending
		if i.Queue == "" { // a rule on a process, for example, may lead to an action on the queue
			return busy
		}
		return i.Queue == q.name && (busy || i.Verdict == apitype.VerdictUnknown)
	}) || slices.ContainsFunc(status.Queues, func(instance apitype.Queue) bool {
		return instance.Source == apitype.SourceOwn && instance.Queue == q.name && q.lever.isLowered(&instance)
	})
}

func (s *scenario) awaitLowered(ctx context.Context, o *outage) error {
	for _, q := range s.queues {
		lowered, normal := q.lever.format(q.lever.lowered), q.lever.format(q.lever.normal)
		states, ok, err := s.awaitLever(ctx, q, q.lever.lowered, s.rulesIdle(q))
		if err != nil {
			return err
		}
		if !ok {
			return failedCheckf("%s sees %s on %s and %s on %s for %s; it sees %s", putterQM, lowered, deadQM, normal, servedQM, q.name, q.lever.describe(states))
		}
		s.printDetail("seen", putterQM, "sees %s %s on %s, %s on %s, %.1fs after the reader died", q.name, lowered, deadQM, normal, servedQM, time.Since(o.diedAt).Seconds())
	}
	s.printDetail("lowered", deadQM, "situationd sends new requests to %s", servedQM)
	return nil
}

func (s *scenario) awaitRestored(ctx context.Context, _ *outage) error {
	if err := s.awaitNormal(ctx); err != nil {
		return err
	}
	s.printDetail("restored", deadQM, "situationd sends requests to both readers again")
	return nil
}
