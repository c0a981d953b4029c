package console

import (
	"cmp"
	"context"
	"net/url"
	"sync"
	"time"

	"github.com/situationd/situationd/internal/ops/report"
	"github.com/situationd/situationd/internal/peers/estate"
)

// Limits of the report of the site. A part may have many megabytes, and an open page asks again after each sample.
const (
	maxPartBytes        = 64 << 20
	partsAtOnce         = 32
	siteReportReuse     = 20 // times as long as the report took
	shortestReportReuse = 5 * time.Second
	longestReportReuse  = 5 * time.Minute
)

// siteReport is the report from the samples of all members.
type siteReport struct {
	*report.Report     // nil while a daemon is reading its samples
	progress       int // of the slowest daemon, in percent
	key            string
	expires        time.Time
}

// reportOfSite merges the daemon's own finished part with those of the members, as report --site does. Each member has
// the time wait for its part, and continues its work for the next call.
func (c *Console) reportOfSite(ctx context.Context, own *report.Part, q *reportQuery, wait time.Duration) *siteReport {
	begun, out := time.Now(), &siteReport{progress: 100, key: q.key()}
	if last := c.lastReport.Load(); last != nil && last.key == out.key && begun.Before(last.expires) {
		return last
	}
	members, merger := c.source.Members(), report.NewMerger(own.Period)
	scope := report.Scope{Asked: len(members), Whole: len(members) > 0 && c.source.OwnReply() == nil}
	if !scope.Whole { // a members file lists this daemon too
		merger.Add(own)
		scope.Asked++
	}
	var mu sync.Mutex
	isFinished := true
	path := "/api/v1/report?" + url.Values{"since": {q.since}, "until": {q.until}, "wait": {wait.String()}}.Encode()
	options := estate.Options{Timeout: memberOptions.Timeout, Work: wait + memberOptions.Timeout, Parallel: partsAtOnce, MaxBytes: maxPartBytes}
	answers := estate.Ask(ctx, members, options, func(ctx context.Context, d *estate.Daemon) (none struct{}, err error) {
		var part report.Part
		if err = d.Get(ctx, path, &part); err == nil {
			err = part.CheckFrom(d.Status.QMgr)
		}
		mu.Lock()
		defer mu.Unlock()
		switch {
		case err != nil:
		case part.Progress != nil:
			isFinished, out.progress = false, min(out.progress, *part.Progress)
		default:
			merger.Add(&part)
		}
		return none, err
	})
	for i := range answers {
		if reason := answers[i].Failures(); reason != "" {
			scope.Silent = append(scope.Silent, report.Silent{QMgr: cmp.Or(answers[i].QMgr, answers[i].Replies[0].Address()), Reason: reason})
		}
	}
	if isFinished && ctx.Err() == nil {
		out.Report = merger.Report(scope)
		out.expires = time.Now().Add(min(max(siteReportReuse*time.Since(begun), shortestReportReuse), longestReportReuse))
		c.lastReport.Store(out)
	}
	return out
}
