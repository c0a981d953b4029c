package rule

import (
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/sample"
)

// Needs are the queues, attributes and groups that the situations of one queue manager use. A
// source can restrict its sample to them.
type Needs struct {
	// Queues are the names and patterns of queues, sorted. Patterns may contain * and ?.
	Queues []string
	// ClusterPatterns are the patterns in Queues under which rules need only the queues that are in a cluster.
	ClusterPatterns []string
	// Aliases are names and patterns under which a queue is protected. If they match an alias, the source must add it
	// to Row.OtherNames, even if no rule watches that alias.
	Aliases []string
	// Indirect are the names and patterns in Queues under which rules watch or expect Row.Indirect queues. Under those in
	// AliasBases they also use the attributes of an alias's base queue.
	Indirect, AliasBases []string
	// Attributes are the queue attributes that formulas, texts, programs and levers
	// use, by their names in formulas, in the order of the documentation.
	Attributes []string
	// UnitAges select the queues whose UOWAGE a rule uses.
	UnitAges []*Watch
	// Readers is set if a formula needs the names of the reading applications.
	Readers bool
	// ReaderNames is set if a rule looks at the readers. Some samples then need their names, to report the last one.
	ReaderNames bool
	// Clustered is set if the instances on other queue managers are needed.
	Clustered bool
	// DisablesPut is set if a rule may disable PUT, and so needs a recent Row.Entrances. The caller sets Lowered while an
	// action is unfinished or a value is changed, because the status then needs them too.
	DisablesPut, Lowered bool
	// Triggers is set if a rule asks whether triggers can fire, and Created if one needs Row.Created.
	Triggers, Created bool
	// Backout is set if a rule needs Row.Backout.
	Backout bool
	// Channels and QMgr are set if situations watch channels or the queue manager.
	Channels, QMgr bool
	// ChannelNames are the names and patterns of the watched channels. Under those in ClientNames, rules also need the
	// status of client connections. Under those in UrgentChannels, they need new values in every sample.
	ChannelNames, ClientNames, UrgentChannels []string
	// DeadQDepth and XmitQDepths are set if rules use DEADQDEPTH or XQMSGSA, which need queues that no rule may name.
	DeadQDepth, XmitQDepths bool
	// Times is set if a rule uses UOWAGE or an age of these groups, which needs the queue manager's time zone.
	Times bool
	// Programs is set if a rule runs programs, which may open queues themselves.
	Programs bool
	// Listeners and HostItem are set if situations watch listeners or the host. Watched lists the names of
	// the watched processes, sorted.
	Listeners, HostItem bool
	Watched             []string
	// Host and Processes are set if formulas use HOST or PROCESSES.
	Host, Processes bool
	// ProcessPatterns lists the arguments of PROCESSES, sorted.
	ProcessPatterns []string
	// Observed describes the part that no acting rule needs.
	Observed ObservedNeeds
}

// ObservedNeeds are the needs of observing rules alone. A source uses them to sample for these rules without
// affecting the acting rules.
type ObservedNeeds struct {
	// Queues are the names and patterns in Needs.Queues that only observing rules have.
	Queues []string
	// Readers is set if these rules need the names of the reading applications.
	Readers bool
	// OnlyClustered is set if only these rules need the other instances, so that no queue may be subscribed to.
	OnlyClustered bool
	// InClusters is set if these rules watch no queue outside of clusters.
	InClusters bool
	// Every is their shortest interval.
	Every time.Duration
	// ActingEvery is the shortest interval of the other rules, or 0 if none of them has an interval.
	ActingEvery time.Duration

	// AlertQueues are the names and patterns of rules that only alert, except those that an acting rule has too. A slow
	// source may read them less often. Observing rules have those in SharedQueues too.
	AlertQueues, SharedQueues []string
	// AlertEvery is the shortest interval of the rules that only alert.
	AlertEvery time.Duration
}

