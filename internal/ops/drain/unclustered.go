package drain

import (
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations/sample"
)

// unclusteredQueues returns Facts.Unclustered. A queue below a clustered alias counts as a cluster queue.
func unclusteredQueues(rows []sample.Row, deadLetterQueue string) (list []sample.Row) {
	isDrained := map[string]bool{}
	for i := range rows {
		if row := &rows[i]; triage.MustDrain(row) {
			isDrained[row.Queue], isDrained[row.Base] = true, true
		}
	}
	for _, row := range rows {
		isInternal := row.System && !slices.Contains([]string{deadLetterQueue, "SYSTEM.DEAD.LETTER.QUEUE", "SYSTEM.DEFAULT.LOCAL.QUEUE"}, row.Queue)
		if row.Indirect || isInternal || isDrained[row.Queue] || isOfDaemon(&row) {
			continue
		}
		if env, _ := triage.EnvOf(&row); hasMessages(env) || env.IPPROCS > 0 && !row.Dynamic {
			list = append(list, row)
		}
	}
	return list
}

// isOfDaemon reports whether a queue is the lock or a reply queue of a daemon.
func isOfDaemon(row *sample.Row) bool {
	return row.Queue == "SITD.DAEMON" || strings.HasPrefix(row.Queue, "SITD.REPLY.")
}

func hasMessages(env sample.Attributes) bool { return env.CURDEPTH > 0 || env.UNCOM > 0 }

// checkUnclustered names the queues that no other member can take over. Their persistent messages wait safely for a
// restart, so they matter for the verdict only if the request asks for an empty queue manager.
func (d *decision) checkUnclustered() {
	var read []string
	for i := range d.Unclustered {
		row := &d.Unclustered[i]
		switch env, _ := triage.EnvOf(row); {
		case d.isExcepted(row):
		case !hasMessages(env):
			read = append(read, row.Queue)
		case d.wantsEmpty:
			why := "it is in no cluster, so read or move its messages yourself"
			d.out.Remaining = append(d.out.Remaining, apitype.DrainRemainder{Queue: row.Queue, Depth: &env.CURDEPTH, Uncommitted: env.UNCOM > 0, Why: why})
		case env.CURDEPTH == 0:
			d.remark(apitype.DrainStays, row.Queue, "it is in no cluster, and %s", uncommitted)
		default:
			d.remark(apitype.DrainStays, row.Queue, "it is in no cluster, so %s here; only persistent ones survive the stop",
				wording.CountAs(env.CURDEPTH, "message stays", "messages stay"))
		}
	}
	for _, queue := range read { // after the messages, because the output cuts a long list
		d.remark(apitype.DrainOnlyReader, queue, "it is in no cluster, so no other member takes over from its reader")
	}
}
