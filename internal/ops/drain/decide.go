package drain

import (
	"fmt"
	"slices"
	"time"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// Each of these times takes at most half of the command's timeout.
const (
	// quietTime is how long no message may have arrived on a protected queue.
	quietTime = 10 * time.Second
	// noticeTime limits the wait for peers and scrapers, once nothing else is awaited. It exceeds Prometheus' default interval of a minute.
	noticeTime = 90 * time.Second
)

// decision collects the findings on one look.
type decision struct {
	*Facts
	out               apitype.DrainState
	force, wantsEmpty bool
	except            func(queue string) bool
	quiet, notice     time.Duration
	// notices are the waits whose only purpose is that nobody gets paged.
	notices []apitype.DrainNote
}

// Decide returns the verdict on a look. isClear reports whether the queue manager could stop, apart from the alerts
// that this might raise.
func Decide(f *Facts, r *apitype.DrainRequest) (state apitype.DrainState, isClear bool) {
	d := &decision{Facts: f, force: r.Force, wantsEmpty: r.Empty, except: matching(r.Except), quiet: quietTime, notice: noticeTime}
	if half := r.Timeout() / 2; half > 0 {
		d.quiet = min(d.quiet, half)
		d.notice = min(d.notice, half)
	}
	d.out = apitype.NewDrainState(f.QMgr)
	d.out.Drained = apitype.DrainedOf(f.Drain)
	d.out.Clusters = append(d.out.Clusters, f.Clusters...)
	d.out.Active = append(d.out.Active, f.Active...)
	d.out.Refusal = f.Refusal
	if f.Refusal == "" && len(f.Clusters) == 0 {
		d.out.Refusal = f.QMgr + " is in no cluster, so no other queue manager can take its work"
	}

	d.checkUnclustered() // first, because the output cuts a long list of notes
	d.checkService()
	d.checkInbound()
	d.checkRepositories()
	d.checkQueues()
	d.listUnchecked()
	if f.isInEffect() {
		d.checkArrivals()
		d.checkNotices()
	}
	return d.conclude()
}

// conclude applies --force, and sets the verdict.
func (d *decision) conclude() (apitype.DrainState, bool) {
	out := &d.out
	isWatched := d.hasWaited(d.quiet)
	if d.force {
		out.Overridden = append(out.Overridden, out.Risks...)
	}
	if d.force && isWatched {
		out.Overridden = append(out.Overridden, out.Waiting...)
		out.Waiting = []apitype.DrainNote{}
	}
	if d.isInEffect() && !isWatched {
		d.wait(apitype.DrainWatching, "", "%s without a new message on a protected queue", d.quiet)
	}
	isEmpty := len(out.Remaining)+len(out.Waiting) == 0
	isCovered := d.force || len(out.Risks) == 0
	isClear := isWatched && isEmpty && isCovered
	if isClear && !d.ClearSince.IsZero() && d.At.Sub(d.ClearSince) >= d.notice {
		out.Notes = append(out.Notes, d.notices...)
	} else {
		out.Waiting = append(out.Waiting, d.notices...)
	}
	out.Safe = isClear && len(out.Waiting) == 0
	return *out, isClear
}

// hasWaited reports whether the drain is in effect, and the looks have shown that for some time.
func (d *decision) hasWaited(length time.Duration) bool {
	return d.isInEffect() && !d.SuspendedAt.IsZero() && d.At.Sub(d.SuspendedAt) >= length
}

// matching returns a test for some names and patterns. Unlike the list of a rule, an empty one matches nothing.
func matching(patterns []string) func(name string) bool {
	names := rule.NewNames(patterns...)
	return func(name string) bool { return len(patterns) > 0 && names.Match(name) }
}

// isExcepted reports whether --except names a queue, its base queue, or an alias of it.
func (d *decision) isExcepted(row *sample.Row) bool { return row.AnyName(d.except) }

// clusterQueues returns the cluster queues that --except does not name.
func (d *decision) clusterQueues() (list []*Queue) {
	for i := range d.Queues {
		if q := &d.Queues[i]; !q.Transmission && !d.isExcepted(&q.Row) {
			list = append(list, q)
		}
	}
	return list
}

func note(code apitype.DrainCode, queue, format string, args ...any) apitype.DrainNote {
	return apitype.DrainNote{Queue: queue, Text: fmt.Sprintf(format, args...), Code: code}
}

// risk adds a reason not to begin. isPassing is set if it should end by itself.
func (d *decision) risk(n apitype.DrainNote, isPassing bool) {
	n.Passing = isPassing
	d.out.Risks = append(d.out.Risks, n)
}

// wait adds a reason not to stop yet.
func (d *decision) wait(code apitype.DrainCode, queue, format string, args ...any) {
	d.out.Waiting = append(d.out.Waiting, note(code, queue, format, args...))
}

// remark adds a finding that does not affect the verdict.
func (d *decision) remark(code apitype.DrainCode, queue, format string, args ...any) {
	d.out.Notes = append(d.out.Notes, note(code, queue, format, args...))
}

// listUnchecked names the members whose readers and channels are unknown.
func (d *decision) listUnchecked() {
	for i := range d.Peers {
		if p := &d.Peers[i]; !p.hasView() {
			d.out.Unchecked = append(d.out.Unchecked, apitype.DrainUnchecked{QMgr: p.QMgr, Why: p.Unchecked})
		}
	}
	for _, m := range d.Members {
		isListed := slices.ContainsFunc(d.out.Unchecked, func(u apitype.DrainUnchecked) bool { return u.QMgr == m.QMgr })
		if m.QMgr != d.QMgr && d.peer(m.QMgr) == nil && !isListed {
			d.out.Unchecked = append(d.out.Unchecked, apitype.DrainUnchecked{QMgr: m.QMgr, Why: noDaemon})
		}
	}
}

// The reasons why a member is unchecked. Each completes the sentence "QM3 ...".
const (
	noDaemon     = "has no daemon among the peers"
	silentDaemon = "has a daemon that does not answer"
	blindDaemon  = "does not answer its daemon"
)
