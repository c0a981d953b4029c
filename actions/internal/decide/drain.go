package decide

import "github.com/situationd/situationd/situations"

// DrainName marks the data of a drain: it is the reason of its hold, and the owner of its suspensions. A rule's
// name has no blanks, so no rule can have this one.
const DrainName = "situationd drain"

// IsDrainHold reports whether a hold is the one that marks its queue manager as drained.
func IsDrainHold(h *PersonHold) bool {
	return h.Reason == DrainName && situations.ParseItem(h.Queue).Group == situations.GroupQMgr
}
