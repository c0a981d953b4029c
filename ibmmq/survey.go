package ibmmq

import "context"

// Survey is Look for queues that are read again and again beside the samples. It opens no queue. It remembers their
// displayed times, because a change of these reveals the queue manager's time zone.
func (c *Conn) Survey(ctx context.Context, need Need) (*Sample, error) {
	if err := c.beginSample(ctx); err != nil {
		return nil, err
	}
	defer c.endSample()
	bases, times := c.last.bases, c.last.times
	defer func() { c.last.bases, c.last.times = bases, times }()
	c.last.bases, c.last.times, c.last.surveyTimes = nil, c.last.surveyTimes, nil
	need.NoSubscription = true
	sb, out, err := c.collect(ctx, need)
	if err == nil {
		c.last.surveyTimes = sb.times
	}
	return out, err
}
