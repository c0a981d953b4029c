package drain

import (
	"context"
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/situations/sample"
)

// soleGateways names the clustered remote queue definitions and aliases for which this queue manager may be the only
// way. They hold no messages, so samples lack them, except for the aliases of local queues.
func (lk *looker) soleGateways(ctx context.Context, l *look) ([]string, error) {
	names, err := lk.gateways(ctx, l.Queues)
	if err == nil {
		names, err = lk.withoutAlternative(ctx, l, names)
	}
	if err != nil || len(names) == 0 {
		return nil, err
	}
	askCtx, cancel := context.WithTimeout(ctx, repositoryTimeout) // a partial repository may not have asked for the other instances yet
	defer cancel()
	for _, name := range names {
		if askCtx.Err() != nil || lk.Link.Ask(askCtx, name) != nil {
			break // the rest are listed
		}
	}
	return lk.withoutAlternative(ctx, l, names)
}

// gateways returns the sorted names of the clustered remote queue definitions and aliases that are not in sampled.
func (lk *looker) gateways(ctx context.Context, sampled []Queue) (names []string, err error) {
	checked := map[string]bool{}
	for i := range sampled {
		checked[sampled[i].Queue] = true
	}
	for _, kind := range []string{"QREMOTE", "QALIAS"} {
		defined, err := backend.Display(ctx, lk.Link, kind, "*")
		if err != nil {
			return nil, err
		}
		for _, q := range defined {
			if name := q["QUEUE"]; strings.TrimSpace(q["CLUSTER"]+q["CLUSNL"]) != "" && !checked[name] && !strings.HasPrefix(name, "SYSTEM.") {
				names = append(names, name)
			}
		}
	}
	slices.Sort(names)
	return names, nil
}

// withoutAlternative returns those of names that no other queue manager is known to accept messages for, in one
// of their clusters.
func (lk *looker) withoutAlternative(ctx context.Context, l *look, names []string) ([]string, error) {
	instances, err := lk.readInstances(ctx, names)
	if err != nil {
		return nil, err
	}
	accepts := func(in map[string]string) bool {
		qmgr := in["CLUSQMGR"]
		p := l.peer(qmgr)
		isOut := slices.ContainsFunc(l.Members, func(m Member) bool { return m.QMgr == qmgr && m.Cluster == in["CLUSTER"] && m.IsSuspended })
		isOut = isOut || (p != nil && p.IsDraining)
		return qmgr != lk.QMgr && in["PUT"] == sample.Enabled && !isOut
	}
	return slices.DeleteFunc(names, func(name string) bool {
		all := instances[name]
		isOnlyWay := func(own map[string]string) bool {
			isAlternative := func(in map[string]string) bool { return in["CLUSTER"] == own["CLUSTER"] && accepts(in) }
			return own["CLUSQMGR"] == lk.QMgr && !slices.ContainsFunc(all, isAlternative)
		}
		return slices.ContainsFunc(all, accepts) && !slices.ContainsFunc(all, isOnlyWay)
	}), nil
}
