package daemon

import (
	"maps"
	"slices"
	"time"

	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/sampler"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rule"
)

// warnOfPausedMaxJob warns of the queues that have used up the lowerings of max_job. Queues whose pauses end in the
// same minute share a warning, because one hung database affects many.
func warnOfPausedMaxJob(rules *rule.Set, latest *sampler.Latest, statusOf func(queue string) situations.ServiceStatus, add addWarning) {
	const maxNamed = 3
	if latest == nil || !slices.ContainsFunc(rules.Situations, limitsJobs) {
		return
	}
	queues := map[time.Time][]string{} // by the end of their pause
	for i := range latest.Observation.Rows {
		name := latest.Observation.Rows[i].Queue
		if until := statusOf(name).MaxJobPausedUntil; !until.IsZero() {
			nextMinute := until.UTC().Truncate(time.Minute).Add(time.Minute)
			queues[nextMinute] = append(queues[nextMinute], name)
		}
	}
	for _, until := range slices.SortedFunc(maps.Keys(queues), time.Time.Compare) {
		add(catalog.MaxJobPaused, "", "max_job is paused for %s until %s, because it has disconnected readers too often; until then, a hung reader is not disconnected and keeps its message",
			wording.List(queues[until], maxNamed), until.Format("2006-01-02 15:04 MST"))
	}
}

func limitsJobs(s *rule.Situation) bool {
	move := sampler.MoveToIdle(s)
	return move != nil && move.MaxJob > 0
}
