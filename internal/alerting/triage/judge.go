package triage

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// State is the state of an item as people see it.
type State string

// The states, worst first.
const (
	StateFailed  State = "failed"  // open, and the last attempt failed
	StateHeld    State = "held"    // open, and a guard blocks the action
	StateOpen    State = "open"    // open, and no action is left to try, or messages are stranded
	StateUnknown State = "unknown" // no verdict
	StatePending State = "pending" // not confirmed, or about to act
	StateHandled State = "handled" // open, and its actions are done or running
	StateNormal  State = "normal"
)

// States lists the states in order.
var States = []State{StateFailed, StateHeld, StateOpen, StateUnknown, StatePending, StateHandled, StateNormal}

// Group is a list on the overview. Each item is in exactly one.
type Group string

// The groups, in the order of the overview's counts.
const (
	GroupNeedsYou       = Group(apitype.ConditionNeedsYou)
	GroupHandled        = Group(apitype.ConditionHandled)
	GroupPending        = Group(apitype.ConditionPending)
	GroupObserved       = Group(apitype.ConditionObserved) // open under a rule that only observes, and no message is stranded
	GroupNoted    Group = "noted"                          // open, but only a planned window or an informational rule
	GroupUnknown        = Group(apitype.ConditionUnknown)
	GroupNormal         = Group(apitype.ConditionNormal)
)

// Groups lists the groups in order.
var Groups = []Group{GroupNeedsYou, GroupHandled, GroupPending, GroupObserved, GroupUnknown, GroupNoted, GroupNormal}

// Item is one item of one situation with its state.
type Item struct {
	*situations.ItemStatus
	Rule          *rule.Situation
	Row           *sample.Row       // from the last successful sample; nil if the item was not in it
	Action        actions.ItemState // the current action; its Intent is "" if there is none
	State         State
	Group         Group
	Messages      int // the number of messages that wait for the item
	MessagesKnown bool
	Benign        bool // see IsBenign
	// Waiting is the number of messages on the queue if it is unserved or doubtful, else 0.
	Waiting int
	// Late is set if a message has waited longer than the rule's max_wait or expired unread, or a formula has left a
	// suspect for a minute, or messages have waited as long beside its undone lowering.
	Late bool

	rank      int // sort key, by group and state
	fault     incident.Fault
	diagnosis *diagnosis // nil unless the item is part of an incident
	stranded  *stranding // set if the waiting messages will not be moved
	// readerTakes is set if the messages do not move, but a slow reader may still take them in time.
	readerTakes  bool
	stray        int   // see strayMessages
	excused      bool  // see drainExcuses
	aboutReaders bool  // see RuleSet.IsAboutReaders
	servesOthers bool  // see RuleSet.OnlyServesOthers
	onIBM        bool  // see Facts.OnIBM
	followsPause bool  // see hasJustPaused
	isCovered    bool  // the item only observes, and that of an acting rule reports its problem
	isUndone     bool  // see showsUndone
	leader       *Item // see findLeader

	overlookedWait time.Duration // see markOverlookedWaits
	suspectsWait   time.Duration // see measureSuspects
	suspectLoops   bool          // readers have got the message again during that wait
}

// Judgement holds the facts of one moment, with the state of each item and with indexes. It must not be modified.
type Judgement struct {
	Facts
	Items       []*Item // the items of all situations except benign ones, worst first
	BenignItems []*Item // the items of benign situations, and those that the item of an acting rule covers
	Counts      map[Group]int
	Benign      map[*rule.Situation]bool
	RuleNamed   map[string]*rule.Situation
	Rows        map[string]*sample.Row
	LoweredOn   map[string][]*decide.Standing // by item
	Jobs        map[string]*actions.Job       // by queue
	Stalls      []*Stall                      // worst first

	followers []*Item // see findLeader; they are among BenignItems
	findings  []*finding
	blocked   map[rule.Key]*actions.Blocked
}

