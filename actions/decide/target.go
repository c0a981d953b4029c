package decide

import (
	"slices"

	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
)

// Target is the object of an action: a queue, a channel or the queue manager itself. Queue is the
// item's name (see formula.Group). A target has one worker, so its actions never overlap.
type Target struct {
	QMgr, Queue string
	// Observer is set for the simulated copy of an item that observing rules work on. See
	// rule.Intent.Observer.
	Observer string `json:",omitempty"`
}

// Item returns the target's group and name.
func (t Target) Item() formula.Item { return formula.ParseItem(t.Queue) }

// TargetOf returns the target of an intent's actions.
func TargetOf(in *rule.Intent) Target {
	return Target{QMgr: in.Key.QMgr, Queue: in.Key.Queue, Observer: in.Observer}
}

// isClusterReceiver reports whether a row is a cluster-receiver channel.
func isClusterReceiver(row *formula.Row) bool {
	env, ok := row.Env.(formula.ChannelAttributes)
	return ok && env.CHLTYPE == "CLUSRCVR"
}

// AffectedInstances returns the instances that a lowering takes out of the balancing. For a queue,
// that is the queue itself. For the queue manager or a cluster-receiver channel, it is every local
// queue in the given clusters, watched or not. If neither the caller nor the action names clusters,
// all clusters of the item count. Other channels affect no local instance. A queue in several clusters
// has a row for each one whose senders are affected.
func AffectedInstances(t Target, a *rule.Action, lever Lever, row *formula.Row, queues []formula.Row, clusters []string) []*formula.Row {
	switch t.Item().Group {
	case formula.GroupQueue:
		return affectedViews(row, lever, row.Clusters)
	case formula.GroupChannel:
		if !isClusterReceiver(row) {
			return nil
		}
	default:
	}
	if len(clusters) == 0 {
		clusters = a.Clusters
	}
	if len(clusters) == 0 {
		clusters = row.Clusters
	}
	var out []*formula.Row
	for i := range queues {
		q := &queues[i]
		if !q.System && !q.Transmission && slices.ContainsFunc(q.Clusters, func(c string) bool { return slices.Contains(clusters, c) }) {
			out = append(out, affectedViews(q, lever, clusters)...)
		}
	}
	return out
}

// affectedViews returns the views of the senders whose routes a lowering in some clusters changes. A rank or a priority
// changes none in a cluster without another instance.
func affectedViews(row *formula.Row, lever Lever, clusters []string) []*formula.Row {
	all := row.SenderViews()
	if all[0] == row {
		return all
	}
	views := slices.DeleteFunc(slices.Clone(all), func(view *formula.Row) bool { return !slices.Contains(clusters, view.View) })
	if len(views) == len(all) {
		views = slices.Insert(views, 0, row) // for the senders in all of them, such as the local ones
	}
	isOnlyInstance := func(view *formula.Row) bool { return view.InstanceCount() == 1 }
	shared := slices.DeleteFunc(slices.Clone(views), isOnlyInstance)
	if lever.Verb == formula.VerbPut || len(shared) == 0 {
		return views
	}
	return shared
}

// ClustersIn returns the clusters that the changes name. Only SUSPEND names one.
func ClustersIn(changes []Change) []string {
	var out []string
	for _, c := range changes {
		if cluster := ClusterIn(c.Attr); cluster != "" {
			out = append(out, cluster)
		}
	}
	return out
}