// Needs collects the needs of the situations that run on a queue manager.
func (rs *Set) Needs(qmgr string) Needs {
	n := rs.collectNeeds(qmgr)
	n.addUrgency(rs, qmgr)
	n.ClusterPatterns = rs.clusterPatterns(qmgr)
	observing := slices.DeleteFunc(slices.Clone(rs.Situations), func(s *Situation) bool { return !s.Observe || !s.Runs(qmgr) })
	if len(observing) == 0 {
		return n
	}
	acting, o := rs.Acting().collectNeeds(qmgr), &n.Observed
	o.Queues = slices.DeleteFunc(slices.Clone(n.Queues), func(name string) bool {
		_, found := slices.BinarySearch(acting.Queues, name)
		return found
	})
	o.Readers = rs.Observing().collectNeeds(qmgr).Readers
	o.OnlyClustered = !acting.Clustered
	o.Every = LongestSample
	o.InClusters = !slices.ContainsFunc(observing, func(s *Situation) bool {
		return WatchedGroup(&s.Watch) == sample.GroupQueue && s.Watch.Cluster.Empty()
	})
	for _, s := range observing {
		o.Readers = o.Readers || s.Alert != nil
		if s.Schedule.Every > 0 {
			o.Every = min(o.Every, s.Schedule.Every)
		}
	}
	for _, s := range rs.Situations {
		if every := s.Schedule.Every; !s.Observe && s.Runs(qmgr) && every > 0 && (o.ActingEvery == 0 || every < o.ActingEvery) {
			o.ActingEvery = every
		}
	}
	return n
}

func (rs *Set) collectNeeds(qmgr string) Needs {
	var (
		n    Needs
		uses uint64
	)
	for _, s := range rs.Situations {
		if !s.Runs(qmgr) {
			continue
		}
		for _, m := range HostRefs(s) {
			n.Host = n.Host || m.Kind == "HOST"
			if m.Kind == "PROCESSES" {
				n.Processes, n.ProcessPatterns = true, sortedSet(append(n.ProcessPatterns, m.Arg))
			}
		}
		used := attributesInConditions(s) | attributesInActions(s) | attributesInAlert(s)
		switch WatchedGroup(&s.Watch) {
		case sample.GroupQueue:
			n.Queues = append(n.Queues, s.Watch.Queue.Included()...)
			n.Queues = append(n.Queues, s.Expect...)
			if s.forbidsMoves() {
				n.Aliases = append(n.Aliases, s.Watch.Queue.Included()...)
			}
			if used&sample.UnitAgeBit != 0 {
				n.UnitAges, n.Times = append(n.UnitAges, &s.Watch), true
				used |= sample.QueueTable.Bits("UNCOM")
			}
			n.addIndirect(s, used)
			uses |= used
			n.Readers = n.Readers || slices.ContainsFunc(conditionsOf(s), callsReaders)
			n.Triggers, n.Created = n.Triggers || s.IsAvailability(), n.Created || (s.IsAvailability() && !s.Observe)
			n.Backout = n.Backout || (s.IsAvailability() && !s.Observe)
			usesReaders := s.Formula != nil && formula.InfoOf(s.Formula).UsedAttrs&sample.QueueTable.Bits("IPPROCS") != 0
			n.ReaderNames = n.ReaderNames || s.IsAvailability() || usesReaders
		case sample.GroupChannel:
			n.Channels = true
			n.addChannels(s)
			n.Times = n.Times || used&sample.ChannelTable.Bits("LSTMSGAGE", "CHSTAAGE") != 0
			n.XmitQDepths = n.XmitQDepths || used&sample.ChannelTable.Bits("XQMSGSA") != 0
		case sample.GroupQMgr:
			n.QMgr = true
			if CountsClients(used) {
				n.ClientNames = sortedSet(append(n.ClientNames, "*"))
			}
			n.Times = n.Times || used&sample.QMgrTable.Bits("UPTIME") != 0
			n.DeadQDepth = n.DeadQDepth || used&sample.QMgrTable.Bits("DEADQDEPTH") != 0
		case sample.GroupListener:
			n.Listeners = true
		case sample.GroupProcess:
			n.Processes = true
			n.Watched = append(n.Watched, s.Watch.Other.exact...)
		case sample.GroupHost:
			n.Host, n.HostItem = true, true
		case sample.GroupProbe:
		}
		for _, list := range [2][]Action{s.Actions, s.OnClear} {
			for i := range list {
				uses |= n.addAction(s, &list[i])
			}
		}
	}
	n.ReaderNames = n.ReaderNames && !n.Readers // with Readers every sample has the names
	n.Watched = sortedSet(n.Watched)
	n.Queues = sortedSet(n.Queues)
	if uses&sample.QueueTable.Bits("LGETAGE", "LPUTAGE") != 0 {
		uses |= sample.QueueTable.Bits("MSGAGE") // it shows whether monitoring is on while these times are blank
	}
	for _, a := range sample.QueueTable.Select(uses) {
		if sample.AvailableOnIBMMQ(a) {
			n.Attributes = append(n.Attributes, a.Name)
		}
	}
	n.Clustered = n.Clustered || uses&elsewhereBits() != 0
	return n
}

