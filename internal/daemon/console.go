package daemon

import (
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/internal/console"
	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/internal/judgement"
	"github.com/situationd/situationd/situations"
)

// consoleSource implements console.Source.
type consoleSource struct {
	daemon *Daemon
	v6     bool // the queue manager uses the workload algorithm of MQ 6 and 7
}

var _ console.Source = consoleSource{}

// Facts returns a copy of the current state of the daemon's parts.
func (s consoleSource) Facts() judgement.Facts {
	d := s.daemon
	f := s.factsWith(d.runner.Snapshot(), d.engine.Snapshot())
	if latest := d.source.Latest(); latest != nil {
		f.Sample, f.Queues = latest.Observation, d.queueStatus(latest, f.At, func(*situations.Row) bool { return true })
	}
	return f
}

// BriefFacts is Facts without the items that are certainly normal. Copying their values is most of the cost of
// Facts.
func (s consoleSource) BriefFacts() judgement.Facts {
	d, omitted := s.daemon, 0
	engine := d.engine.Snapshot()
	runner := d.runner.Unsettled(func(k situations.Key) bool {
		_, acting := engine.Items[k]
		if !acting {
			omitted++
		}
		return acting
	})
	f := s.factsWith(runner, engine)
	f.OmittedItems = omitted
	return f
}

// Protection returns the verdicts on all watched queues.
func (s consoleSource) Protection() []httpapi.Protection {
	d := s.daemon
	return d.checks.protector.current(nil, d.settledItems(d.engine.Snapshot().Items))
}

// factsWith adds the state of the other parts to that of the runner and the engine.
func (s consoleSource) factsWith(runner situations.Status, engine actions.Snapshot) judgement.Facts {
	d, now := s.daemon, time.Now()
	f := judgement.Facts{
		At: now, Started: d.started, QMgr: d.qmgr, Version: d.version.Version, Observe: d.observe, Standby: d.link.Standby(), V6: s.v6,
		Runner: runner, Next: d.runner.Next(), Rules: d.rules.Load(), Reload: d.reloads.lastError(), ReloadSince: d.reloads.failingSince(),
		Actions: engine, Blocked: d.engine.Blocked(now), Holds: d.engine.Holds(), Tripped: d.engine.Tripped(),
		Lowered: d.engine.Lowered(), Journal: d.folder.journal.Ready(), Lines: d.folder.journal.Lines(), Alertmanagers: len(d.config.Alertmanagers),
	}
	f.Warnings, f.Checks, f.LastReader = d.checks.warnings.current(), d.checks.doctor.current(), d.sampling.lastReaders.of
	f.Drain = actions.DrainsOf(d.engine).Current()
	f.DrainCounts = d.server.drainer.Counts(f.Drain)
	f.Way = d.checks.way.report.Load()
	f.OnIBM = d.features.Careful
	f.DaemonFile = absolutePath(d.config.Path)
	if !d.features.Messages {
		f.CannotMove = string(d.config.QueueManager.Connect)
	}
	if latest := d.source.Latest(); latest != nil {
		f.Sample = latest.Observation
		addOtherInstances(&f, d.peers)
	}
	f.ReadersAskedAt, _ = d.checks.alerts.hung.current()
	if since, err := d.checks.disk.current(); err != nil {
		f.Storage = judgement.Fault{Text: err.Error(), Since: since}
	}
	return f
}

// ReadJournalBackwards reads the journal backwards, from the newest line to the given time.
func (s consoleSource) ReadJournalBackwards(until time.Time, yield func(line []byte) bool) error {
	return journal.ReadBack(s.daemon.journalPath(), until, yield)
}

// Explain returns the reasons for the state of an item in a situation.
func (s consoleSource) Explain(situation, item string) []situations.Explained {
	return s.daemon.runner.Explain(situation, item)
}

// Pulse returns the counters from which the console detects changes. It must be cheap, because the console
// calls it twice a second.
func (s consoleSource) Pulse() console.Pulse {
	_, failed, sampled, _ := s.daemon.sampling.counter.stats()
	return console.Pulse{Sampled: sampled, Failed: failed, Lines: s.daemon.folder.journal.Lines(), Busy: s.daemon.engine.Stats().Running}
}

// Sample returns the last successful sample, or nil.
func (s consoleSource) Sample() *situations.Observation {
	if latest := s.daemon.source.Latest(); latest != nil {
		return latest.Observation
	}
	return nil
}

// Lowered lists the lowered values, or nothing if the daemon only simulates its actions.
func (s consoleSource) Lowered() []actions.Standing {
	if s.daemon.observe {
		return nil
	}
	return s.daemon.engine.Lowered()
}

// Active lists the items in any state except inactive, and those whose verdict changed after the given
// time.
func (s consoleSource) Active(after time.Time, wanted func(*situations.Situation) bool) []situations.ItemStatus {
	return s.daemon.runner.Changes(after, wanted)
}