// Judge determines the state of each item. benign holds the result of IsBenign for each situation.
func Judge(f *Facts, benign map[*rule.Situation]bool) *Judgement {
	j := &Judgement{
		Facts: *f, Benign: benign, Counts: map[Group]int{}, RuleNamed: map[string]*rule.Situation{}, Rows: map[string]*sample.Row{},
		blocked: map[rule.Key]*actions.Blocked{}, LoweredOn: map[string][]*decide.Standing{}, Jobs: map[string]*actions.Job{},
	}
	if f.Rules != nil {
		for _, s := range f.Rules.Situations {
			j.RuleNamed[s.Name] = s
		}
	}
	if f.Sample != nil {
		for _, list := range [][]sample.Row{f.Sample.Rows, f.Sample.Others} {
			for i := range list {
				j.Rows[list[i].Queue] = &list[i]
			}
		}
	}
	for i := range f.Blocked {
		j.blocked[f.Blocked[i].Key] = &f.Blocked[i]
	}
	for i := range f.Lowered {
		s := &f.Lowered[i]
		j.LoweredOn[s.Target.Queue] = append(j.LoweredOn[s.Target.Queue], s)
	}
	for i := range f.Actions.Jobs {
		j.Jobs[f.Actions.Jobs[i].Target.Queue] = &f.Actions.Jobs[i]
	}
	j.judgeItems()
	for _, it := range j.Items {
		if level := levelOf(j, it); level != "" && level != incident.Standing {
			it.diagnosis = diagnose(j, it)
		}
	}
	j.Stalls = Stalls(f)
	j.findings = findProblems(j)
	return j
}

// judgeItems finds the state of each item, and sorts the items.
func (j *Judgement) judgeItems() {
	all := make([]Item, len(j.Runner.Items))
	active := map[string][]*Item{} // by queue
	for i := range j.Runner.Items {
		status, it := &j.Runner.Items[i], &all[i]
		*it = Item{ItemStatus: status, Rule: j.RuleNamed[status.Key.Situation], Row: j.Rows[status.Key.Queue], Action: j.Actions.Items[status.Key]}
		it.onIBM = j.OnIBM
		it.followsPause = j.hasJustPaused()
		it.aboutReaders = it.Rule == nil || j.Rules.IsAboutReaders(it.Rule)
		it.servesOthers = it.IsCustom() && j.Rules.OnlyServesOthers(it.Rule)
		it.Messages, it.MessagesKnown = WaitingMessages(it.Row)
		it.Benign = j.Benign[it.Rule]
		if it.Phase != situations.Inactive && !it.Benign {
			active[it.Key.Queue] = append(active[it.Key.Queue], it)
		}
	}
	j.markOverlookedWaits(all, active, j.coverSurveys(all))
	loopsOn := j.markSuspects(all, active)
	availability := j.availabilityFor(all)
	for i := range all {
		it := &all[i]
		isJudgedBetter := availability != nil && it.isPendingAlert() && availability(it.Row) != nil // that rule knows polling readers
		observesReaders := it.observes() && it.aboutReaders
		if observesReaders && !it.isCovered {
			it.isCovered = loopsOn[it.Key.Queue] || hasActingRule(j, it, active[it.Key.Queue])
		}
		isOnlyNotice := it.onlyInforms() && !hasRemedy(it.Rule)
		ignoresMessages := it.Benign || isJudgedBetter || isOnlyNotice
		if !ignoresMessages && !it.isCovered && !j.Standby {
			j.judgeMessages(it, active[it.Key.Queue])
			j.countLostMessages(it)
		}
		it.fault = faultOf(j, it)
		it.State, it.Group = j.classify(it)
		it.excused = j.drainExcuses(it)
		if it.excused && it.Group != GroupUnknown {
			it.State, it.Group = StateNormal, GroupNormal
		}
	}
	for i := range all {
		all[i].follow(active[all[i].Key.Queue])
	}
	j.sortItems(all)
}

