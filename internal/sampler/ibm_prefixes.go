package sampler

import (
	"context"
	"slices"
	"time"

	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/internal/util/nameset"
)

const (
	// fewNames are never replaced by a prefix.
	fewNames = 4
	// prefixInterval is the time between two choices. refusedPrefixPause replaces it after a refusal, which IBM MQ logs.
	prefixInterval, refusedPrefixPause = 5 * time.Minute, time.Hour
)

// prefixes replace the names of a slow sample, because each name costs several commands.
type prefixes struct {
	isWanted  bool        // a sample was slow
	chosenFor nameset.Set // the names of the sample
	list      []string
	dueAt     time.Time
	isRefused bool
	lastTook  time.Duration // of the last sample
}

// choose updates the list when that is due. The names stay after an error, which the sample then meets too.
func (p *prefixes) choose(ctx context.Context, b *ibm, queues []string, isVisible func(queue string) bool) {
	if !p.isWanted {
		return
	}
	names := setOf(queues)
	isCurrent := p.isRefused || slices.Equal(names, p.chosenFor)
	if isCurrent && time.Now().Before(p.dueAt) {
		return
	}
	*p = prefixes{isWanted: true, lastTook: p.lastTook, chosenFor: names, dueAt: time.Now().Add(prefixInterval)}
	if len(names) <= fewNames {
		return
	}
	candidates, _ := b.conn.Prefixes(ctx, names)
	for _, prefix := range candidates {
		hidden, _, err := b.hiddenQueue(ctx, prefix, isVisible)
		switch {
		case hidden != "":
			p.dueAt = time.Now().Add(refusedPrefixPause)
		case err == nil:
			p.list = append(p.list, prefix)
		}
	}
}

// record follows the durations of the samples. A sudden rise may come from new queues under a prefix.
func (p *prefixes) record(took time.Duration) {
	isSlow := took > slowTime
	if isSlow && took > 2*p.lastTook && len(p.list) > 0 {
		p.dueAt = time.Time{}
	}
	p.isWanted, p.lastTook = p.isWanted || isSlow, took
}

// setOf converts names and patterns without shortening them.
func setOf(names []string) nameset.Set { return ibmmq.Generic(names, len(names)) }

// dropIfRefused reports whether the queue manager has refused a prefix. The samples then use names again.
func (p *prefixes) dropIfRefused(sample *ibmmq.Sample) bool {
	if !slices.ContainsFunc(sample.Refused, func(r ibmmq.Refusal) bool { return slices.Contains(p.list, r.Name) }) {
		return false
	}
	*p = prefixes{isWanted: true, isRefused: true, dueAt: time.Now().Add(refusedPrefixPause)}
	return true
}
