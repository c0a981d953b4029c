package setup

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
)

// prepare chooses the values of all instances, and adds them to the rule and the commands.
func (p *Plan) prepare(stored *Rule, o *Options) error {
	prepared := &Prepared{Instances: map[string]Values{}, Replaced: map[string]int{}, New: Values{MonQ: preparedMonQ}, At: o.Now.UTC()}
	earlier := cmp.Or(cmp.Or(stored, &Rule{}).Prepared, &Prepared{})
	prepared.RaiseZero = *cmp.Or(o.RaiseZero, &earlier.RaiseZero)
	acts := !p.Rule.Observe // an observing rule only retains the routing that an earlier protect has set
	if p.Rule.Move != nil && (acts || stored.SetsBinding()) {
		prepared.New.DefBind = preparedDefBind
	}
	var priorities map[string]int
	if p.Rule.ByPriority() && (acts || stored.SetsPriorities()) {
		priorities = p.choosePriorities(stored, o.Level)
	}
	prepared.New.Priority = highest(priorities)
	p.Rule.Prepared = prepared
	for i := range p.Instances {
		in := &p.Instances[i]
		v := Values{Priority: priorities[in.QMgr], MonQ: in.preparedMonQ(), DefBind: prepared.New.DefBind}
		if err := p.addCommands(in, v); err != nil {
			return err
		}
		prepared.Instances[in.QMgr] = v
		if own := cmp.Or(earlier.replaced()[in.QMgr], in.Priority); 0 < own && own < v.Priority {
			prepared.Replaced[in.QMgr] = own
		}
	}
	if len(prepared.Replaced) == 0 && !prepared.HasReserve() {
		prepared.Replaced = nil
	}
	return nil
}

// preparedMonQ returns the instance's MONQ after protect, or "" if the queue manager's setting suffices.
func (in *Instance) preparedMonQ() string {
	switch {
	case in.NoMonQ, in.MonQ == "":
		return preparedMonQ
	case IsMonitored(in.MonQ):
		return in.MonQ
	}
	return ""
}

func (p *Plan) addCommands(in *Instance, v Values) error {
	switch {
	case !p.Rule.SetsPriorities(), v.Priority == in.Priority:
	case v.Priority > maxPriority:
		return fmt.Errorf("%s uses every priority from 0 to 9; use --level, or --by put; %s", in.Queue, PriceOfPut)
	case in.Lowered:
		return fmt.Errorf("%s is lowered on %s, so its priority cannot change; try again when it is restored", in.Queue, in.QMgr)
	default:
		p.Priorities[in.QMgr] = v.Priority
	}
	if list := definitions("ALTER ", Changes(in, &p.Rule, p.Priorities[in.QMgr])); len(list) > 0 {
		p.Commands[in.QMgr] = list
	}
	if list := definitions("", v.changes(in.Type, in.Queue, in.Base)); len(list) > 0 {
		p.Definitions[in.QMgr] = list
	}
	return nil
}

// choosePriorities returns the priority of each instance.
func (p *Plan) choosePriorities(stored *Rule, level bool) map[string]int {
	present := map[string]int{}
	for i := range p.Instances {
		present[p.Instances[i].QMgr] = p.Instances[i].Priority
	}
	if stored.SetsPriorities() && stored.Prepared != nil && !level {
		present = stored.Prepared.withoutSetBacks(present)
	}
	meant := p.withoutResets(present, stored)
	top := highest(meant)
	taken := slices.Collect(maps.Values(meant))
	chosen := map[string]int{}
	for qmgr, priority := range meant {
		if level || top == 0 {
			chosen[qmgr] = cmp.Or(top, Priority)
		} else {
			chosen[qmgr] = aboveZero(priority, taken)
		}
	}
	return chosen
}

// withoutSetBacks replaces each priority of the site's script with 0, unless a person has chosen a new order. A priority
// above the prepared one shows that.
func (p *Prepared) withoutSetBacks(present map[string]int) map[string]int {
	reset := map[string]int{}
	for qmgr, priority := range present {
		if priority > p.PriorityOn(qmgr) {
			return present
		}
		reset[qmgr] = p.unlessReplaced(qmgr, priority)
	}
	return reset
}

// withoutResets replaces each 0 that belongs to a new or reset instance, and not to a reserve. Once protect has set
// the priorities that is every 0, because it leaves none.
func (p *Plan) withoutResets(present map[string]int, stored *Rule) map[string]int {
	meant := maps.Clone(present)
	for _, in := range p.Instances {
		switch {
		case present[in.QMgr] > 0:
		case stored.SetsPriorities():
			meant[in.QMgr] = cmp.Or(stored.Prepared, &Prepared{}).priorityFor(in.QMgr, 0, present)
		case p.has(func(other Instance) bool { return in.looksResetBeside(&other, stored) }):
			meant[in.QMgr] = highest(present)
		}
	}
	return meant
}

// looksResetBeside reports whether the instance lacks a prepared attribute that one with a priority has.
// An attribute that the stored rule has set proves nothing, because a reserve's own script resets it too.
func (in *Instance) looksResetBeside(other *Instance, stored *Rule) bool {
	lacksMonQ := stored == nil && in.MonQ == defaultMonQ && IsMonitored(other.MonQ)
	lacksDefBind := !stored.SetsBinding() && in.Bound && !other.Bound
	return other.Priority > 0 && (lacksMonQ || lacksDefBind)
}

// aboveZero returns the priority that replaces current. A reserve at 0 rises to 1, above a lowered instance,
// and the others rise only as far as their order requires.
func aboveZero(current int, taken []int) int {
	for below := range current {
		if !slices.Contains(taken, below) {
			return current
		}
	}
	return current + 1
}

func highest(priorities map[string]int) (top int) {
	for _, priority := range priorities {
		top = max(top, priority)
	}
	return top
}