func (j *Judgement) sortItems(all []Item) {
	for i := range all {
		it := &all[i]
		if it.leader != nil {
			j.followers = append(j.followers, it)
		}
		it.rank = slices.Index(Groups, it.Group)*len(States) + slices.Index(States, it.State)
		// A benign situation is a problem too if its action cannot restore an instance.
		cannotRestore := it.State == StateFailed || it.State == StateHeld
		it.Benign = it.Benign && (it.Group != GroupNeedsYou || !cannotRestore)
		isMinor := it.Group == GroupObserved || (it.Group == GroupPending && it.isSurvey())
		isRedundant := it.isCovered && isMinor
		if it.Benign || it.leader != nil || isRedundant {
			j.BenignItems = append(j.BenignItems, it)
			continue
		}
		j.Items = append(j.Items, it)
		j.Counts[it.Group]++
	}
	slices.SortFunc(j.Items, worstFirst)
}

// availabilityFor returns situations.AvailabilityOf, or nil if no item needs it.
func (j *Judgement) availabilityFor(items []Item) func(*sample.Row) *rule.Situation {
	for i := range items {
		if items[i].isPendingAlert() {
			return situations.AvailabilityOf(j.Rules, j.QMgr)
		}
	}
	return nil
}

func (it *Item) isPendingAlert() bool {
	return it.Phase == situations.Pending && it.Row != nil && it.IsCustom() && !hasRemedy(it.Rule)
}

// judgeMessages determines whether messages wait on an unserved instance, and whether they are stranded
// there.
func (j *Judgement) judgeMessages(it *Item, active []*Item) {
	it.stray = j.strayMessages(it)
	it.isUndone = j.showsUndone(it)
	isLateUnderFormula := it.suspectsWait > 0 || j.undoneWait(it) > 0
	exceedsMaxWait := it.Rule != nil && j.waitOnQueue(it.ItemStatus) > it.Rule.MaxWait
	it.Late = isLateUnderFormula || exceedsMaxWait || it.losesMessages()
	isInDoubt := it.Doubtful && !it.observes()
	isAtRisk := it.Late || it.isUnserved() || isInDoubt
	if !isAtRisk || !it.MessagesKnown {
		return
	}
	it.Waiting = it.Messages
	if it.Late && !it.losesMessages() {
		it.Waiting = max(it.Waiting, 1) // CURDEPTH omits a message that a reader keeps getting and backing out
	} else if job := j.lastRun(it); job != nil && job.At.After(j.Sample.At) && job.State == actions.RunEmpty {
		it.Waiting, it.Messages = 0, 0 // the run is newer than the sample
	}
	areAllInHand := it.hasHeldGets() && it.Messages == 0
	if it.Waiting > 0 && !areAllInHand {
		it.stranded = moveOutlook{j, it, active}.obstacle()
	}
	if it.stranded != nil && it.IsBehind() && !it.Late {
		it.stranded, it.readerTakes = nil, true
	}
}

// observes reports whether the item's own rule only observes, whatever the mode of the daemon.
func (it *Item) observes() bool { return it.Rule != nil && it.Rule.Observe }

// hasActingRule reports whether a non-observing rule watches the readers of the item's queue.
func hasActingRule(j *Judgement, it *Item, active []*Item) bool {
	if it.Row == nil || it.Phase == situations.Inactive {
		return false
	}
	return slices.ContainsFunc(active, func(o *Item) bool { return !o.observes() && o.isUnserved() }) || j.hasActingAvailability(it.Row)
}

func (j *Judgement) hasActingAvailability(row *sample.Row) bool {
	return slices.ContainsFunc(j.Rules.Situations, func(s *rule.Situation) bool {
		return s.Availability != "" && !s.Observe && s.Runs(j.QMgr) && s.Watch.Match(row)
	})
}

