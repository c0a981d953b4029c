package daemon

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/internal/protection"
	"github.com/situationd/situationd/internal/tools/accept"
	"github.com/situationd/situationd/situations"
)

// definitionsInterval is the time between two reads of the definitions that samples do not include.
const definitionsInterval = 5 * time.Minute

// protector evaluates how well each watched queue is protected, for the status and the metrics.
type protector struct {
	config  *config.Config
	data    string
	observe bool
	rules   func() *situations.RuleSet
	service func(queue string) situations.ServiceStatus
	link    *backend.Link
	source  *backend.Source
	engine  *actions.Engine
	logger  hclog.Logger

	sampled     chan struct{}
	definitions atomic.Pointer[backend.Definitions]
}

// notifySample signals the run loop that there is a new sample.
func (p *protector) notifySample() {
	select {
	case p.sampled <- struct{}{}:
	default: // a signal is pending already
	}
}

// run reads the definitions again after a reconnect, a reload, or definitionsInterval.
func (p *protector) run(ctx context.Context) {
	var lastRead time.Time
	var revision string
	for {
		select {
		case <-ctx.Done():
			return
		case <-p.sampled:
		}
		latest, rules := p.source.Latest(), p.rules()
		if latest == nil || latest.Stale || revision == rules.Revision && time.Since(lastRead) < definitionsInterval && !latest.Observation.Connected.After(lastRead) {
			continue
		}
		lastRead, revision = time.Now(), rules.Revision
		if !rules.Acting().Needs(p.config.QueueManager.Name).Clustered {
			continue // no rule lowers or moves
		}
		readCtx, cancel := context.WithTimeout(ctx, time.Minute)
		definitions, err := backend.ReadDefinitions(readCtx, p.link, protection.MoveSources(rules, latest.Observation))
		cancel()
		if err != nil {
			p.logger.Debug("cannot read the definitions of the watched queues", "error", err)
			continue
		}
		p.definitions.Store(&definitions)
	}
}

// current returns the protection state of the queues that include selects.
func (p *protector) current(include func(queue string) bool, settled map[situations.Key]bool) []httpapi.Protection {
	latest := p.source.Latest()
	if latest == nil {
		return nil
	}
	sample := *latest.Observation
	sample.Rows = slices.DeleteFunc(slices.Clone(sample.Rows), func(row situations.Row) bool { return !include(row.Queue) })
	f := protection.Facts{
		Config: p.config, Rules: p.rules(), Sample: &sample, Stale: latest.Stale, Observe: p.observe, Holds: p.engine.Holds(),
		Unproven: accept.Unproven(p.data, &p.config.QueueManager, p.link.Platform()), Lowered: map[string]bool{}, Settled: settled, Service: p.service,
	}
	if d := p.definitions.Load(); d != nil {
		f.QMgr, f.Immovable, f.Nonpersistent = d.QMgr, d.Immovable, d.Nonpersistent
	}
	for _, value := range p.engine.Lowered() {
		if value.Attr != "CLWLUSEQ" { // CLWLUSEQ stays ANY after an operator has raised the rank or priority
			f.Lowered[value.Target.Queue] = !p.observe // in observe mode, lowerings are only simulated
		}
	}
	f.Overruled = map[string]bool{}
	for _, claim := range p.engine.Claims() {
		f.Overruled[claim.Target.Queue] = f.Overruled[claim.Target.Queue] || claim.Foreign
	}
	for _, trip := range p.engine.Tripped() {
		f.Tripped = append(f.Tripped, trip.Situation)
	}
	var out []httpapi.Protection
	for _, q := range protection.Judge(&f) {
		gaps := make([]httpapi.Gap, len(q.Gaps))
		for i, g := range q.Gaps {
			gaps[i] = httpapi.Gap{Reason: string(g.Code), Level: string(g.Level), Text: g.Text, Fix: g.Fix}
		}
		out = append(out, httpapi.Protection{Queue: q.Name, State: string(q.State()), Gaps: gaps})
	}
	return out
}
