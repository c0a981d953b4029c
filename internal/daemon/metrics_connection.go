package daemon

import (
	"errors"
	"slices"

	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// connectionFamilies returns the metrics that distinguish a planned stop of the queue manager from a failure.
func (d *Daemon) connectionFamilies() []httpapi.Family {
	planned := httpapi.Family{
		Name: "situationd_qmgr_planned_stop",
		Help: "1 after a controlled endmqm, if the cluster queues of the acting rules were empty at the last sample.",
	}
	failed := httpapi.Family{
		Name:   "situationd_qmgr_connection_error",
		Help:   "1 while the daemon cannot connect; the label has MQ's reason code.",
		Labels: []string{"reason"},
	}
	// Export no value before the first sample. Prometheus then keeps the value from before a reboot as the latest.
	if d.source.Latest() != nil {
		planned.Add(httpapi.Truth(d.endedEmpty()))
	}
	var reason mqi.Reason
	if _, _, err := d.link.Conn(); errors.As(err, &reason) {
		failed.Add(1, reason.Error())
	}
	return []httpapi.Family{planned, failed}
}

// endedEmpty reports whether the queue manager was ended in order, and its watched cluster queues were empty.
func (d *Daemon) endedEmpty() bool {
	latest := d.source.Latest()
	return latest != nil && d.link.Ended() && !hasClusterMessages(latest.Observation, d.rules.Load())
}

// hasClusterMessages reports whether a cluster queue of an acting rule has messages, or an unknown depth.
func hasClusterMessages(obs *sample.Observation, rules *rule.Set) bool {
	watched := rules.Acting().Selector(obs.QMgr)
	return slices.ContainsFunc(obs.Rows, func(row sample.Row) bool {
		return len(row.Clusters) > 0 && watched(&row) && sample.ValuesOf(&row, "CURDEPTH")["CURDEPTH"] != 0
	})
}
