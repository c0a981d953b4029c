package ibmmq

import (
	"context"
	"time"
)

// surveyRepositoryPause is repositoryPause for Survey. It is long, because the samples wait for each attempt.
const surveyRepositoryPause = 15 * time.Minute

// Survey is Look for queues that are read repeatedly in addition to the samples. It opens no queue. It remembers their
// displayed times, because a change in those times reveals the queue manager's time zone.
func (c *Conn) Survey(ctx context.Context, need Need) (*Sample, error) {
	if err := c.beginSample(ctx); err != nil {
		return nil, err
	}
	defer c.endSample()
	bases, times := c.last.bases, c.last.times
	defer func() { c.last.bases, c.last.times = bases, times }()
	c.last.bases = nil
	c.last.times = c.last.surveyTimes
	c.last.surveyTimes = nil
	defer c.useSurveyBackoff()()
	need.NoSubscription = true
	sb, out, err := c.collect(ctx, need)
	if err == nil {
		c.last.surveyTimes = sb.times
	}
	return out, err
}

// useSurveyBackoff gives the survey its own pause in querying the repository, until restore is called. A
// repository that is too slow for all queues must still be asked about the few queues of the samples.
func (c *Conn) useSurveyBackoff() (restore func()) {
	last := &c.last
	ofSamples, used := last.repositoryBackoff, last.surveyBackoff
	if ofSamples.err != nil { // the regular samples detect when the repository is back
		used = backoff{until: time.Now().Add(repositoryPause), err: ofSamples.err}
	}
	last.repositoryBackoff = used
	return func() {
		if after := last.repositoryBackoff; after.until.After(used.until) {
			last.surveyBackoff = backoff{until: time.Now().Add(surveyRepositoryPause), err: after.err}
		}
		last.repositoryBackoff = ofSamples
	}
}
