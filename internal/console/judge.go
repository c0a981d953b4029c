package console

import (
	"cmp"
	"slices"
	"strings"
	"sync"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/situations"
)

// State is the state of an item as the pages show it.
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

var stateOrder = []State{StateFailed, StateHeld, StateOpen, StateUnknown, StatePending, StateHandled, StateNormal}

// Group is a list on the overview. Each item is in exactly one.
type Group string

// The groups, in the order of the overview's counts.
const (
	GroupNeedsYou Group = "need-you"
	GroupHandled  Group = "handled"
	GroupPending  Group = "pending"
	GroupObserved Group = "observed" // open under a rule that only observes, and no message is stranded
	GroupUnknown  Group = "unknown"
	GroupNormal   Group = "normal"
)

var groups = []Group{GroupNeedsYou, GroupHandled, GroupPending, GroupObserved, GroupUnknown, GroupNormal}

// judgedItem is one item of one situation with its state.
type judgedItem struct {
	*situations.ItemStatus
	rule          *situations.Situation
	row           *situations.Row   // from the last successful sample; nil if the item was not in it
	action        actions.ItemState // the current action; its Intent is "" if there is none
	state         State
	group         Group
	rank          int // sort key, by group and state
	messages      int // the number of messages that wait for the item
	messagesKnown bool
	benign        bool // see isBenign
	// waiting is the number of messages on the queue if it is unserved or doubtful, else 0. stranded is set if they stay there.
	waiting  int
	stranded *stranding
	// readerTakes is set if the messages do not move, but a slow reader may still take them in time.
	readerTakes bool
	stray       int // see strayMessages
}

// snapshot holds the facts of one moment, with the state of each item and with indexes.
type snapshot struct {
	Facts
	items       []*judgedItem // the items of all situations except benign ones, worst first
	benignItems []*judgedItem // the items of benign situations, and the observed ones that an acting rule covers
	counts      map[Group]int
	benign      map[*situations.Situation]bool
	rules       map[string]*situations.Situation
	rows        map[string]*situations.Row
	blocked     map[situations.Key]*actions.Blocked
	lowered     map[string][]*actions.Standing // by item
	jobs        map[string]*actions.Job        // by queue
	// revision is equal for snapshots with the same content.
	revision string

	once      sync.Once
	queueRows []searchableQueue // see allQueues
}

func newSnapshot(f Facts, benign map[*situations.Situation]bool) *snapshot {
	snap := &snapshot{
		Facts: f, benign: benign, counts: map[Group]int{}, rules: map[string]*situations.Situation{}, rows: map[string]*situations.Row{},
		blocked: map[situations.Key]*actions.Blocked{}, lowered: map[string][]*actions.Standing{}, jobs: map[string]*actions.Job{},
	}
	if f.Rules != nil {
		for _, s := range f.Rules.Situations {
			snap.rules[s.Name] = s
		}
	}
	if f.Sample != nil {
		for _, list := range [][]situations.Row{f.Sample.Rows, f.Sample.Others} {
			for i := range list {
				snap.rows[list[i].Queue] = &list[i]
			}
		}
	}
	for i := range f.Blocked {
		snap.blocked[f.Blocked[i].Key] = &f.Blocked[i]
	}
	for i := range f.Lowered {
		s := &f.Lowered[i]
		snap.lowered[s.Target.Queue] = append(snap.lowered[s.Target.Queue], s)
	}
	for i := range f.Actions.Jobs {
		snap.jobs[f.Actions.Jobs[i].Target.Queue] = &f.Actions.Jobs[i]
	}
	snap.judgeItems()
	snap.revision = snap.digest()
	return snap
}

