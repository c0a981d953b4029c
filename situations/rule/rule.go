package rule

import (
	"math"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/sample"
)

// Set has the checked and compiled rules of all rule files of a daemon. Immutable.
type Set struct {
	// Situations in the order of the files. An availability rule appears as the situation NAME.idle.
	Situations []*Situation
	Probes     []Probe
	Files      []string
	// Revision is a digest of the texts: equal texts have equal revisions.
	Revision string
	// Flaws are the errors of rules that can never do what they say. Such a rule still runs, because a part of it may work.
	Flaws []yamlfile.Problem
	zone  *time.Location // time zone of the first file
}

// Situation is one rule, checked and compiled. Immutable.
type Situation struct {
	Name        string
	Description string
	Enabled     bool
	// Observe is set by `observe: true`: the rule journals what it would do, and changes nothing.
	Observe  bool
	Watch    Watch
	Schedule Schedule
	// Distribution names the queue managers on which the situation runs.
	Distribution Names
	FirstItem    bool // act_on: first_item
	ActAgain     ActAgain
	Formula      *formula.Formula
	Recovery     *formula.Formula // nil: recovered when the formula is false
	For          Persistence
	ClearFor     Persistence
	// NeedsChange is set if the formula is false while the values stay as at the last scheduled sample.
	NeedsChange bool
	Served      Calendar // when readers are expected
	During      Calendar // outside these hours the situation is false
	Actions     []Action
	OnClear     []Action
	Alert       *Alert
	Until       Until
	Maintenance Calendar // an empty one means none
	Guard       GuardLimits
	// Expect are the queues that must exist.
	Expect []string
	// MaxWait is the longest allowed wait, 0 if the rule sets none.
	MaxWait time.Duration
	// RenamedFrom is the name whose state the situation takes over, else empty.
	RenamedFrom string
	// Availability is the name of the availability rule that this situation came from, else empty.
	Availability string
	// IgnoreBehind is set by `behind: ignore`: an instance whose messages wait too long still counts as
	// served.
	IgnoreBehind bool
	// Quick is set for an availability rule that states none of sample, for and clear_for. It acts on
	// Row.Pulse.
	Quick bool
	// FlapMemory is set only for the situation NAME.idle of an availability rule. If the instance is lowered
	// again within FlapMemory of being restored, ClearFor doubles. It grows to at most FlapMemory.
	FlapMemory   time.Duration
	File         string
	Line, Column int

	lever sample.Lever
}

// ActAgain controls whether an open situation acts more than once.
type ActAgain struct {
	EverySample bool
	After       time.Duration // repeat after this time; with 0, act again only after the condition was false
}

// Persistence is how long a condition must stay true, as a number of samples or a duration.
type Persistence struct {
	Samples  int // at least 1
	Duration time.Duration
}

// Until closes an open situation even though its condition is still true. The situation can open again once
// its formula was false. One without actions also opens again when the other situation clears.
type Until struct {
	Situation string        // end when this situation is open for the same queue; empty for none
	After     time.Duration // end after being open this long; 0 for no limit
}

func (u *Until) isEmpty() bool { return u.Situation == "" && u.After == 0 }

func (u *Until) toYAML() string {
	var parts []string
	if u.Situation != "" {
		parts = append(parts, "situation: "+yamlText(u.Situation))
	}
	if u.After > 0 {
		parts = append(parts, "after: "+yamlfile.FormatDuration(u.After))
	}
	return "{" + strings.Join(parts, ", ") + "}"
}

// Alert is the alert that is sent while a situation is open.
type Alert struct {
	Severity    string
	Summary     string
	Description string
	Runbook     string
	Labels      []Label // sorted by name
}

// Label is one label of an alert.
type Label struct{ Name, Value string }

// Runs reports whether the situation is sampled on this queue manager.
func (s *Situation) Runs(qmgr string) bool {
	return s.Enabled && s.Distribution.Match(qmgr)
}

// Acts reports whether the situation has any action.
func (s *Situation) Acts() bool { return len(s.Actions)+len(s.OnClear) > 0 }

// Claims is the key under which the situation's actions record original values, or empty if
// they record none.
func (s *Situation) Claims() string {
	for _, list := range [2][]Action{s.Actions, s.OnClear} {
		for i := range list {
			if list[i].Claim {
				return list[i].ClaimKey(Key{Situation: s.Name}).Situation
			}
		}
	}
	return ""
}

// NeverRedistribute reports whether a rule sets `redistribute: never` for this queue, which
// overrides every other rule. Observing rules do not count.
// The rule may watch the queue under any of its names.
func (rs *Set) NeverRedistribute(qmgr string, row *sample.Row) bool {
	return slices.ContainsFunc(rs.Situations, func(s *Situation) bool { return s.forbidsMoves() && s.Runs(qmgr) && s.Watch.matchesAnyName(row) })
}

func (s *Situation) forbidsMoves() bool {
	for i := range s.Actions {
		if s.Actions[i].Never {
			return !s.Observe
		}
	}
	return false
}

// Watches reports whether any situation on a queue manager watches items of a group.
func (rs *Set) Watches(qmgr string, g sample.Group) bool {
	return slices.ContainsFunc(rs.Situations, func(s *Situation) bool { return s.Runs(qmgr) && WatchedGroup(&s.Watch) == g })
}

