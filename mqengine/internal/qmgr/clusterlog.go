package qmgr

import (
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/situationd/situationd/mqengine/internal/repository"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/mqengine/object"
)

// changes reads the change logs. A member has seen a change once its channel has confirmed
// the command, which then leaves the transmission queue.
func (mb *member) changes(onlyUnseen bool) []repository.Change {
	if onlyUnseen && len(mb.queues.tickets)+len(mb.unsent) == 0 {
		return nil
	}
	unsent := map[uint64]bool{}
	for i := range mb.unsent {
		unsent[repository.Ticket(mb.unsent[i].Channel, mb.unsent[i].Payload)] = true
	}
	return mb.repo.Changes(onlyUnseen, func(ticket uint64) bool {
		// Lost commands are not recorded individually, so any change may be among them.
		mayBeLost := ticket != 0 && len(mb.lost) > 0
		return mb.queues.tickets[ticket] > 0 || unsent[ticket] || mayBeLost
	})
}

// displayClusLog implements DISPLAY CLUSLOG, which IBM MQ does not have. UNSEEN selects the oldest
// change that each member has not confirmed.
func (cc *clusterCommands) displayClusLog(cmd *mqsc.Command) mqsc.Result {
	_, onlyUnseen := cmd.Param("UNSEEN")
	r, wanted := newReport(cmd, mqi.DisplayChange), cmd.Wanted(object.ViewClusLog.Attrs())
	changes := cc.member.changes(onlyUnseen)
	named := map[[2]string]bool{}
	for i := range changes {
		c := &changes[i]
		before := len(named)
		for _, qmgr := range c.UnseenBy {
			named[[2]string{c.Cluster, qmgr}] = true
		}
		if !mqsc.Generic(cmd.Name, c.Cluster) || (onlyUnseen && len(named) == before) {
			continue
		}
		kind := "QUEUE"
		if c.Kind == repository.QMgrRecord {
			kind = "CHANNEL"
		}
		values := map[string][]string{
			"CLUSLOG": {c.Cluster}, "CHGNO": {strconv.FormatUint(c.Number, 10)}, "CHGTIME": {c.Time.UTC().Format(time.RFC3339)},
			"CHGQMGR": {c.QMgr}, "CHGTYPE": {kind}, "CHGNAME": {c.Name}, "CHANGE": {c.What}, "CHGATTRS": {c.Detail},
			"SNAPSHOT": {yesOrNo(c.Snapshot)}, "SEENBY": c.SeenBy, "UNSEENBY": {""},
		}
		if len(c.UnseenBy) > 0 {
			values["UNSEENBY"] = c.UnseenBy
		}
		r.add(wanted, func(a *object.Attr) (mqsc.Field, bool) {
			return mqsc.Field{Key: a.Keyword, Values: values[a.Keyword]}, true
		})
	}
	return r.or(notFound(cmd.Name))
}

// staleNumbers returns the newest change of each cluster that has no reachable full repository.
func (mb *member) staleNumbers() map[string]uint64 {
	numbers := map[string]uint64{}
	for cluster := range mb.stale {
		numbers[cluster] = mb.repo.LastChange(cluster)
	}
	return numbers
}

// uninformedRemarks returns a warning for each cluster that has changed while no full repository is reachable.
// before is the result of staleNumbers from before the command.
func (mb *member) uninformedRemarks(now time.Time, before map[string]uint64) (remarks []mqsc.Response) {
	for _, cluster := range slices.Sorted(maps.Keys(before)) {
		if !mb.stale[cluster] || mb.repo.LastChange(cluster) == before[cluster] {
			continue
		}
		others := map[string]bool{}
		for _, rec := range mb.repo.QMgrs() {
			if rec.Cluster == cluster && rec.QMID != mb.catalog.qmid {
				others[rec.QMID] = true
			}
		}
		if len(others) > 0 { // a queue manager that knows no others is still joining
			remarks = append(remarks, mqsc.Reply(mqi.NobodyInformed, cluster, strconv.Itoa(len(others))))
		}
	}
	return remarks
}