// Find returns the items that match.
func (j *Judgement) Find(match func(*Item) bool) []*Item {
	var out []*Item
	for _, list := range [][]*Item{j.Items, j.BenignItems} {
		for _, it := range list {
			if match(it) {
				out = append(out, it)
			}
		}
	}
	return out
}

func worstFirst(x, y *Item) int {
	if c := cmp.Compare(x.rank, y.rank); c != 0 {
		return c
	}
	if c := cmp.Or(falseFirst(y.Late, x.Late), falseFirst(y.isUrgent(), x.isUrgent())); c != 0 {
		return c
	}
	if c := cmp.Compare(y.Messages, x.Messages); c != 0 {
		return c
	}
	if c := strings.Compare(x.Key.Queue, y.Key.Queue); c != 0 {
		return c
	}
	return strings.Compare(x.Key.Situation, y.Key.Situation)
}

// classify returns the state and the group of an item.
func (j *Judgement) classify(it *Item) (State, Group) {
	switch {
	case j.Standby:
		return StateUnknown, GroupUnknown
	case it.Blind:
		// A queue manager that does not answer is one problem, not one per item.
		if j.Runner.SampleErr != "" || it.observes() {
			return StateUnknown, GroupUnknown
		}
		return StateUnknown, GroupNeedsYou
	case it.observes():
	case it.Action.Failure != "" && !it.Action.Running: // in every phase, because restoring can fail too
		return StateFailed, GroupNeedsYou
	case j.blocked[it.Key] != nil && !it.Service.OnTrial, it.waitsForPerson(), it.hasNoBetterInstance(), waitsForUnplannedStop(j, it), j.waitsForDisk(it):
		return StateHeld, GroupNeedsYou
	}
	switch {
	case it.Late, it.isUneven(), it.fault == incident.FaultFailing, it.hasHeldGets() && it.fault != incident.FaultUnknown:
		return StateOpen, GroupNeedsYou
	case it.callsForPerson() && len(it.Action.Held) > 0:
		return StateHeld, GroupNeedsYou
	case it.callsForPerson():
		return StateOpen, GroupNeedsYou
	case it.Phase == situations.Pending, it.Phase == situations.Recovering, it.Doubtful && it.Waiting > 0:
		return StatePending, GroupPending
	case it.Phase == situations.Inactive && it.isUnknown():
		return StateUnknown, GroupUnknown
	case it.overlookedWait > 0:
		return StateOpen, GroupNeedsYou
	case it.Phase == situations.Inactive:
		return StateNormal, GroupNormal
	case it.stranded != nil, it.stray > 0, it.needsActAgain():
		return StateOpen, GroupNeedsYou
	case it.observes() && it.Rule.Alert == nil:
		return StateOpen, GroupObserved
	case it.Service.OnTrial && !j.Observe:
		return StatePending, GroupPending
	case len(it.Action.Held) > 0, len(it.Suppressed) > 0:
		return StateHeld, GroupPending
	case it.Action.Intent != "" && !it.Action.Running, j.awaitsMove(it), it.isUndone:
		return StatePending, GroupPending
	case it.onlyInforms():
		return StateHandled, GroupNoted
	case j.Observe, it.observes(), !hasRemedy(it.Rule), noneAvailable(it), j.isLoweredInVain(it), j.isRevertedUnserved(it):
		return StateOpen, GroupNeedsYou
	}
	return StateHandled, GroupHandled
}

// waitsForPerson reports whether a guard blocks the item's action until a person releases it. A hold needs nobody once
// the problem is over, because a person has asked for it.
func (it *Item) waitsForPerson() bool {
	has := func(code decide.Code) bool { return decide.HasHold(it.Action.Holds, code) }
	isOver := it.fault == incident.FaultOver || it.fault == incident.FaultRecovering
	return has(decide.HoldBreaker) || (has(decide.HoldPerson) && !isOver)
}

