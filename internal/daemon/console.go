package daemon

import (
	"time"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/console"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// consoleSource implements console.Source.
type consoleSource struct {
	daemon *Daemon
	v6     bool // the queue manager uses the workload algorithm of MQ 6 and 7
}

var _ console.Source = consoleSource{}

// Judgement returns the daemon's current state.
func (s consoleSource) Judgement() *triage.Judgement { return s.daemon.checks.judge.forConsole() }

// ReadJournalBackwards reads the journal backwards, from the newest line to the given time.
func (s consoleSource) ReadJournalBackwards(until time.Time, yield func(line []byte) bool) error {
	if err := s.daemon.checkJournalAnswers(); err != nil {
		return err
	}
	return journal.ReadBack(s.daemon.journalPath(), until, yield)
}

// Timeline returns the latest events of this daemon's incidents.
func (s consoleSource) Timeline() []incident.Event { return s.daemon.checks.incidents.latestEvents() }

// Explain returns the reasons for the state of an item in a situation.
func (s consoleSource) Explain(situation, item string) []situations.Explained {
	return s.daemon.runner.Explain(situation, item)
}

// Progress returns the counters from which the console detects changes. It must be cheap, because the console
// calls it twice a second.
func (s consoleSource) Progress() console.Progress {
	_, failed, sampled, _ := s.daemon.sampling.counter.stats()
	return console.Progress{Sampled: sampled, Failed: failed, Lines: s.daemon.folder.journal.Lines(), Busy: s.daemon.engine.Stats().Running}
}

// Sample returns the last successful sample, or nil.
func (s consoleSource) Sample() *sample.Observation {
	if latest := s.daemon.source.Latest(); latest != nil {
		return latest.Observation
	}
	return nil
}

// Lowered lists the lowered values, or nothing if the daemon only simulates its actions.
func (s consoleSource) Lowered() []decide.Standing {
	if s.daemon.observe {
		return nil
	}
	return s.daemon.engine.Lowered()
}

// Active lists the items in any state except inactive, and those whose verdict changed after the given
// time.
func (s consoleSource) Active(after time.Time) []situations.ItemStatus {
	benign := s.daemon.checks.judge.benignSituations(s.daemon.rules.Load())
	return s.daemon.runner.Changes(after, func(rule *rule.Situation) bool { return !benign[rule] })
}
