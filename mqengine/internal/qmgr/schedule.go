package qmgr

import (
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/mqengine/internal/repository"
)

// schedule tracks when clusterTick must next run for the repository and the channels.
type schedule struct {
	pending  bool // clusterTick has to run at the end of this Step
	deadline time.Time
	known    bool // deadline is up to date
	// channels is no later than the deadline of any channel. Only channelTick advances it, so that other
	// events need not scan every channel.
	channels time.Time
}

// clusterRecord buffers a stored cluster or channel record for clusterStart. It returns false for other keys.
func (m *Machine) clusterRecord(key string, value []byte) bool {
	if !strings.HasPrefix(key, repository.Prefix) && !strings.HasPrefix(key, channelPrefix) {
		return false
	}
	m.member.records = append(m.member.records, restored{key, slices.Clone(value)})
	return true
}

// clusterStart runs once at the start, after all objects and messages are restored.
func (m *Machine) clusterStart(fx *Effects) {
	m.member.repo = repository.New(m.catalog.name, m.catalog.qmid)
	m.resolver.balance = newBalance(m.catalog.cfg.BalanceByQueue)
	m.member.stale, m.member.lost = map[string]bool{}, map[string]bool{}
	m.channels.init()
	m.member.revision = 1
	for _, r := range m.member.records {
		if err := m.restoreCluster(fx.now, r); err != nil {
			// Skip an unreadable record. The full repositories still have the records of other queue managers,
			// and local ones are published again. An unsent command is lost.
			fx.Log = append(fx.Log, LogEntry{ID: "AMQ9422E", Text: "Repository manager error: " + err.Error()})
		}
	}
	m.member.records = nil
	m.queues.restoreFailedGets(m.channels.records[failedGetsKey])
	m.member.repo.Begin(m.member.membership())
	m.channels.restoreChannels(fx)
	m.member.withRepository(fx, func(rx *repository.Effects) { m.member.repo.SetMembership(fx.now, m.member.membership(), rx) })
	m.member.publishQueues(fx)
	m.member.withRepository(fx, func(rx *repository.Effects) {
		m.member.repo.CatchUp(fx.now, uint64(fx.now.UnixNano())^m.catalog.cfg.IDSeed, rx)
	})
	m.channels.restartChannels(fx)
	m.schedule.later()
	m.clusterTick(fx)
}

func (m *Machine) restoreCluster(now time.Time, r restored) error {
	if cluster, ok := strings.CutPrefix(r.key, delayedPrefix); ok {
		m.member.restoreDelayed(now, cluster, r.value)
		return nil
	}
	if strings.HasPrefix(r.key, unsentPrefix) {
		return m.member.restoreUnsent(r)
	}
	if cluster, ok := strings.CutPrefix(r.key, lostPrefix); ok {
		m.member.lost[cluster] = true
		return nil
	}
	if _, err := m.member.repo.Restore(r.key, r.value); err != nil {
		return err
	}
	if key, ok := strings.CutPrefix(r.key, channelPrefix); ok {
		m.channels.records[key] = r.value
	}
	return nil
}

// clusterDeadline returns when clusterTick is next due, or zero for never. If work is pending, it returns
// a time in the past.
func (m *Machine) clusterDeadline() time.Time {
	if m.member.repo == nil {
		return time.Time{}
	}
	if m.schedule.pending {
		return time.Unix(0, 1)
	}
	if !m.schedule.known {
		m.schedule.deadline = earlier(m.member.repo.NextDeadline(), m.schedule.channels)
		m.schedule.deadline = earlier(m.schedule.deadline, m.member.nextChange())
		if len(m.member.unsent)+len(m.member.lost) > 0 {
			m.schedule.deadline = earlier(m.schedule.deadline, m.member.unsentAt)
		}
		m.schedule.known = true
	}
	return m.schedule.deadline
}

func earlier(a, b time.Time) time.Time {
	if a.IsZero() || (!b.IsZero() && b.Before(a)) {
		return b
	}
	return a
}

// clusterTick handles the cluster and channel deadlines that are due, and the work deferred to the end
// of this Step.
func (m *Machine) clusterTick(fx *Effects) {
	if m.member.repo == nil {
		return
	}
	if d := m.member.repo.NextDeadline(); !d.IsZero() && !d.After(fx.now) {
		m.member.withRepository(fx, func(rx *repository.Effects) { m.member.repo.Tick(fx.now, rx) })
	}
	m.member.applyDue(fx)
	m.member.sendUnsent(fx)
	if passed(m.schedule.channels, fx.now) {
		m.channels.channelTick(fx)
	}
	for rounds := 0; m.schedule.pending && rounds < maxRounds; rounds++ {
		m.schedule.pending = false
		m.resolver.checkSources(fx)
		m.resumeAnswered(fx)
		m.channels.runDirty(fx)
		m.channels.reallocateSome(fx)
	}
	m.schedule.known = false
}

// maxRounds limits the rounds of deferred work in one Step. The next Step does the rest.
const maxRounds = 16

// channelAt registers a channel's new deadline.
func (s *schedule) channelAt(at time.Time) { s.channels, s.known = earlier(s.channels, at), false }

// later schedules clusterTick for the end of this Step.
func (s *schedule) later() { s.pending, s.known = true, false }

func (m *Machine) resumeAnswered(fx *Effects) {
	names := m.member.answered
	m.member.answered = nil
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		m.sessions.resumeOpens(fx, name)
		if name == "" { // catching up has ended
			m.channels.rerouteBlocked(fx.now)
		}
	}
}
