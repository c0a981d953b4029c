package drain

import (
	"cmp"
	"context"
	"time"

	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/situations/availability"
	"github.com/situationd/situationd/situations/sample"
)

// A reader that one look has missed is looked for at this interval, for this long.
const (
	readerInterval = 250 * time.Millisecond
	readerPatience = 2 * time.Second
)

// verdicts corrects the daemon's verdicts on the wanted cluster queues by fresh rows.
func (lk *looker) verdicts(ctx context.Context, rows []sample.Row, wanted func(queue string) bool) map[string]sample.ServiceReport {
	readAt := time.Now()
	sampled := map[string]sample.ServiceReport{}
	verdicts := map[string]sample.ServiceReport{}
	var doubtful []*sample.Row
	for i := range rows {
		row := &rows[i]
		look, ok := availability.LookOf(row)
		if !ok || !triage.IsClusterQueue(row) || !wanted(row.Queue) {
			continue
		}
		sampled[row.Queue] = lk.Reporter.Service(row.Queue)
		verdicts[row.Queue] = availability.AfterLook(sampled[row.Queue], look)
		if availability.MayHideReader(sampled[row.Queue], row) {
			doubtful = append(doubtful, row)
		}
	}
	for len(doubtful) > 0 {
		select {
		case <-ctx.Done():
		case <-time.After(readerInterval):
		}
		var stillUnread []*sample.Row
		for _, row := range doubtful {
			if ctx.Err() != nil || time.Since(readAt) > readerPatience {
				return verdicts
			}
			look, ok := lk.LookAt(ctx, cmp.Or(row.Base, row.Queue), rows)
			if ok && look.At.After(readAt) {
				verdicts[row.Queue] = availability.AfterLook(sampled[row.Queue], backend.ServiceLook(look, row))
			}
			if verdicts[row.Queue].Unread {
				stillUnread = append(stillUnread, row)
			}
		}
		doubtful = stillUnread
	}
	return verdicts
}

// isUnread reports whether a fresh row leaves no doubt that nobody reads the local instance. It takes no further
// looks, because the depths of the same rows would become old meanwhile.
func (lk *looker) isUnread(row *sample.Row) bool {
	sampled := lk.Reporter.Service(row.Queue)
	look, ok := availability.LookOf(row)
	return ok && availability.AfterLook(sampled, look).Unread && !availability.MayHideReader(sampled, row)
}
