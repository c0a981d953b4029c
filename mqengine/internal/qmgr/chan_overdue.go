package qmgr

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

const (
	// overdueAfter is far more than a healthy partner needs for a batch. A message that passes sooner may have an old
	// put time only because its sender has committed late.
	overdueAfter = 2 * time.Second
	// maxOverdueQueues limits the length of CURDEST.
	maxOverdueQueues = 100
)

// overdueMessages are the unconfirmed messages for one destination.
type overdueMessages struct {
	queue, qmgr string
	count       int
	arrived     int64 // of the oldest
}

// overdueDestinations returns CURDEST: QUEUE:QMGR:MESSAGES:SECONDS for each destination of the messages in doubt, the
// longest wait first. It is blank while the partner confirms in time.
func (s *sender) overdueDestinations(now, oldestBatch time.Time) string {
	if now.Sub(oldestBatch) < overdueAfter {
		return ""
	}
	byName := map[[2]string]overdueMessages{}
	for _, msg := range s.taken {
		name := [2]string{msg.targetQ(), msg.targetQMgr()}
		known := byName[name]
		byName[name] = overdueMessages{name[0], name[1], known.count + 1, min(cmp.Or(known.arrived, msg.arrived), msg.arrived)}
	}
	list := slices.SortedFunc(maps.Values(byName), func(a, b overdueMessages) int {
		return cmp.Or(cmp.Compare(a.arrived, b.arrived), cmp.Compare(a.queue, b.queue), cmp.Compare(a.qmgr, b.qmgr))
	})
	var items []string
	for _, m := range list[:min(len(list), maxOverdueQueues)] {
		wait := max(now.UnixMilli()-m.arrived, 0) / 1000
		items = append(items, fmt.Sprintf("%s:%s:%d:%d", m.queue, m.qmgr, m.count, wait))
	}
	return strings.Join(items, ",")
}
