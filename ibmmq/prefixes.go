package ibmmq

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/situationd/situationd/internal/util/nameset"
)

// Prefixes returns generic names for Need.Prefixes that cost the command server less than the given names. It returns
// none if the Runner has no Namer.
func (c *Conn) Prefixes(ctx context.Context, names []string) ([]string, error) {
	wanted := Generic(names, len(names))
	if c.runner.Abilities().Namer == nil || len(wanted) < 2 {
		return nil, nil
	}
	known, err := c.catalogOfOthers(ctx, wanted, Generic(wanted, 1))
	if errors.Is(err, errNoNames) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	chosen, _ := known.cheapest(wanted)
	return slices.DeleteFunc(chosen, nameset.Set(wanted).Covers), nil
}

// chooseNames sets the names of the sample's inquiries. Beyond MaxNames, it uses the prefixes that pay.
func (sb *sampleBuilder) chooseNames(ctx context.Context) {
	need, bases := &sb.need, sb.conn.last.bases
	sb.wanted = Generic(need.Queues, len(need.Queues))
	var chosen []string
	if len(sb.wanted) > MaxNames && !need.Exact {
		widest, all := Generic(sb.wanted, MaxNames), withoutCovered(slices.Concat(sb.wanted, bases))
		if known, err := sb.conn.catalogOfOthers(ctx, all, widest); err == nil {
			chosen, _ = known.cheapest(all)
		} else {
			sb.wanted = widest
		}
	}
	sb.hasPrefixes = len(chosen)+len(need.Prefixes) > 0
	sb.names = withoutCovered(slices.Concat(sb.wanted, chosen, need.Prefixes, bases))
}

// dropUnwanted removes the queues that only a chosen prefix has brought in, so that the choice changes no sample.
func (sb *sampleBuilder) dropUnwanted() {
	if !sb.hasPrefixes {
		return
	}
	isBase := map[string]bool{}
	for name, alias := range sb.aliases {
		if sb.wanted.Covers(name) {
			isBase[alias.Base] = true
			continue
		}
		sb.otherAliases[name] = alias
		delete(sb.aliases, name)
	}
	maps.DeleteFunc(sb.locals, func(name string, _ *queueRecord) bool { return !isBase[name] && !sb.wanted.Covers(name) })
}
