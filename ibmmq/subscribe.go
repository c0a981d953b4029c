package ibmmq

import (
	"context"
	"time"
)

// Subscriber opens a cluster queue, as an application does before its first
// put. Only then does a partial repository receive the queue's other instances.
type Subscriber interface {
	Subscribe(ctx context.Context, queue string) error
}

// resubscribeInterval is the time after which a queue is opened again. A partial repository drops queues
// that no program opens, and a full repository that did not answer may answer later.
const resubscribeInterval = 10 * time.Minute

const (
	// subscriptionLifetime is how long a repository is certain to keep sending updates for a queue.
	subscriptionLifetime = 24 * time.Hour
	// maxOpens bounds the queues that one sample opens.
	maxOpens = 500
)

// repositoryReplyTime is how long the repositories may take to report other instances. If none is reported
// by then, the queue has none.
const repositoryReplyTime = 20 * time.Second

// repositoriesHadTimeToReply reports whether the queue's instances were requested at least repositoryReplyTime ago.
func (c *Conn) repositoriesHadTimeToReply(queue string, at time.Time) bool {
	requestedAt := c.last.firstRequestedAt[queue]
	return !requestedAt.IsZero() && at.Sub(requestedAt) >= repositoryReplyTime
}

// subscribe opens the cluster queues whose other instances are not known yet. The next
// sample has the result. A partial repository learns of a namesake in another cluster only in this way.
func (c *Conn) subscribe(ctx context.Context, out *Sample, mayHaveNamesakes map[string]bool) {
	s := c.runner.Abilities().Subscriber
	if s == nil {
		return
	}
	opened := 0
	for name, known := range out.Known {
		subscribedAt := c.last.subscribedAt[name]
		needsNoFirstOpen := subscribedAt.IsZero() && !mayHaveNamesakes[name]
		mayBeSubscribed := needsNoFirstOpen || time.Since(subscribedAt) < subscriptionLifetime
		isTooSoon := time.Since(subscribedAt) < resubscribeInterval
		needsNoOpen := (known && mayBeSubscribed) || isTooSoon
		if needsNoOpen || opened == maxOpens {
			continue
		}
		opened++
		if c.last.subscribedAt == nil {
			c.last.subscribedAt = map[string]time.Time{}
		}
		c.last.subscribedAt[name] = time.Now()
		switch err := s.Subscribe(ctx, name); {
		case err != nil:
			delete(c.last.firstRequestedAt, name)
			out.Problems = append(out.Problems, "instances elsewhere: "+err.Error())
		case c.last.firstRequestedAt[name].IsZero():
			if c.last.firstRequestedAt == nil {
				c.last.firstRequestedAt = map[string]time.Time{}
			}
			c.last.firstRequestedAt[name] = time.Now()
		}
	}
}
