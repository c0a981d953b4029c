package backend

import (
	"maps"
	"slices"
	"time"

	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/internal/backend/presence"
	"github.com/situationd/situationd/situations"
)

// maxPulseNames limits the commands of one pulse.
const maxPulseNames = 4

// pulseState is the memory of the pulses on one connection. Source.turn guards it.
type pulseState struct {
	queues map[string]*pulsedQueue // by local queue
	names  []string                // the exact and generic names that cover them
	wants  *Wants                  // the rules that names was computed for
	woken  map[string]bool         // the local queues that need a sample

	lastAt       time.Time // when the last pulse began
	inputModesAt time.Time
	debt         time.Duration // see debtInstalment
	longPauses   int

	checkAt  time.Time // when the conditions are checked again
	obstacle *PulseObstacle
}

type pulsedQueue struct {
	maxWait time.Duration
	reader  presence.Reader
}

// selectPulsed updates the queues of the pulses after a sample. It keeps what is known of their readers.
func (s *Source) selectPulsed() {
	wants, p := s.wants.Load(), &s.pulse
	if wants.Watchers == nil {
		return
	}
	maxWaits := pulsedQueues(s.rows, wants.Watchers)
	changed := wants != p.wants || len(maxWaits) != len(p.queues)
	queues := make(map[string]*pulsedQueue, len(maxWaits))
	for name, maxWait := range maxWaits {
		q := p.queues[name]
		if q == nil {
			q, changed = &pulsedQueue{}, true
		}
		q.maxWait = maxWait
		queues[name] = q
	}
	p.queues, p.wants = queues, wants
	if !changed {
		return
	}
	if names := pulseNames(s.rows, wants.Watchers); !slices.Equal(names, p.names) {
		p.names, p.checkAt = names, time.Time{}
	}
}

// quickRule returns the rule that acts on the pulses of a queue, or nil. A triggered queue has no reader while it is idle.
func quickRule(row *situations.Row, watchers func(*situations.Row) []*situations.Situation) *situations.Situation {
	if row.Triggered() {
		return nil
	}
	list := watchers(row)
	if i := slices.IndexFunc(list, func(s *situations.Situation) bool { return s.Quick }); i >= 0 {
		return list[i]
	}
	return nil
}

// pulsedQueues returns the local queues that need a pulse, each with the longest max_wait of its names.
func pulsedQueues(rows []situations.Row, watchers func(*situations.Row) []*situations.Situation) map[string]time.Duration {
	maxWaits := map[string]time.Duration{}
	for i := range rows {
		if rule := quickRule(&rows[i], watchers); rule != nil {
			maxWaits[rows[i].Base] = max(maxWaits[rows[i].Base], rule.MaxWait)
		}
	}
	return maxWaits
}

// pulseNames returns the narrowest names that cover the pulsed queues: at most one for each name or pattern of their
// rules, and at most maxPulseNames.
func pulseNames(rows []situations.Row, watchers func(*situations.Row) []*situations.Situation) []string {
	bases, rules := map[string]bool{}, map[*situations.Situation]bool{}
	for i := range rows {
		if rule := quickRule(&rows[i], watchers); rule != nil {
			bases[rows[i].Base] = true
			rules[rule] = true
		}
	}
	var patterns []string
	for rule := range rules {
		patterns = append(patterns, rule.Watch.Queue.Included()...)
	}
	slices.Sort(patterns)
	return ibmmq.Generic(slices.Collect(maps.Keys(bases)), min(len(slices.Compact(patterns)), maxPulseNames))
}

// namesFor returns the names with which to inquire about some pulsed queues. They cover no more than the pulse does.
func (p *pulseState) namesFor(queues []string) []string {
	if len(queues) <= len(p.names) {
		return slices.Sorted(slices.Values(queues))
	}
	var names []string
	for _, name := range p.names {
		covered := slices.DeleteFunc(slices.Clone(queues), func(queue string) bool { return !ibmmq.Covers(name, queue) })
		names = append(names, ibmmq.Generic(covered, 1)...)
	}
	return names
}

// forgetReaders discards the findings of the pulses, because nobody has watched the readers since.
func (p *pulseState) forgetReaders() {
	if p.lastAt.IsZero() {
		return
	}
	for _, q := range p.queues {
		q.reader = presence.Reader{}
	}
	p.lastAt, p.woken = time.Time{}, nil
}

// withMarks returns the rows with the findings of the pulses. It copies the rows before it changes one.
func (p *pulseState) withMarks(rows []situations.Row) []situations.Row {
	copied := false
	for i := range rows {
		q := p.queues[rows[i].Base]
		if q == nil || slices.Contains(rows[i].Missing, "IPPROCS") {
			continue
		}
		marks := q.reader.Sample(len(rows[i].Readers) > 0)
		if marks == (situations.PulseMarks{}) {
			continue
		}
		if !copied {
			rows, copied = slices.Clone(rows), true
		}
		rows[i].Pulse = marks
	}
	return rows
}
