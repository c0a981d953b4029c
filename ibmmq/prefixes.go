package ibmmq

import (
	"context"
	"maps"
	"slices"
)

// Prefixes returns generic names for Need.Prefixes that cost the command server less than the given names. It returns
// none if the Runner is no Namer.
func (c *Conn) Prefixes(ctx context.Context, names []string) ([]string, error) {
	wanted := Generic(names, MaxNames)
	slices.Sort(wanted)
	requested := Generic(wanted, 1)
	queues, err := c.QueueNames(ctx, requested)
	if len(queues) == 0 {
		return nil, err
	}
	known := catalog{requested: requested, queues: queues, repliesPerCommand: c.repliesPerCommand()}
	var prefixes []string
	for _, name := range wanted {
		if prefix := known.widen(name, wanted); prefix != name {
			prefixes = append(prefixes, prefix)
		}
	}
	return withoutCovered(prefixes), nil
}

// dropUnwanted removes the queues that only Need.Prefixes has brought in, so that a prefix changes no sample.
func (sb *sampleBuilder) dropUnwanted() {
	if len(sb.need.Prefixes) == 0 {
		return
	}
	wanted := Generic(sb.need.Queues, MaxNames)
	isBase := map[string]bool{}
	for name, alias := range sb.aliases {
		if anyCovers(wanted, name) {
			isBase[alias.Base] = true
			continue
		}
		sb.otherAliases[name] = alias
		delete(sb.aliases, name)
	}
	maps.DeleteFunc(sb.locals, func(name string, _ *queueRecord) bool { return !isBase[name] && !anyCovers(wanted, name) })
}