func hasRemedy(s *rule.Situation) bool { return s != nil && s.HasRemedy() }

// noneAvailable reports whether no instance of the item's queue accepts messages, in one of its clusters. The problem then
// does not count as handled, whatever the daemon did.
func noneAvailable(it *Item) bool {
	if it.Row == nil || !it.Row.InstancesKnown || len(it.Row.Instances) == 0 {
		return false
	}
	return slices.ContainsFunc(it.Row.SenderViews(), func(view *sample.Row) bool {
		return !slices.ContainsFunc(view.Instances, func(x sample.Instance) bool { return x.TakesPuts() && x.Reachable })
	})
}

// isLoweredInVain reports whether an unserved instance still gets all new messages, as when the others have stopped.
func (j *Judgement) isLoweredInVain(it *Item) bool {
	return it.isUnserved() && j.IsLowered(it.Key.Queue) && slices.Equal(j.FlowOf(it.Row).To, []string{j.QMgr})
}

// isRevertedUnserved reports whether an operator has put an unserved instance back, so that its rule handles nothing.
func (j *Judgement) isRevertedUnserved(it *Item) bool {
	return it.Overruled && it.isUnserved() && !j.IsLowered(it.Key.Queue)
}

// BenignSituations returns IsBenign for each situation. rules may be nil.
func BenignSituations(rules *rule.Set) map[*rule.Situation]bool {
	set := map[*rule.Situation]bool{}
	if rules != nil {
		for _, s := range rules.Situations {
			set[s] = IsBenign(s)
		}
	}
	return set
}

// IsBenign reports whether a situation is true in normal operation, so that being open is no problem. A
// situation is benign if it only raises values, or if its formula is true when the queue has readers.
func IsBenign(s *rule.Situation) bool {
	if s.Alert != nil || len(s.Actions) == 0 {
		return false
	}
	raises := !slices.ContainsFunc(s.Actions, func(a rule.Action) bool {
		switch a.Verb {
		case sample.VerbRevert, sample.VerbResume:
			return false
		case sample.VerbPut, sample.VerbRank, sample.VerbPriority, sample.VerbWeight:
			return a.Lowest()
		default:
			return true
		}
	})
	watchesQueues := s.Watch.Group != sample.GroupChannel && s.Watch.Group != sample.GroupQMgr
	return raises || (watchesQueues && isTrueWithReaders(s.Formula))
}

// isTrueWithReaders reports whether a formula is false without readers and true with some.
func isTrueWithReaders(f *formula.Formula) bool {
	row := sample.TableOf(sample.GroupQueue).ExampleRow("Q")
	env, ok := row.QueueAttrs()
	if !ok || f == nil {
		return false
	}
	verdict := func(readers int) formula.Verdict {
		env.IPPROCS = readers
		row.Env = env
		return f.Eval(&row)
	}
	return verdict(0) == formula.False && verdict(3) == formula.True
}

// WaitingMessages returns the number of messages on a queue or waiting for a channel, and whether it is known.
func WaitingMessages(row *sample.Row) (int, bool) {
	if row == nil {
		return 0, false
	}
	switch env := row.Env.(type) {
	case sample.Attributes:
		return env.CURDEPTH, !slices.Contains(row.Missing, "CURDEPTH")
	case sample.ChannelAttributes:
		return env.XQMSGSA, !slices.Contains(row.Missing, "XQMSGSA") && !sample.IsReceiving(env.CHLTYPE) // they wait at the other end
	}
	return 0, false
}

// StateRank orders states, worst first. An item without a state comes last.
func StateRank(s State) int { return rankIn(States, s) }

// Cause returns the guard that blocks the item, or the reason why its messages stay, or "".
func (it *Item) Cause() string {
	switch {
	case len(it.Action.Held) > 0:
		return it.Action.Held[0]
	case it.stranded != nil:
		return it.stranded.why.Clause()
	}
	return ""
}
