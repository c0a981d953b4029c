package situations

import "time"

// Service states whether applications take the messages of a queue instance.
type Service string

// The values of Service. The zero value means that the samples are inconclusive.
const (
	ServiceUnknown  Service = ""
	ServiceServed   Service = "served"
	ServiceUnserved Service = "unserved"
	// ServiceBehind also counts as unserved: the oldest message has waited too long.
	ServiceBehind Service = "behind"
)

// ServiceReport is a daemon's view of its own instance of a queue.
type ServiceReport struct {
	Service Service
	// Growing is set if the depth has risen at the last two samples.
	Growing bool
	// Unsteady is set if the backlog is growing, or one of the last three samples found no reader.
	Unsteady bool
	// State is blank if the samples are inconclusive, and in the reports of earlier releases.
	State ServiceState `json:",omitempty"`
	// Wait is the age of the oldest message of an instance that is behind, and else 0. No edge depends on it, so
	// it is not stored.
	Wait time.Duration `json:"-"`
	// AgeMisleads is set if MSGAGE is that of an old message that does not wait, such as an uncommitted put. Only
	// the instance's own daemon knows it.
	AgeMisleads bool `json:"-"`
	// Polls is set if the reader opens the queue only from time to time.
	Polls bool `json:",omitempty"`
	// Leftovers counts the old messages that no reader asks for. While there are any, MSGAGE shows no wait;
	// only the depth above them does.
	Leftovers int `json:",omitempty"`
}

// PeerReport is the latest report of the daemon that acts for another instance. It is the zero
// value if that daemon is not a peer or has not answered recently.
type PeerReport struct {
	ServiceReport
	Known              bool
	CurDepth, MaxDepth int // MaxDepth is 0 if unknown
	// Withdrawn is set if the queue manager is suspended, or its cluster receivers are stopped.
	Withdrawn bool `json:",omitempty"`
	// No rule decides by the other fields, so they are not stored.
	//
	// Inaction is the reason why that daemon would not act if the instance lost its readers, or "". NoWitness is set if
	// the daemon cannot be a witness either.
	Inaction  string `json:"-"`
	NoWitness bool   `json:"-"`
	// Lowered is set if the daemon has lowered the instance. MayBeLowered is set if it is too old to report that.
	Lowered      bool `json:"-"`
	MayBeLowered bool `json:"-"`
}

// HalfFull reports whether the instance is known to be half full or more.
func (p *PeerReport) HalfFull() bool { return p.MaxDepth > 0 && 2*p.CurDepth >= p.MaxDepth }

// Service reports whether the local instance of a queue was served at the last sample. Only availability
// rules in version 2 rule files look at gets and message ages. Without such a rule, a queue is served while
// an application can get from it. Observing rules do not count, because the peers act on the report.
func (r *Runner) Service(queue string) ServiceReport {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.evaluator.service(queue)
}

func (ev *evaluator) service(queue string) ServiceReport {
	i, found := ev.search(QueueItem(queue))
	if !found || ev.samples.failures > 0 {
		return ServiceReport{}
	}
	var report ServiceReport
	for _, it := range ev.slots[i].items {
		if f := it.existingTracker(); f != nil && it.situation.isIdleSituation() && !it.situation.Observe {
			report.Growing = f.newest.depthRises >= backlogRises
			if it.situation.checksService() {
				if it.verdict != Unknown && it.verdict != Gone {
					a := &f.newest
					report.Service, report.State, report.Polls, report.Leftovers = a.service(), a.state, a.emptiesByPolling(), a.Leftovers
					report.Unsteady = report.Growing || a.samplesUntilSteady > 0
					report.AgeMisleads = a.latest.oldestAge-a.wait >= it.situation.MaxWait/4
					if a.state == StateBehind {
						report.Wait = a.wait.Truncate(time.Second)
					}
				}
				return report
			}
		}
	}
	if row := ev.lastRow(ev.slots[i]); row != nil {
		var e evaluation
		e.load(row, 0)
		if current, ok := readQueueValues(&e, ev.samples.at); ok {
			a := assess(&assessment{}, &current, 0)
			report.Service, report.State = a.service(), a.state
		}
	}
	return report
}
