package setup

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"
)

// The attributes that protect prepares, with IBM's defaults and the prepared values.
const (
	AttrPriority = "CLWLPRTY"
	AttrMonQ     = "MONQ"
	AttrDefBind  = "DEFBIND"

	defaultMonQ     = "QMGR"
	defaultDefBind  = "OPEN"
	preparedMonQ    = "MEDIUM"
	preparedDefBind = "NOTFIXED"
)

// Values are attributes of one instance. An attribute that protect does not prepare has the zero value.
type Values struct {
	Priority int    `json:"CLWLPRTY,omitempty"`
	MonQ     string `json:"MONQ,omitempty"`
	DefBind  string `json:"DEFBIND,omitempty"`
}

// Prepared has the attributes of a queue's instances, as protect left them.
type Prepared struct {
	Instances map[string]Values `json:"instances"` // by queue manager
	New       Values            `json:"new"`       // for an instance that is defined later
	// Replaced has the priorities above 0 that protect has raised, by queue manager. The site's script sets them
	// again. Beside a reserve, only a rule that release 0.5.0 has stored has nil; see replaced.
	Replaced map[string]int `json:"replaced,omitzero"`
	// RaiseZero makes the daemons raise a priority of 0 even without a sign of a deployment.
	RaiseZero bool      `json:"raise_zero,omitempty"`
	At        time.Time `json:"at"` // when protect planned the rule
}

// IsMonitored reports whether a value of MONQ turns monitoring on by itself.
func IsMonitored(monQ string) bool { return slices.Contains([]string{"LOW", "MEDIUM", "HIGH"}, monQ) }

func (v Values) isValid() bool {
	priority := 0 <= v.Priority && v.Priority <= maxPriority
	monQ := v.MonQ == "" || IsMonitored(v.MonQ)
	defBind := v.DefBind == "" || v.DefBind == preparedDefBind
	return priority && monQ && defBind
}

func (p *Prepared) check() error {
	if p == nil {
		return nil
	}
	if !p.New.isValid() {
		return errors.New("the values for a new instance are not ones that protect would set")
	}
	for _, qmgr := range slices.Sorted(maps.Keys(p.Instances)) {
		if !IsName(qmgr) || !p.Instances[qmgr].isValid() {
			return fmt.Errorf("the values for %.60q are not ones that protect would set", qmgr)
		}
	}
	for qmgr, priority := range p.Replaced {
		if priority < 1 || priority >= p.Instances[qmgr].Priority {
			return fmt.Errorf("the priority %d on %.60q is not one that protect would replace", priority, qmgr)
		}
	}
	return nil
}

func (p *Prepared) equal(other *Prepared) bool {
	if p == nil || other == nil {
		return p == other
	}
	sameInstances := maps.Equal(p.Instances, other.Instances) && maps.Equal(p.replaced(), other.replaced())
	return p.New == other.New && p.RaiseZero == other.RaiseZero && sameInstances
}

// replaced returns Replaced, or infers it for a rule of release 0.5.0. That release made room above a reserve at 0 by
// adding 1 to each priority up to the first unused one.
func (p *Prepared) replaced() map[string]int {
	if p.Replaced != nil || !p.HasReserve() {
		return p.Replaced
	}
	var before []int
	for _, v := range p.Instances {
		before = append(before, v.Priority-1)
	}
	inferred := map[string]int{}
	for qmgr, v := range p.Instances {
		if own := v.Priority - 1; own > 0 && aboveZero(own, before) == v.Priority {
			inferred[qmgr] = own
		}
	}
	return inferred
}

// unlessReplaced returns a priority, or 0 for the one that protect has replaced. A deployment leaves either.
func (p *Prepared) unlessReplaced(qmgr string, priority int) int {
	if p.IsSetBack(qmgr, priority) {
		return 0
	}
	return priority
}

// HasReserve reports whether the priorities of the instances differ. p may be nil.
func (p *Prepared) HasReserve() bool {
	isReserve := func(v Values) bool { return v.Priority < p.New.Priority }
	return p != nil && slices.ContainsFunc(slices.Collect(maps.Values(p.Instances)), isReserve)
}

// IsSetBack reports whether an instance has the priority from before protect again. p may be nil.
func (p *Prepared) IsSetBack(qmgr string, priority int) bool {
	return p != nil && priority > 0 && priority == p.replaced()[qmgr]
}

// Prefers reports whether protect has left the instance on one queue manager above that on another.
func (p *Prepared) Prefers(qmgr, other string) bool { return p.PriorityOn(qmgr) > p.PriorityOn(other) }

// PriorityOn returns the prepared priority of the instance on a queue manager.
func (p *Prepared) PriorityOn(qmgr string) int { return p.valuesOn(qmgr).Priority }

// BeforeShift returns the earlier priorities, by queue manager, if protect has raised a reserve and its primaries.
// Otherwise it returns nil.
func (p *Prepared) BeforeShift() map[string]int {
	before := maps.Clone(p.replaced())
	if len(before) == 0 {
		return nil
	}
	for qmgr, v := range p.Instances {
		if v.Priority == 1 {
			before[qmgr] = 0
		}
	}
	return before
}

// valuesOn returns the values for the instance on a queue manager.
func (p *Prepared) valuesOn(qmgr string) Values {
	if v, known := p.Instances[qmgr]; known {
		return v
	}
	return p.New
}

// priorityFor returns the priority for an instance that is at 0. present has the priorities of the other instances.
// last is the instance's own priority before, or 0 if that is unknown. The result is 0 for a reserve that has no
// room below its primary.
func (p *Prepared) priorityFor(qmgr string, last int, present map[string]int) int {
	_, known := p.Instances[qmgr]
	stored := p.valuesOn(qmgr).Priority
	level, limit := 0, maxPriority
	for other, priority := range present {
		switch theirs := p.valuesOn(other).Priority; {
		case priority == 0:
		case theirs == stored:
			level = max(level, priority)
		case theirs > stored:
			limit = min(limit, priority-1)
		}
	}
	// A person may have given all equal instances another value. The stored one would then starve some of them.
	followsEquals := !known || last == 0 || last == level
	if level > 0 && followsEquals {
		return level
	}
	return min(stored, limit)
}
