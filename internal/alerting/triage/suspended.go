package triage

import (
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/internal/backend/xmitq"
	"github.com/situationd/situationd/situations/sample"
)

// suspendedMembers lists the drained and suspended members with an instance of a queue, as far as the sample shows
// them. row may be nil.
func suspendedMembers(f *Facts, queue string, row *sample.Row) (list []xmitq.Suspended) {
	for _, qmgr := range f.DrainedPeers[queue] {
		list = append(list, xmitq.Suspended{QMgr: qmgr, IsDrained: true})
	}
	if f.Drain != nil {
		list = append(list, xmitq.Suspended{QMgr: f.QMgr, IsDrained: true})
	}
	if row == nil {
		return list
	}
	for i := range row.Instances {
		if in := &row.Instances[i]; in.Suspended && !in.Local {
			list = append(list, xmitq.Suspended{QMgr: in.QMgr, Cluster: in.Cluster, IsUnserved: in.ServiceState() == sample.StateUnserved})
		}
	}
	return list
}

// maxNamedMembers limits the other members in the advice for one object.
const maxNamedMembers = 3

// resumableMembers returns a remark for each member that could take waiting messages once it is resumed. A drained
// member counts without a reader too, because its readers stop for the work.
func resumableMembers(members []xmitq.Suspended) (out []remark) {
	slices.SortStableFunc(members, func(x, y xmitq.Suspended) int { return falseFirst(y.IsDrained, x.IsDrained) })
	for _, m := range members {
		switch {
		case len(out) == maxNamedMembers, slices.ContainsFunc(out, func(r remark) bool { return r.Member == m.QMgr }):
		case m.IsDrained:
			out = append(out, remark{Code: incident.Drained, Member: m.QMgr})
		case !m.IsUnserved:
			out = append(out, remark{Code: incident.Suspended, Name: m.Cluster, Member: m.QMgr})
		}
	}
	return out
}

// resumeAdvice describes these members for a stalled channel. Each sentence has a leading space.
func resumeAdvice(members []xmitq.Suspended) (out Text) {
	for _, r := range resumableMembers(members) {
		step := r.Step(r.Member)
		before, after, _ := strings.Cut(step.Text, step.Command)
		out = append(out, Plain(" "+r.Statement()+" "+before), Code(step.Command), Plain(after))
	}
	return out
}
