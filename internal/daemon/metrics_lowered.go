package daemon

import (
	"slices"
	"strconv"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/internal/peers"
	"github.com/situationd/situationd/situations/sample"
)

// loweredFamily reports for each local cluster queue whether a daemon has lowered it. It has no series without a
// current sample, because the daemon of another host may have restored the values.
func (d *Daemon) loweredFamily() httpapi.Family {
	f := httpapi.Family{Name: "situationd_queue_lowered", Help: "1 while a daemon has lowered PUT, CLWLPRTY or CLWLRANK of the local cluster queue, or CLWLPRTY or CLWLRANK of its cluster receiver, else 0.", Labels: []string{"qmgr", "queue"}}
	latest := d.source.Latest()
	if latest == nil || latest.Stale {
		return f
	}
	var values []decide.Standing
	if !d.observe {
		values = d.engine.Lowered()
	} else if d.acting.leftovers != nil { // the engine of an observing daemon has only simulated values
		values = d.acting.leftovers.engine.Lowered()
	}
	queues, clusters := loweredPlaces(values, latest.Observation.Others)
	for i := range latest.Observation.Rows {
		row := &latest.Observation.Rows[i]
		if !row.System && len(row.Clusters) > 0 {
			isInLoweredCluster := slices.ContainsFunc(row.Clusters, func(c string) bool { return clusters[c] })
			f.Add(httpapi.Truth(queues[row.Queue] || isInLoweredCluster), d.qmgr, row.Queue)
		}
	}
	return f
}

// loweredPlaces returns the lowered queues, and the clusters in which a receiver is lowered by priority or rank.
func loweredPlaces(values []decide.Standing, others []sample.Row) (queues, clusters map[string]bool) {
	queues, clusters = map[string]bool{}, map[string]bool{}
	for i := range values {
		value := &values[i]
		if !divertsMessages(value) {
			continue
		}
		if value.Target.Item().Group == sample.GroupQueue {
			queues[value.Target.Queue] = true
		} else if channel := peers.RowNamed(others, value.Target.Queue); channel != nil {
			for _, cluster := range channel.Clusters {
				clusters[cluster] = true
			}
		}
	}
	return queues, clusters
}

// divertsMessages reports whether a changed value is a disabled PUT, or a lower priority or rank. A rule may raise them too.
func divertsMessages(value *decide.Standing) bool {
	if value.Attr != sample.AttrPriority && value.Attr != sample.AttrRank {
		return value.Attr == sample.AttrPut && value.After == sample.Disabled
	}
	before, _ := strconv.Atoi(value.Before) // both attributes are digits
	after, _ := strconv.Atoi(value.After)
	return after < before
}
