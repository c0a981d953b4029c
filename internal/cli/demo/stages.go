package demo

import (
	"context"
	"slices"
	"time"

	"github.com/situationd/situationd/internal/httpapi"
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
		s.awaitReads, s.restartReader, s.awaitRestored, s.checkCounts, s.pauseForViewer)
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
		s.printDetail("reader", name, "a reader opens %s", queueName)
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
	s.sender, err = openSender(ctx, s.cluster, s.requestGap)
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
		s.background.Go(func() { f.follow(ctx, s.timeline) })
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

// awaitLever waits until QM1 sees the wanted values of the lever on both instances, or until giveUp returns
// true.
func (s *scenario) awaitLever(ctx context.Context, dead, served string, giveUp func() bool) (states map[string]string, ok bool, err error) {
	_, err = s.cluster.until(ctx, s.limit(), func() (bool, error) {
		var err error
		states, err = byMember(ctx, s.admin, "DISPLAY QCLUSTER("+queueName+") CLUSQMGR", s.lever.attribute)
		ok = err == nil && states[deadQM] == dead && states[servedQM] == served
		return ok || giveUp(), err
	})
	return states, ok, err
}

func (s *scenario) awaitNormal(ctx context.Context) error {
	normal := s.lever.format(s.lever.normal)
	states, ok, err := s.awaitLever(ctx, s.lever.normal, s.lever.normal, func() bool { return false })
	if err != nil {
		return err
	}
	if !ok {
		return failedCheckf("%s sees %s on both instances; it sees %s", putterQM, normal, s.lever.describe(states))
	}
	s.printDetail("seen", putterQM, "sees %s %s on %s and %s", queueName, normal, deadQM, servedQM)
	return nil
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

func (s *scenario) awaitLowered(ctx context.Context, o *outage) error {
	lowered, normal := s.lever.format(s.lever.lowered), s.lever.format(s.lever.normal)
	states, ok, err := s.awaitLever(ctx, s.lever.lowered, s.lever.normal, s.rulesIdle())
	if err != nil {
		return err
	}
	if !ok {
		return failedCheckf("%s sees %s on %s and %s on %s; it sees %s", putterQM, lowered, deadQM, normal, servedQM, s.lever.describe(states))
	}
	s.printEvent("lowered", deadQM, "situationd steers new requests to %s", servedQM)
	s.printDetail("seen", putterQM, "sees %s %s on %s, %s on %s, %.1fs after the reader died", queueName, lowered, deadQM, normal, servedQM, time.Since(o.diedAt).Seconds())
	return nil
}

func (s *scenario) awaitRestored(ctx context.Context, _ *outage) error {
	if err := s.awaitNormal(ctx); err != nil {
		return err
	}
	s.printEvent("restored", deadQM, "situationd steers requests to both readers again")
	return nil
}
