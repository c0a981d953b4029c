package mqi

import (
	"cmp"
	"sync/atomic"
	"time"
)

const (
	// A short answer shows the time of a command, and a long one that of a reply.
	shortAnswer = 2
	longAnswer  = 20
	// maxRepliesPerCommand allows for the daemon's own work on each reply.
	maxRepliesPerCommand = 64
	// assumedReply applies to a distant queue manager until an answer is long. Inquiries by name never have one.
	assumedReply   = 4 * time.Millisecond
	distantCommand = 8 * assumedReply
)

// costs has the moving averages of the times of inquiries. Runner.busy guards command and reply.
type costs struct {
	command, reply    time.Duration // 0 if unknown
	repliesPerCommand atomic.Int64
}

func (c *costs) add(replies int, took time.Duration) {
	switch {
	case replies <= shortAnswer:
		// A command that has waited behind another program's must not make a prefix of thousands look cheap.
		c.command = averaged(min(c.command, 2*took), min(took, cmp.Or(2*c.command, took)))
	case replies >= longAnswer && c.command > 0:
		c.reply = averaged(c.reply, max((took-c.command)/time.Duration(replies), 1))
	}
	if c.reply == 0 && c.command < distantCommand {
		c.repliesPerCommand.Store(0)
		return
	}
	reply := cmp.Or(c.reply, assumedReply)
	ratio := (c.command + reply/2) / reply
	c.repliesPerCommand.Store(int64(min(max(ratio, 1), maxRepliesPerCommand)))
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
