package actions

import (
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/actions/internal/decide"
	"github.com/situationd/situationd/situations"
)

// publication is a lowering that the peers can see. While it exists, this daemon is not a witness for
// the affected queues.
type publication struct {
	queues  map[string]bool
	all     bool // every queue; set after a restart for a target that is not a queue
	planned bool // the change is planned or under way
	// An attempted change stays published until both conditions are met.
	until       time.Time // this time has passed, so that the repositories know of the change
	sampleAfter time.Time // a good sample began after this time, and shows the result
}

// publications maps each target to its publication. The engine's lock guards it.
type publications map[Target]*publication

// newPublications publishes the lowerings that were under way when the daemon ended.
// The queue manager may still carry them out.
func newPublications(stored []StoredIntent, now time.Time) publications {
	ps := publications{}
	for i := range stored {
		in, flight := &stored[i].Intent, stored[i].Progress.Flight
		t := decide.TargetOf(in)
		if flight == nil || flight.Kind != decide.KindLowering || flight.Index >= len(in.Actions) {
			continue
		}
		if !decide.IsQueuePriority(decide.LeverOn(t, &in.Actions[flight.Index], flight.Changes, false)) {
			until := now.Add(in.Interval)
			ps[t] = &publication{queues: map[string]bool{}, all: t.Item().Group != situations.GroupQueue, until: until, sampleAfter: until}
			if !ps[t].all {
				ps[t].queues[t.Queue] = true
			}
		}
	}
	return ps
}

func (ps publications) isPlanned(t Target) bool { return ps[t] != nil && ps[t].planned }

// publish announces to the peers that lowering a target will take these instances out of the
// balancing.
func (ps publications) publish(t Target, rows []*situations.Row) {
	p := ps[t]
	if p == nil {
		p = &publication{queues: map[string]bool{}}
		ps[t] = p
	}
	p.planned = true
	for _, row := range rows {
		p.queues[row.Queue] = true
	}
}

// recordAttempt records the end of an attempt to lower a target. A command without a reply may still wait
// in the queue manager, so only a sample that begins an interval later shows its result.
func (ps publications) recordAttempt(t Target, now time.Time, interval time.Duration, confirmed bool) {
	if !ps.isPlanned(t) {
		return
	}
	p := ps[t]
	p.planned, p.until, p.sampleAfter = false, now.Add(interval), now
	if !confirmed {
		p.sampleAfter = p.until
	}
}

// withdraw cancels the plan to lower a target. An earlier attempt stays published until a sample shows
// its result.
func (ps publications) withdraw(t Target) {
	if p := ps[t]; p != nil {
		if p.planned = false; p.until.IsZero() {
			delete(ps, t)
		}
	}
}

// obsolete reports whether the publication is no longer needed, given the last successful sample.
func (p *publication) obsolete(now time.Time, good *situations.Observation) bool {
	return !p.planned && now.After(p.until) && good != nil && good.At.After(p.sampleAfter)
}

// Publishing lists the lowerings that this daemon plans, and the attempted lowerings whose result no
// sample has shown yet. The peers read the list in this daemon's status.
func (e *Engine) Publishing() []PeerIntent {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.publishedIntents()
}

func (st *state) publishedIntents() []PeerIntent {
	now := time.Now()
	var out []PeerIntent
	for t, p := range st.guards.published {
		if p.obsolete(now, st.guards.view.lastGood) {
			delete(st.guards.published, t)
			continue
		}
		if good := st.guards.view.lastGood; p.all && good != nil {
			for i := range good.Rows {
				p.queues[good.Rows[i].Queue] = true
			}
		}
		for queue := range p.queues {
			out = append(out, PeerIntent{QMgr: st.opt.QMgr, QMID: st.guards.qmid(), Queue: queue})
		}
	}
	slices.SortFunc(out, func(a, b PeerIntent) int { return strings.Compare(a.Queue, b.Queue) })
	return slices.Compact(out)
}
