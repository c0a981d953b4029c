package ibmmq

import (
	"maps"
	"slices"
	"strings"

	"github.com/situationd/situationd/mqengine/mqsc"
)

// Alias is an alias queue with its target.
type Alias struct {
	Name, Target string
	Clusters     []string
}

// addAliasInquiries adds the commands for the names in Need.Aliases that the inquiries for queues do not cover.
func (sb *sampleBuilder) addAliasInquiries(b *batch) {
	for _, name := range Generic(sb.need.Aliases, MaxNames) {
		if sb.wasRequested(name) {
			continue
		}
		b.add(displayCommand("QALIAS", name, "TARGET", "CLUSTER", "CLUSNL"), func(result mqsc.Result, refusal *Refusal) {
			sb.refusedAliases.add(refusal)
			for i := range result.Responses {
				if r := readQueue(result.Responses[i].Fields); r.Name != "" {
					sb.otherAliases[r.Name] = r
				}
			}
		})
	}
}

// requestedAliases returns the aliases for Need.Aliases. An alias that a refusal hides keeps its last known target,
// so that a hold does not lapse. Such a refusal is no problem of the sample, because a hold may name any object.
func (sb *sampleBuilder) requestedAliases() []Alias {
	names, found := Generic(sb.need.Aliases, MaxNames), map[string]Alias{}
	if len(names) == 0 {
		return nil
	}
	for _, a := range sb.conn.last.aliases {
		if slices.Concat(sb.refusedAliases, sb.refusedQueues).thatHides(a.Name, false) != nil {
			found[a.Name] = a
		}
	}
	for _, set := range []map[string]*queueRecord{sb.aliases, sb.otherAliases} {
		for name, r := range set {
			if r.Base == "" || !slices.ContainsFunc(names, func(generic string) bool { return Covers(generic, name) }) {
				continue
			}
			a := Alias{Name: name, Target: r.Base, Clusters: sb.namelists[r.attributes.ClusNL]}
			if r.attributes.Cluster != "" {
				a.Clusters = []string{r.attributes.Cluster}
			}
			found[name] = a
		}
	}
	return slices.SortedFunc(maps.Values(found), func(a, b Alias) int { return strings.Compare(a.Name, b.Name) })
}
