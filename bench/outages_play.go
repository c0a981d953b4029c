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

// fault is a row of the table: the failure of one of a queue's two readers.
type fault struct {
	name, title string
	// holds is the most messages that count as in the reader's hand: one at work, and one prefetched.
	// A reader that keeps working has 0, so all its messages count against the targets.
	holds      int
	isFatal    bool // a new reader replaces the failed one
	begin, end readerStep
}

type readerStep func(context.Context, *jvm) error

func (f fault) String() string { return f.name }
func (f fault) queue() string  { return "WORK." + strings.ToUpper(f.name) }

func faults() []fault {
	recovery := sendCommand("recover")
	return []fault{
		{name: "killed", title: "killed at work", holds: 1, isFatal: true, begin: killAtWork},
		{name: "frozen", title: "frozen", holds: 2, begin: sendSignal(syscall.SIGSTOP), end: sendSignal(syscall.SIGCONT)},
		{name: "blocked", title: "blocked in its listener", holds: 2, begin: sendCommand("block"), end: recovery},
		{name: "slow", title: "slow, 2 s a message", begin: sendCommand("slow"), end: recovery},
		{name: "healthy", title: "healthy, as a control", begin: recovery, end: recovery},
	}
}

func sendCommand(command string) readerStep {
	return func(ctx context.Context, reader *jvm) error { return reader.do(ctx, command) }
}

func sendSignal(signal syscall.Signal) readerStep {
	return func(_ context.Context, reader *jvm) error { return reader.cmd.Process.Signal(signal) }
}

// lastJobFor is the time before a kill in which the reader begins a job, and other messages queue up behind it.
const lastJobFor = 2 * time.Second

func killAtWork(ctx context.Context, reader *jvm) error {
	defer reader.kill()
	killAt := time.Now().Add(lastJobFor)
	if err := reader.do(ctx, "block"); err != nil {
		return err
	}
	return pause(ctx, time.Until(killAt))
}

// play sends the traffic, fails and recovers the readers, and waits for the remaining messages.
func (c *outageCluster) play(ctx context.Context, faultAt time.Time) error {
	steps, stepCtx := errgroup.WithContext(ctx)
	steps.Go(func() error {
		return c.sender.do(stepCtx, int((healthyFor+sendingFor)/sendEvery), sendEvery.Milliseconds())
	})
	for i, f := range c.faults {
		steps.Go(func() error { return f.play(stepCtx, c.failing[i], faultAt) })
	}
	if err := steps.Wait(); err != nil {
		return err
	}
	killed := make(map[string]bool)
	for i, f := range c.faults {
		if !f.isFatal {
			continue
		}
		killed[c.failing[i].name] = true
		if _, err := c.startClient(ctx, "bench.Reader", replacementRole, failingMember, f.queue()); err != nil {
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

func (f fault) play(ctx context.Context, reader *jvm, faultAt time.Time) error {
	if err := pause(ctx, time.Until(faultAt.Add(-justBefore))); err != nil {
		return err
	}
	if err := reader.do(ctx, "watch"); err != nil {
		return err
	}
	if err := pause(ctx, time.Until(faultAt)); err != nil {
		return err
	}
	if err := f.begin(ctx, reader); err != nil {
		return err
	}
	if err := pause(ctx, time.Until(faultAt.Add(outageFor))); err != nil {
		return err
	}
	if f.isFatal {
		return nil
	}
	return f.end(ctx, reader)
}

// awaitRecovery returns quietFor after the last message is done, or after recoveryMax.
func (c *outageCluster) awaitRecovery(ctx context.Context) error {
	if err := pause(ctx, quietFor); err != nil { // a recovered reader may repeat work that another has long finished
		return err
	}
	for deadline := time.Now().Add(recoveryMax); time.Now().Before(deadline); {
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
