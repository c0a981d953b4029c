package protection

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/situationd/situationd/internal/protect/setup"
	"github.com/situationd/situationd/situations"
)

// Instances describes the queues that f.Rules watch, for the plan of situationd protect. These rules are a trial,
// and must move messages, so that Judge finds every gap. inForce are the daemon's own rules.
func Instances(f *Facts, inForce *situations.RuleSet) []setup.Instance {
	current := *f
	current.Rules = inForce
	out := []setup.Instance{}
	for i := range f.Sample.Rows {
		c, ok := newChecker(f, &f.Sample.Rows[i])
		if !ok || c.row.Absent {
			continue
		}
		rules, _ := c.actingRules()
		if len(rules) == 0 {
			continue
		}
		c.checkAll(rules)
		in := setup.Instance{
			QMgr: f.Sample.QMgr, Queue: c.Name, Type: c.row.Type, Base: cmp.Or(c.row.Base, c.Name), Clusters: append([]string{}, c.row.Clusters...),
			Readers: c.env.IPPROCS, Priority: c.originalValue(situations.VerbPriority), Others: append([]string{}, c.otherQMgrs(anyInstance)...),
			Lowered: f.Lowered[c.Name], Bound: c.hasGap(DefBind), NoMonQ: c.hasGap(NoMonQ), Nonpersistent: c.hasGap(Nonpersistent),
		}
		for _, gap := range c.Gaps {
			switch gap.Code {
			case NoSample, Dynamic:
				in.Obstacle = gap.Text + "; " + gap.Fix
			case Immovable, CannotMove:
				in.Immovable = gap.Text
			default:
			}
		}
		if c.row.Triggered() {
			in.Obstacle = "the queue is triggered, so it has no reader most of the time; write its rule by hand"
		}
		own, _ := newChecker(&current, c.row)
		covering, _ := own.actingRules()
		if j := slices.IndexFunc(covering, func(r rule) bool { return !r.Observe || r.Availability == c.Name }); j >= 0 {
			in.Obstacle = fmt.Sprintf("the rule at %s:%d covers it; change that rule instead", covering[j].File, covering[j].Line)
		}
		out = append(out, in)
	}
	return out
}