// TakesAway reports whether the situation may take a queue's instance out of the balancing without
// watching the queue. It can do that by suspending the queue manager or changing its channel.
// Samples must then include the other instances too.
func (s *Situation) TakesAway(row *sample.Row) bool {
	if WatchedGroup(&s.Watch) == sample.GroupQueue || len(row.Clusters) == 0 || row.System {
		return false
	}
	for _, list := range [2][]Action{s.Actions, s.OnClear} {
		if slices.ContainsFunc(list, func(a Action) bool { return a.Verb.Attr() != "" }) {
			return true
		}
	}
	return false
}

// Add appends a situation to rules that are being loaded. lever is the attribute that its actions lower.
func Add(rs *Set, s *Situation, lever sample.Lever) {
	s.lever = lever
	rs.Situations = append(rs.Situations, s)
}

// Zone returns the time zone of the first rule file, or nil if there is none.
func Zone(rs *Set) *time.Location { return rs.zone }

// SetZone sets the time zone of rules that are being loaded.
func SetZone(rs *Set, zone *time.Location) { rs.zone = zone }

// LeverOf returns the attribute that the situation's actions lower.
func LeverOf(s *Situation) sample.Lever { return s.lever }

// Acting returns the rules without those that only observe.
func (rs *Set) Acting() *Set { return rs.subset(false) }

// Observing returns only the rules that have `observe: true`.
func (rs *Set) Observing() *Set { return rs.subset(true) }

func (rs *Set) subset(observe bool) *Set {
	out := *rs
	out.Situations = slices.DeleteFunc(slices.Clone(rs.Situations), func(s *Situation) bool { return s.Observe != observe })
	return &out
}

// Known returns the situation with a name, or the situations of the availability with that name. If
// there is none, it returns the most similar name.
func (rs *Set) Known(name string) (found []*Situation, similar string) {
	var names []string
	for _, s := range rs.Situations {
		if s.Name == name || s.Availability == name {
			found = append(found, s)
		}
		names = append(names, s.Name)
	}
	if len(found) == 0 {
		slices.Sort(names)
		similar = yamlfile.Nearest(name, names)
	}
	return found, similar
}

// HostRefs returns the host and probe values that the formula and the recovery use.
func HostRefs(s *Situation) []formula.HostRef {
	list := formula.InfoOf(s.Formula).HostRefs
	if s.Recovery != nil {
		list = slices.Concat(list, formula.InfoOf(s.Recovery).HostRefs)
	}
	return list
}

// ReferencedSituations returns the situations that the formula and the recovery refer to.
func ReferencedSituations(s *Situation) []string {
	list := formula.InfoOf(s.Formula).Situations
	if s.Recovery != nil {
		list = append(list[:len(list):len(list)], formula.InfoOf(s.Recovery).Situations...)
	}
	return list
}

// UsedAttrs returns the attributes that the formula and the recovery use.
func UsedAttrs(s *Situation) uint64 {
	used := formula.InfoOf(s.Formula).UsedAttrs
	if s.Recovery != nil {
		used |= formula.InfoOf(s.Recovery).UsedAttrs
	}
	return used
}

// DependsOnClock reports whether the situation is meant for certain times.
func DependsOnClock(s *Situation) bool {
	return !s.During.IsEmpty() || s.IsCronRule()
}

// LongestSampleGap is the longest time without a sample while a rule has a cron line. Its delayed actions need
// samples long before its next time.
const LongestSampleGap = time.Minute

// FormulaPatience is how long a sample may take for a formula, however short its interval is.
const FormulaPatience = 10 * time.Second

// MaxSampleAge returns the age above which a sample decides nothing for the situation.
func (s *Situation) MaxSampleAge(sampleInterval time.Duration) time.Duration {
	if s.Availability != "" { // its measurements depend on the interval
		return 2 * sampleInterval
	}
	return max(2*sampleInterval, FormulaPatience)
}

// IsCronRule reports whether s is a custom rule with a cron line.
func (s *Situation) IsCronRule() bool { return s.Schedule.Cron != "" && !s.IsAvailability() }

// ActionInterval returns the unit of the actions' waits, such as dwell and the pause between moves.
func (s *Situation) ActionInterval(sampleInterval time.Duration) time.Duration {
	countsOwnSamples := s.Guard.DwellSet && s.Guard.Dwell.Samples > 0
	if s.IsCronRule() && !countsOwnSamples {
		return LongestSampleGap
	}
	return sampleInterval
}

// RunsWhileDown reports whether a failed sample can have the values that decide the situation. It is then also
// evaluated while its queue manager does not answer.
func (s *Situation) RunsWhileDown() bool {
	switch WatchedGroup(&s.Watch) {
	case sample.GroupProcess, sample.GroupProbe, sample.GroupHost:
		return true
	case sample.GroupQMgr:
		used := formula.InfoOf(s.Formula).UsedAttrs &^ sample.QMgrTable.Bits("QMGR")
		isAboutHost := used == 0 && len(HostRefs(s)) > 0
		return isAboutHost || used&sample.QMgrTable.Bits("STATUS") != 0
	default:
		return false
	}
}

// TimeToOpen returns the longest time from the start of a condition until the situation opens.
func TimeToOpen(s *Situation) time.Duration {
	interval := s.Schedule.longestInterval()
	if s.For.Duration > 0 {
		return s.For.Duration + interval
	}
	samples := time.Duration(max(s.For.Samples, 1))
	return min(interval, math.MaxInt64/4/samples) * samples // without an overflow
}
