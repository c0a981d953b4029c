package decide

import (
	"slices"

	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// Target is the object of an action: a queue, a channel or the queue manager itself. Queue is the
// item's name (see sample.Group). A target has one worker, so its actions never overlap.
type Target struct {
	QMgr, Queue string
	// Observer is set for the simulated copy of an item that observing rules work on. See
	// rule.Intent.Observer.
	Observer string `json:",omitempty"`
}

// Item returns the target's group and name.
func (t Target) Item() sample.Item { return sample.ParseItem(t.Queue) }

// TargetOf returns the target of an intent's actions.
func TargetOf(in *rule.Intent) Target {
	return Target{QMgr: in.Key.QMgr, Queue: in.Key.Queue, Observer: in.Observer}
}

// isClusterReceiver reports whether a row is a cluster-receiver channel.
func isClusterReceiver(row *sample.Row) bool {
	env, ok := row.ChannelAttrs()
	return ok && env.CHLTYPE == "CLUSRCVR"
}

// AffectedInstances returns the instances that a lowering takes out of the balancing. For a queue,
// that is the queue itself. For the queue manager or a cluster-receiver channel, it is every local
// queue in the given clusters, watched or not. If neither the caller nor the action names clusters,
// all clusters of the item count. Other channels affect no local instance. A queue in several clusters
// has a row for each one whose senders are affected.
func AffectedInstances(t Target, a *rule.Action, lever Lever, row *sample.Row, queues []sample.Row, clusters []string) []*sample.Row {
	switch t.Item().Group {
	case sample.GroupQueue:
		return affectedViews(row, lever, row.Clusters)
	case sample.GroupChannel:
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
	var out []*sample.Row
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
func affectedViews(row *sample.Row, lever Lever, clusters []string) []*sample.Row {
	all := row.SenderViews()
	if all[0] == row {
		return all
	}
	views := slices.DeleteFunc(slices.Clone(all), func(view *sample.Row) bool { return !slices.Contains(clusters, view.View) })
	if len(views) == len(all) {
		views = slices.Insert(views, 0, row) // for the senders in all of them, such as the local ones
	}
	isOnlyInstance := func(view *sample.Row) bool { return view.InstanceCount() == 1 }
	shared := slices.DeleteFunc(slices.Clone(views), isOnlyInstance)
	if lever.Verb == sample.VerbPut || len(shared) == 0 {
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