// judgeItems finds the state of each item, and sorts the items.
func (snap *snapshot) judgeItems() {
	all := make([]judgedItem, len(snap.Runner.Items))
	active := map[string][]*judgedItem{} // by queue
	for i := range snap.Runner.Items {
		status, it := &snap.Runner.Items[i], &all[i]
		*it = judgedItem{ItemStatus: status, rule: snap.rules[status.Key.Situation], row: snap.rows[status.Key.Queue], action: snap.Actions.Items[status.Key]}
		it.messages, it.messagesKnown = waitingMessages(it.row)
		if it.benign = snap.benign[it.rule]; it.Phase != situations.Inactive && !it.benign {
			active[it.Key.Queue] = append(active[it.Key.Queue], it)
		}
	}
	for i := range all {
		it := &all[i]
		covered := it.observes() && hasActingRule(snap, it, active[it.Key.Queue]) // the acting rule's item has the conclusion
		if !it.benign && !covered && !snap.Standby {
			snap.judgeMessages(it, active[it.Key.Queue])
		}
		it.state, it.group = snap.classify(it)
		it.rank = slices.Index(groups, it.group)*len(stateOrder) + slices.Index(stateOrder, it.state)
		// A benign situation is a problem too if its action cannot restore an instance.
		if it.benign = it.benign && (it.group != GroupNeedsYou || it.state != StateFailed && it.state != StateHeld); it.benign || covered && it.group == GroupObserved {
			snap.benignItems = append(snap.benignItems, it)
			continue
		}
		snap.items = append(snap.items, it)
		snap.counts[it.group]++
	}
	slices.SortFunc(snap.items, worstFirst)
}

// judgeMessages finds out whether messages wait on an unserved instance, and whether they stay there.
func (snap *snapshot) judgeMessages(it *judgedItem, active []*judgedItem) {
	it.stray = snap.strayMessages(it)
	if !it.isUnserved() && (!it.Doubtful || it.observes()) || !it.messagesKnown {
		return
	}
	if it.waiting = it.messages; it.Service.Late {
		it.waiting = max(it.waiting, 1) // the depth lacks a message that a reader gets again and again
	}
	if job := snap.lastRun(it); job != nil && job.At.After(snap.Sample.At) && actions.Outcome(job.State) == actions.MoveEmpty {
		it.waiting, it.messages = 0, 0 // the run is newer than the sample
	}
	if it.waiting > 0 {
		it.stranded = moveOutlook{snap, it, active}.obstacle()
	}
	if it.stranded != nil && it.isBehind() && !it.Service.Late {
		it.stranded, it.readerTakes = nil, true
	}
}

// observes reports whether the item's own rule only observes, whatever the mode of the daemon.
func (it *judgedItem) observes() bool { return it.rule != nil && it.rule.Observe }

// hasActingRule reports whether a rule that does not observe looks after the readers of an item's queue.
func hasActingRule(snap *snapshot, it *judgedItem, active []*judgedItem) bool {
	if it.row == nil || it.Phase == situations.Inactive {
		return false
	}
	return slices.ContainsFunc(active, func(o *judgedItem) bool { return !o.observes() && o.isUnserved() }) ||
		slices.ContainsFunc(snap.Rules.Situations, func(s *situations.Situation) bool {
			return s.Availability != "" && !s.Observe && s.Runs(snap.QMgr) && s.Watch.Match(it.row)
		})
}

// findItems returns the items that match.
func (snap *snapshot) findItems(match func(*judgedItem) bool) []*judgedItem {
	var out []*judgedItem
	for _, list := range [][]*judgedItem{snap.items, snap.benignItems} {
		for _, it := range list {
			if match(it) {
				out = append(out, it)
			}
		}
	}
	return out
}

func worstFirst(x, y *judgedItem) int {
	if c := cmp.Compare(x.rank, y.rank); c != 0 {
		return c
	}
	if c := cmp.Compare(y.messages, x.messages); c != 0 {
		return c
	}
	if c := strings.Compare(x.Key.Queue, y.Key.Queue); c != 0 {
		return c
	}
	return strings.Compare(x.Key.Situation, y.Key.Situation)
}

