package situations

import (
	"slices"
	"time"

	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/situations/yamlfile"
)

// File is the name and content of one rule file.
type File = yamlfile.File

// RuleSet has the checked and compiled rules of all rule files of a daemon. Immutable.
type RuleSet struct {
	// Situations in the order of the files. An availability rule appears as the situation NAME.idle. In a
	// version 1 rule file it has a second situation, NAME.read.
	Situations []*Situation
	Probes     []Probe
	Files      []string
	// Revision is a digest of the texts: equal texts have equal revisions.
	Revision string
	zone     *time.Location // time zone of the first file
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
	Formula      *Formula
	Recovery     *Formula // nil: recovered when the formula is false
	For          Persistence
	ClearFor     Persistence
	Served       Served // when readers are expected
	Actions      []Action
	OnClear      []Action
	Alert        *Alert
	Until        Until
	Maintenance  []Window
	Guard        GuardLimits
	// Expect are the queues that must exist.
	Expect []string
	// MaxWait is the longest allowed wait, 0 if the rule sets none.
	MaxWait time.Duration
	// RenamedFrom is the name whose state the situation takes over, else empty.
	RenamedFrom string
	// Availability is the name of the availability rule that this situation came from, else empty.
	Availability string
	// Version is the version of the file.
	Version int
	// IgnoreBehind is set by `behind: ignore`: an instance whose messages wait too long still counts as
	// served.
	IgnoreBehind bool
	// FlapMemory is set only for the situation NAME.idle of an availability rule. If the instance is lowered
	// again within FlapMemory of being restored, ClearFor doubles. It grows to at most FlapMemory.
	FlapMemory   time.Duration
	File         string
	Line, Column int

	// Positions in the file, for the checks across situations.
	doc         *yamlfile.Document
	nameNode    *yaml.Node
	formulaNode *yaml.Node
	// These nodes are nil if the key is absent.
	recoveryNode, untilNode, renamedNode *yaml.Node
	actionNodes                          []*yaml.Node
	clearNodes                           []*yaml.Node
	lever                                Lever
	usesStandards                        bool // at least one setting is a default from Standards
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

// Watch selects the items of a situation.
type Watch struct {
	Group   Group // empty: queues
	Queue   Names
	Channel Names
	QMgr    Names
	Other   Names // listeners, processes, hosts, or PROBE/ITEM for probes
	Cluster Names // empty matches any item, clustered or not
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
func (rs *RuleSet) NeverRedistribute(qmgr string, row *Row) bool {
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
func (rs *RuleSet) Watches(qmgr string, g Group) bool {
	return slices.ContainsFunc(rs.Situations, func(s *Situation) bool { return s.Runs(qmgr) && s.Watch.group() == g })
}

// TakesAway reports whether the situation may take a queue's instance out of the balancing without
// watching the queue. It can do that by suspending the queue manager or changing its channel.
// Samples must then include the other instances too.
func (s *Situation) TakesAway(row *Row) bool {
	if s.Watch.group() == GroupQueue || len(row.Clusters) == 0 || row.System {
		return false
	}
	for _, list := range [2][]Action{s.Actions, s.OnClear} {
		if slices.ContainsFunc(list, func(a Action) bool { return a.Verb.Attr() != "" }) {
			return true
		}
	}
	return false
}
