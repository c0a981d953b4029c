package daemon

import (
	"context"
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/situations"
)

// gatewayRisks names the clustered remote queue definitions and aliases for which this queue manager may be the only
// way. They hold no messages, so samples lack them, except for the aliases of local queues in sampled.
func (d *drainer) gatewayRisks(ctx context.Context, sampled []situations.Row) (risks []httpapi.DrainNote) {
	names, err := d.gateways(ctx, sampled)
	if err == nil {
		names, err = d.withoutAlternative(ctx, names)
	}
	if err == nil && len(names) > 0 { // a partial repository may not have asked for the other instances yet
		askCtx, cancel := context.WithTimeout(ctx, repositoryTimeout)
		defer cancel()
		for _, name := range names {
			if askCtx.Err() != nil || d.link.Ask(askCtx, name) != nil {
				break // the rest are listed as risks
			}
		}
		names, err = d.withoutAlternative(ctx, names)
	}
	if err != nil {
		return []httpapi.DrainNote{{Text: "the daemon cannot check the remote queue definitions and aliases: " + err.Error()}}
	}
	for _, name := range names {
		risks = append(risks, httpapi.DrainNote{Queue: name, Text: d.qmgr + " is its gateway, and knows no other instance that is put-enabled and not suspended"})
	}
	return risks
}

// gateways returns the sorted names of the clustered remote queue definitions and aliases that are not in sampled.
func (d *drainer) gateways(ctx context.Context, sampled []situations.Row) (names []string, err error) {
	checked := map[string]bool{}
	for i := range sampled {
		checked[sampled[i].Queue] = true
	}
	for _, kind := range []string{"QREMOTE", "QALIAS"} {
		defined, err := backend.Display(ctx, d.link, kind, "*")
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

// withoutAlternative returns those of names that no other queue manager is known to accept messages for.
func (d *drainer) withoutAlternative(ctx context.Context, names []string) ([]string, error) {
	if len(names) == 0 {
		return nil, nil
	}
	members, err := backend.Display(ctx, d.link, "CLUSQMGR", "*")
	if err != nil {
		return nil, err
	}
	instances, err := backend.Display(ctx, d.link, "QCLUSTER", "*")
	if err != nil {
		return nil, err
	}
	suspended, elsewhere := map[[2]string]bool{}, map[string]bool{}
	for _, m := range members {
		suspended[[2]string{m["CLUSQMGR"], m["CLUSTER"]}] = m["SUSPEND"] == "YES"
	}
	for _, in := range instances {
		if qmgr := in["CLUSQMGR"]; qmgr != d.qmgr && in["PUT"] == "ENABLED" && !suspended[[2]string{qmgr, in["CLUSTER"]}] {
			elsewhere[in["QUEUE"]] = true
		}
	}
	return slices.DeleteFunc(names, func(name string) bool { return elsewhere[name] }), nil
}