// classify returns the state and the group of an item.
func (snap *snapshot) classify(it *judgedItem) (State, Group) {
	switch {
	case snap.Standby:
		return StateUnknown, GroupUnknown
	case it.Blind:
		// A queue manager that does not answer is one problem, not one per item.
		if snap.Runner.SampleErr != "" || it.observes() {
			return StateUnknown, GroupUnknown
		}
		return StateUnknown, GroupNeedsYou
	case it.observes():
	case it.action.Failure != "" && !it.action.Running: // in every phase, because restoring can fail too
		return StateFailed, GroupNeedsYou
	case snap.blocked[it.Key] != nil && !it.Service.OnTrial, it.waitsForPerson(), it.hasNoBetterInstance():
		return StateHeld, GroupNeedsYou
	}
	switch {
	case it.Phase == situations.Pending, it.Phase == situations.Recovering, it.Doubtful && it.waiting > 0:
		return StatePending, GroupPending
	case it.Phase == situations.Inactive && it.Verdict == situations.Unknown:
		return StateUnknown, GroupUnknown
	case it.Phase == situations.Inactive:
		return StateNormal, GroupNormal
	case it.stranded != nil, it.stray > 0:
		return StateOpen, GroupNeedsYou
	case it.observes() && it.rule.Alert == nil:
		return StateOpen, GroupObserved
	case it.Service.OnTrial && !snap.Observe:
		return StatePending, GroupPending
	case len(it.action.Held) > 0, len(it.Suppressed) > 0:
		return StateHeld, GroupPending
	case it.action.Intent != "" && !it.action.Running, snap.awaitsMove(it):
		return StatePending, GroupPending
	case snap.Observe, it.observes(), !hasRemedy(it.rule), noneAvailable(it):
		return StateOpen, GroupNeedsYou
	}
	return StateHandled, GroupHandled
}

// waitsForPerson reports whether a guard blocks the item's action until a person releases it.
func (it *judgedItem) waitsForPerson() bool {
	return slices.ContainsFunc(it.action.Holds, func(h actions.Hold) bool { return h.Code == actions.HoldPerson || h.Code == actions.HoldBreaker })
}

// hasRemedy reports whether the rule acts on the cause. Events and webhooks only notify.
func hasRemedy(s *situations.Situation) bool {
	return s != nil && slices.ContainsFunc(s.Actions, func(a situations.Action) bool {
		return a.Verb != situations.VerbEvent && a.Verb != situations.VerbWebhook && !a.Never
	})
}

// noneAvailable reports whether no instance of the item's queue accepts messages. The problem then
// does not count as handled, whatever the daemon did.
func noneAvailable(it *judgedItem) bool {
	if it.row == nil || !it.row.InstancesKnown || len(it.row.Instances) == 0 {
		return false
	}
	return !slices.ContainsFunc(it.row.Instances, func(x situations.Instance) bool { return x.Put && x.Reachable })
}

// isBenign reports whether a situation is true in normal operation, so that being open is no problem. A
// situation is benign if it only raises values, or if its formula is true when the queue has readers.
func isBenign(s *situations.Situation) bool {
	if s.Alert != nil || len(s.Actions) == 0 {
		return false
	}
	raises := !slices.ContainsFunc(s.Actions, func(a situations.Action) bool {
		switch a.Verb {
		case situations.VerbRevert, situations.VerbResume:
			return false
		case situations.VerbPut, situations.VerbRank, situations.VerbPriority, situations.VerbWeight:
			return a.Lowest()
		default:
			return true
		}
	})
	return raises || s.Watch.Group != situations.GroupChannel && s.Watch.Group != situations.GroupQMgr && isTrueWithReaders(s.Formula)
}

// isTrueWithReaders reports whether a formula is false without readers and true with some.
func isTrueWithReaders(f *situations.Formula) bool {
	row := situations.Sample(situations.GroupQueue, "Q")
	env, ok := row.Env.(situations.Attributes)
	if !ok || f == nil {
		return false
	}
	verdict := func(readers int) situations.Verdict {
		env.IPPROCS = readers
		row.Env = env
		return f.Eval(&row)
	}
	return verdict(0) == situations.False && verdict(3) == situations.True
}

// waitingMessages returns the number of messages on a queue or waiting for a channel, and whether it is known.
func waitingMessages(row *situations.Row) (int, bool) {
	if row == nil {
		return 0, false
	}
	switch env := row.Env.(type) {
	case situations.Attributes:
		return env.CURDEPTH, !slices.Contains(row.Missing, "CURDEPTH")
	case situations.ChannelAttributes:
		return env.XQMSGSA, !slices.Contains(row.Missing, "XQMSGSA")
	}
	return 0, false
}
