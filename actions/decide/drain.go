package decide

import (
	"slices"

	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// DrainName marks the data of a drain: it is the reason of its hold, and the owner of its changes. A rule's
// name has no blanks, so no rule can have this one.
const DrainName = "situationd drain"

// IsDrainHold reports whether a hold is the one that marks its queue manager as drained.
func IsDrainHold(h *PersonHold) bool {
	return h.Reason == DrainName && sample.ParseItem(h.Queue).Group == sample.GroupQMgr
}

// unlessDrained makes a rule wait with raising the priority of a drained instance, which would attract local senders.
func unlessDrained(in *rule.Intent, f *Facts, d Decision) Decision {
	steers := func(c Change) bool { return c.Attr == attrPriority || c.Attr == AttrUseQ }
	raises := d.Result == Act && d.Kind == KindRaising && slices.ContainsFunc(d.Changes, steers)
	if raises && f.Drained && in.By == "" {
		return holdDecision(Hold{Code: HoldPerson, Text: f.Target.QMgr + " is drained"})
	}
	return d
}
