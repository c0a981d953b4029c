package main

import (
	"context"
	"fmt"
	"os"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sync/errgroup"
)

// fault is a row of the table: the failure of one of a queue's two readers, or of that reader's host.
// A row without steps has no failure, and shows the harm that a contender does to healthy readers.
type fault struct {
	name, title string
	// holds is the most messages that count as in the reader's hand: one at work, and one prefetched.
	// A reader that keeps working has 0, so all its messages count against the targets.
	holds      int
	isFatal    bool // a new reader replaces the failed one
	isOfHost   bool // it affects every queue, so it needs a cluster of its own
	isControl  bool // docs/performance.md leaves it out
	isThreaded bool // both readers have manyThreads; only README.md of this folder has the row
	traffic    traffic
	begin, end faultStep
}

const manyThreads = 10

// victim has the processes on which a fault acts.
type victim struct {
	reader *jvm
	host   []*process // the reader, its broker, and the broker's daemon
}

type faultStep func(context.Context, victim) error

func (f fault) String() string { return f.name }
func (f fault) queue() string  { return "WORK." + strings.ToUpper(f.name) }

// listener returns the row's queue and threads as Reader.java takes them.
func (f fault) listener() string {
	if f.isThreaded {
		return fmt.Sprintf("%s:%d", f.queue(), manyThreads)
	}
	return f.queue()
}

func faults() []fault {
	recovery := sendCommand("recover")
	return []fault{
		{name: "killed", title: "The reader stalls for 2 s, and is killed", holds: 1, isFatal: true, begin: killAtWork},
		{name: "frozen", title: "The reader's process freezes", holds: 2, begin: sendSignal(syscall.SIGSTOP), end: sendSignal(syscall.SIGCONT)},
		{name: "blocked", title: "The reader's listener blocks", holds: 2, begin: sendCommand("block"), end: recovery},
		{name: "slow", title: "The reader is slow", begin: sendCommand("slow"), end: recovery},
		{name: "host", title: "The reader's whole host freezes", isOfHost: true, begin: signalHost(syscall.SIGSTOP), end: signalHost(syscall.SIGCONT)},
		{name: "bursts", title: "No fault: bursts of 80 messages", traffic: inBursts},
		{name: "long", title: "No fault: a tenth of the jobs take 3 s", traffic: withLong},
		{name: "healthy", title: "No fault: steady traffic", isControl: true},
		{
			name: "frozen10", title: "A process with ten threads freezes", holds: 2 * manyThreads, isThreaded: true,
			begin: sendSignal(syscall.SIGSTOP), end: sendSignal(syscall.SIGCONT),
		},
		{name: "blocked10", title: "A listener with ten threads blocks", holds: 2 * manyThreads, isThreaded: true, begin: sendCommand("block"), end: recovery},
	}
}

// groupFaults returns the groups of faults that share a cluster. The rows with many threads play apart, so that their
// JVMs do not slow the others down.
func groupFaults(faults []fault) (groups [][]fault) {
	var ofReaders, ofThreads []fault
	for _, f := range faults {
		switch {
		case f.isOfHost:
			groups = append(groups, []fault{f})
		case f.isThreaded:
			ofThreads = append(ofThreads, f)
		default:
			ofReaders = append(ofReaders, f)
		}
	}
	for _, group := range [][]fault{ofReaders, ofThreads} {
		if len(group) > 0 {
			groups = append(groups, group)
		}
	}
	return groups
}

func sendCommand(command string) faultStep {
	return func(ctx context.Context, v victim) error { return v.reader.do(ctx, command) }
}

func sendSignal(signal syscall.Signal) faultStep {
	return func(_ context.Context, v victim) error { return v.reader.cmd.Process.Signal(signal) }
}

func signalHost(signal syscall.Signal) faultStep {
	return func(_ context.Context, v victim) error {
		for _, p := range v.host {
			if err := p.cmd.Process.Signal(signal); err != nil {
				return err
			}
		}
		return nil
	}
}

// lastJobFor is the time before a kill in which the reader begins a job, and other messages queue up behind it.
const lastJobFor = 2 * time.Second

func killAtWork(ctx context.Context, v victim) error {
	defer v.reader.kill()
	killAt := time.Now().Add(lastJobFor)
	if err := v.reader.do(ctx, "block"); err != nil {
		return err
	}
	return pause(ctx, time.Until(killAt))
}

// play sends the traffic, fails and recovers the readers, and waits for the remaining messages.
func (c *outageCluster) play(ctx context.Context, faultAt time.Time) error {
	steps, stepCtx := errgroup.WithContext(ctx)
	steps.Go(func() error {
		return c.sender.do(stepCtx, faultAt.Add(-healthyFor).UnixMilli(), faultAt.Add(outageFor).UnixMilli())
	})
	for _, f := range c.faults {
		v := victim{reader: c.failing[f.name], host: c.hosts[failingMember]}
		steps.Go(func() error { return f.play(stepCtx, v, faultAt) })
	}
	if err := steps.Wait(); err != nil {
		return err
	}
	killed := make(map[string]bool)
	for _, f := range c.faults {
		if !f.isFatal {
			continue
		}
		killed[c.failing[f.name].name] = true
		if _, err := c.startReader(ctx, replacementRole, failingMember, f); err != nil {
			return err
		}
	}
	if err := c.awaitRecovery(ctx); err != nil {
		return err
	}
	for name, p := range c.processes {
		if p.hasEnded() && !killed[name] {
			return fmt.Errorf("%s ended during the round\n%s", name, p.out)
		}
	}
	return nil
}

func (f fault) play(ctx context.Context, v victim, faultAt time.Time) error {
	if f.begin == nil {
		return pause(ctx, time.Until(faultAt.Add(outageFor)))
	}
	if err := pause(ctx, time.Until(faultAt.Add(-justBefore))); err != nil {
		return err
	}
	if err := v.reader.do(ctx, "watch"); err != nil {
		return err
	}
	if err := pause(ctx, time.Until(faultAt)); err != nil {
		return err
	}
	if err := f.begin(ctx, v); err != nil {
		return err
	}
	if err := pause(ctx, time.Until(faultAt.Add(outageFor))); err != nil {
		return err
	}
	if f.isFatal {
		return nil
	}
	return f.end(ctx, v)
}

// awaitRecovery returns quietFor after the last message is done, or after recoveryMax.
func (c *outageCluster) awaitRecovery(ctx context.Context) error {
	deadline := time.Now().Add(recoveryMax)
	if err := pause(ctx, quietFor); err != nil { // a recovered reader may repeat work that another has long finished
		return err
	}
	for time.Now().Before(deadline) {
		queues, err := c.readHistories()
		if err != nil {
			return err
		}
		if queues.isSettled(time.Now().Add(-quietFor)) {
			return nil
		}
		if err := pause(ctx, time.Second); err != nil {
			return err
		}
	}
	return nil
}

func (c *outageCluster) readHistories() (histories, error) {
	text, err := os.ReadFile(c.path(eventsFile))
	if err != nil {
		return nil, err
	}
	return parseEvents(string(text))
}
