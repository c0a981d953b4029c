package qmgr

import (
	"slices"
	"time"

	"github.com/situationd/situationd/mqengine/internal/repository"
)

// seenBy returns the queue managers that have received every update of the local instances of
// a queue, and those for which an update still waits here.
func (mb *member) seenBy(now time.Time, name string) (seenBy, notYet []string) {
	own := mb.catalog.queues[name]
	if own == nil {
		return nil, nil
	}
	var audience []string
	for _, cluster := range mb.catalog.clustersOf(own.def) {
		audience = append(audience, mb.repo.Audience(now, cluster, name)...)
	}
	slices.Sort(audience)
	audience = slices.Compact(audience)
	if mb.isDelayed(name) {
		return nil, audience
	}
	for _, qmgr := range audience {
		waits := mb.queues.commandsTo[qmgr] > 0 || slices.ContainsFunc(mb.unsent, func(u unsentCommand) bool { return u.QMgr == qmgr })
		if waits {
			notYet = append(notYet, qmgr)
		} else {
			seenBy = append(seenBy, qmgr)
		}
	}
	return seenBy, notYet
}

// countCommand adds n to the counts of waiting repository commands, if msg is such a command.
// A command that a channel has sent counts as waiting until it is confirmed.
func (qs *queues) countCommand(msg *message, n int) {
	if msg.targetQ() != commandQueue || msg.channel() == "" {
		return
	}
	if qs.commandsTo == nil {
		qs.commandsTo, qs.tickets = map[string]int{}, map[uint64]int{}
	}
	ticket := repository.Ticket(msg.channel(), msg.payload())
	qs.tickets[ticket] += n
	if qs.tickets[ticket] <= 0 {
		delete(qs.tickets, ticket)
	}
	qs.commandsTo[msg.targetQMgr()] += n
	if qs.commandsTo[msg.targetQMgr()] <= 0 {
		delete(qs.commandsTo, msg.targetQMgr())
	}
}
