package availability

import (
	"slices"
	"time"

	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/presence"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// Rule has the settings of an availability rule that its decisions depend on.
type Rule struct {
	Limits
	// Overdue is the length of an outage from which the rule alerts and moves the messages.
	Overdue time.Duration
	Lever   sample.Lever
	// ByPriority is set if the rule lowers CLWLPRTY. The other levers have guards that require a served instance.
	ByPriority   bool
	AllowsLast   bool
	OnlyObserves bool
	// Moves is set if the rule moves messages, and MovesBacklog if it also does so beside a connected reader.
	Moves, MovesBacklog bool
	// Quick is set if the rule states no times of its own, and so acts on the pulse. MovesEarly is its key `early`.
	Quick, MovesEarly bool
	// MovesToIdle is the key `to_idle` of a quick rule.
	MovesToIdle bool
	// MaxJob is the key `max_job` of such a rule, or 0.
	MaxJob time.Duration
}

// RuleOf returns the settings of the situation NAME.idle of an availability rule.
func RuleOf(s *rule.Situation) Rule {
	lower := &s.Actions[0]
	r := Rule{
		Limits:       LimitsOf(s.MaxWait, s.IgnoreBehind),
		Overdue:      rule.OverdueAfter(s),
		Lever:        lower.Assumed(rule.LeverOf(s)),
		ByPriority:   lower.Verb == sample.VerbPriority,
		AllowsLast:   s.Guard.AllowsLast(lower),
		OnlyObserves: s.Observe,
		Quick:        s.Quick,
	}
	if i := slices.IndexFunc(s.Actions, movesMessages); i >= 0 {
		r.Moves = true
		r.MovesBacklog = s.Actions[i].Backlog
		r.MovesEarly = s.Quick && s.Actions[i].Early
		r.MovesToIdle = s.Quick && s.Actions[i].ToIdle
		if r.MovesToIdle && s.Actions[i].BackedOutOnce {
			r.BackoutWait = presence.IdleWait(s.MaxWait)
		}
		if job := s.Actions[i].MaxJob; job > 0 && r.MovesToIdle {
			r.MaxJob = job
			r.BackoutWait = min(r.BackoutWait, job)
		}
	}
	return r
}

// BySamplesOnly returns the rule without the decisions that release 0.4.0 lacked, for rule tests that do not ask for them.
func (r Rule) BySamplesOnly() Rule {
	r.Quick = false
	r.MovesEarly = false
	r.MovesToIdle = false
	r.MaxJob = 0
	r.BackoutWait = 0
	r.HalfFullCounts = false
	return r
}

func movesMessages(a rule.Action) bool { return a.Verb == sample.VerbRedistribute && !a.Never }

// Sample is one sample of one instance, with the circumstances that the rule's decisions depend on.
type Sample struct {
	Reading
	Row *sample.Row
	// Scheduled is false for an extra sample. DueAt is the time for which the sample was scheduled, or else At.
	Scheduled bool
	DueAt     time.Time
	// Interval is the time between two scheduled samples.
	Interval time.Duration
	// ReadersExpected is false outside the rule's served hours.
	ReadersExpected bool
	// Suspected is set from the first sample that finds a problem until the restore, and Confirmed once the situation is open.
	Suspected, Confirmed bool
}

// slack is added to a time that is measured in samples, because the interval may not divide it exactly.
func (s *Sample) slack() time.Duration { return s.Interval / 10 }

// shortestGap is the least time between two samples that the rule requests.
func (s *Sample) shortestGap() time.Duration { return s.Interval / 5 }

// isNextAfter reports whether no scheduled sample lies between an earlier reading and this one.
func (s *Sample) isNextAfter(earlier *Reading) bool {
	return s.At.Sub(earlier.At).Abs() < s.Interval+s.Interval/2
}

// isComparableWith reports whether an earlier reading is recent enough to show what has changed.
func (s *Sample) isComparableWith(earlier *Reading) bool {
	gap := s.At.Sub(earlier.At)
	return gap >= 0 && gap <= (formula.MaxGapIntervals+1)*s.Interval
}
