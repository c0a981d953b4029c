package protection

import (
	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/internal/util/cmdline"
)

// CanEndAlone reports whether a release with the name and the reason of a hold ends no other hold.
func CanEndAlone(h *decide.PersonHold, all []decide.PersonHold) bool {
	for i := range all {
		if other := &all[i]; other.EndedBy(h.Queue, h.Reason) && !other.Same(h) {
			return false
		}
	}
	return true
}

// releaseFix returns the step that ends only this hold. lead precedes a command.
func (c *checker) releaseFix(lead string, h *decide.PersonHold) string {
	if !CanEndAlone(h, c.Holds) {
		return "release that hold in the console, because the command situationd release would end other holds too"
	}
	return lead + cmdline.Release(c.Sample.QMgr, h.Queue, h.Reason)
}
