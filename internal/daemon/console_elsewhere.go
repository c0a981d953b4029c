package daemon

import (
	"fmt"
	"slices"
	"time"

	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/internal/peers"
	"github.com/situationd/situationd/internal/wording"
	"github.com/situationd/situationd/situations"
)

// otherInstances goes through the peers' latest reports on the other instances of the sampled queues. It returns
// the instances that need a person, and the queue managers on which no daemon reports.
func otherInstances(sample *situations.Observation, client *peers.Client, now time.Time) (concerns []httpapi.Concern, unreported []string) {
	for i := range sample.Rows {
		row := &sample.Rows[i]
		for in := range row.OtherInstances() {
			report, ok := client.Latest(row.Queue, in.QMgr, in.QMID, now)
			if !ok && !slices.Contains(unreported, in.QMgr) {
				unreported = append(unreported, in.QMgr)
			}
			if note := noteOf(&report); ok && note != "" {
				concerns = append(concerns, httpapi.Concern{
					QMgr: in.QMgr, Item: row.Queue, Note: "on " + in.QMgr + ": " + note,
					Problem: "The instance on " + in.QMgr + " needs a person: " + note + ".", Helps: "Open the console of " + in.QMgr + ".",
				})
			}
		}
	}
	slices.Sort(unreported)
	return concerns, unreported
}

// noteOf returns the reason why a peer's instance needs a person, or "". A daemon of an earlier release does not
// report this, so messages on its unserved instance count as stranded.
func noteOf(r *peers.Report) string {
	switch {
	case r.NeedsPerson != nil:
		return *r.NeedsPerson
	case r.ServiceState() == situations.StateUnserved && r.CurDepth > 0:
		return fmt.Sprintf("it is unserved and has %s, and its daemon is too old to report whether they will move", wording.Count(r.CurDepth, "message"))
	}
	return ""
}
