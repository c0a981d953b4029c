package mqi

import (
	"sync/atomic"
	"time"
)

const (
	// A short answer shows the time of a command, and a long one that of a reply.
	shortAnswer = 2
	longAnswer  = 20
	// maxRepliesPerCommand allows for the daemon's own work on each reply.
	maxRepliesPerCommand = 64
)

// costs has the moving averages of the times of inquiries. Runner.busy guards command and reply.
type costs struct {
	command, reply    time.Duration // 0 if unknown
	repliesPerCommand atomic.Int64
}

func (c *costs) add(replies int, took time.Duration) {
	switch {
	case replies <= shortAnswer:
		c.command = averaged(c.command, took)
	case replies >= longAnswer && c.command > 0:
		c.reply = averaged(c.reply, max((took-c.command)/time.Duration(replies), 1))
	}
	if c.reply > 0 {
		ratio := (c.command + c.reply/2) / c.reply
		c.repliesPerCommand.Store(int64(min(max(ratio, 1), maxRepliesPerCommand)))
	}
}

func averaged(average, value time.Duration) time.Duration {
	if average == 0 {
		return value
	}
	return average + (value-average)/8
}

// RepliesPerCommand returns the number of replies that take as long as an inquiry about one object, or 0 if that is
// not known yet. It differs much between a local connection and a distant client.
func (r *Runner) RepliesPerCommand() int { return int(r.costs.repliesPerCommand.Load()) }
