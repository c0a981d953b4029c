package drain

import (
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/util/wording"
)

// checkNotices finds those who would take the stop for a failure.
func (d *decision) checkNotices() {
	var daemons, members []string
	for i := range d.Peers {
		p := &d.Peers[i]
		if p.View.AwaitsDrain {
			daemons = append(daemons, p.QMgr)
		}
		if len(p.View.SeesActive) > 0 {
			members = append(members, p.QMgr)
		}
	}
	add := func(names []string, format string) {
		if len(names) > 0 {
			d.notices = append(d.notices, note(apitype.DrainUninformed, "", format, wording.List(names, namesInText)))
		}
	}
	add(members, "the suspension has not reached %s")
	add(daemons, "the drain may be unknown to the daemons of %s, so a stop may raise PeerSilent")
	add(d.Scrapers, "the drain is unknown to Prometheus at %s, so a stop may raise SituationdDown")
	if d.IsSampleOld {
		add([]string{d.QMgr}, "the last sample of %s still shows messages, so a stop may raise an alert")
	}
}