// clusterPatterns returns Needs.ClusterPatterns.
func (rs *Set) clusterPatterns(qmgr string) []string {
	var inClusters, anywhere []string
	for _, s := range rs.Situations {
		if !s.Runs(qmgr) || WatchedGroup(&s.Watch) != sample.GroupQueue {
			continue
		}
		patterns := slices.DeleteFunc(s.Watch.Queue.Included(), func(name string) bool { return !strings.ContainsAny(name, "*?") })
		if s.Watch.Cluster.Empty() {
			anywhere = append(anywhere, patterns...)
		} else {
			inClusters = append(inClusters, patterns...)
		}
	}
	return slices.DeleteFunc(sortedSet(inClusters), func(pattern string) bool { return slices.Contains(anywhere, pattern) })
}

// Included returns the names and patterns that a list includes.
func (n *Names) Included() []string {
	if n.all {
		return []string{"*"}
	}
	return slices.Concat(n.exact, n.patterns)
}

// addIndirect records the needs of a situation for remote queues and aliases. used has the situation's attributes.
func (n *Needs) addIndirect(s *Situation, used uint64) {
	names := indirectNames(s)
	n.Indirect = append(n.Indirect, names...)
	usesBase := used&^sample.AliasAttrs != 0 || slices.ContainsFunc(conditionsOf(s), usesReadersOrKnown)
	if usesBase && s.Watch.allTypes {
		n.AliasBases = append(n.AliasBases, names...)
	}
}

// addAction records the needs of one action, and returns the attributes that it uses.
func (n *Needs) addAction(s *Situation, a *Action) (uses uint64) {
	switch a.Verb {
	case sample.VerbExec, sample.VerbMQSC:
		n.Programs = n.Programs || a.Verb == sample.VerbExec
	case sample.VerbRedistribute:
		n.Clustered = true
		uses |= sample.QueueTable.Bits("GET", "CLWLUSEQ", "DEFBIND", "UNCOM")
	default:
		if a.Verb.Attr() == "" {
			break
		}
		n.Clustered = true
		uses |= sample.QueueTable.Bits("MAXDEPTH")
		if a.Verb == sample.VerbPut && a.Lowest() {
			n.DisablesPut = true
			uses |= sample.QueueTable.Bits("DEFBIND")
		}
		if WatchedGroup(&s.Watch) != sample.GroupQueue { // the action takes every clustered queue out of the balancing
			n.Queues = append(n.Queues, "*")
		} else if attributesInConditions(s)&readerAttrs != 0 { // UNCOM comes with MSGAGE, which shows a reader that hangs
			uses |= sample.QueueTable.Bits("UNCOM", "MONQ")
		}
	}
	return uses
}

// conditionsOf returns the formula, the recovery and each only_if of a situation.
func conditionsOf(s *Situation) []*formula.Formula {
	list := []*formula.Formula{s.Formula, s.Recovery}
	for _, a := range slices.Concat(s.Actions, s.OnClear) {
		list = append(list, a.OnlyIf)
	}
	return slices.DeleteFunc(list, func(f *formula.Formula) bool { return f == nil })
}

func callsReaders(f *formula.Formula) bool { return formula.InfoOf(f).UsesReaders }

func usesReadersOrKnown(f *formula.Formula) bool { return formula.InfoOf(f).UsesReadersOrKnown }

// attributesInConditions returns the attributes that the conditions of a situation use.
func attributesInConditions(s *Situation) (uses uint64) {
	for _, f := range conditionsOf(s) {
		uses |= formula.InfoOf(f).UsedAttrs
	}
	return uses
}

// attributesInActions returns the attributes that are substituted into a situation's actions.
func attributesInActions(s *Situation) (uses uint64) {
	for _, a := range slices.Concat(s.Actions, s.OnClear) {
		uses |= attributesInTexts(s, a.Value) | attributesInTexts(s, a.Args...)
	}
	return uses
}

// attributesInAlert returns the attributes that are substituted into a situation's alert.
func attributesInAlert(s *Situation) (uses uint64) {
	if s.Alert == nil {
		return 0
	}
	for _, l := range s.Alert.Labels {
		uses |= attributesInTexts(s, l.Value)
	}
	return uses | attributesInTexts(s, s.Alert.Summary, s.Alert.Description, s.Alert.Runbook)
}

func attributesInTexts(s *Situation, texts ...string) (uses uint64) {
	table := sample.TableOf(WatchedGroup(&s.Watch))
	for _, text := range texts {
		uses |= formula.BitsInText(table, text)
	}
	return uses
}
