package drain

import (
	"cmp"
	"slices"
	"time"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/util/wording"
)

// inboundTime is how long after its last message a connected channel still brings messages.
const inboundTime = time.Minute

// checkInbound names the channels from outside the cluster. A suspension does not steer them, so after the stop their
// messages would wait where no daemon sees them.
func (d *decision) checkInbound() {
	if d.InboundGap != "" {
		d.remark(apitype.DrainUnreadable, "", "the daemon cannot see whether channels from outside the cluster bring messages: %s", d.InboundGap)
	}
	onward := slices.DeleteFunc(slices.Clone(d.Onward), d.except)
	for _, in := range d.Inbound {
		text, isRisk := d.describeInbound(in, onward)
		n := note(apitype.DrainInbound, "", "the channel %s from %s %s", in.Channel, cmp.Or(in.From, "outside the cluster"), text)
		n.Channel = in.Channel
		if isRisk {
			d.risk(n, false)
		} else {
			d.out.Notes = append(d.out.Notes, n)
		}
	}
}

// describeInbound completes the sentence "The channel OUT.GW from OUT ...".
func (d *decision) describeInbound(in Inbound, onward []string) (text string, isRisk bool) {
	const brings = "still brings messages"
	other := slices.IndexFunc(d.Peers, func(p Peer) bool { return !p.IsDraining && slices.Contains(p.View.InboundFrom, in.From) })
	switch {
	case in.QuietFor >= inboundTime:
		return "is running; its last message came " + wording.Duration(in.QuietFor) + " ago", false
	case d.except(in.Channel):
		return brings + "; the drain ignores it because of --except", false
	case len(onward) == 0:
		return brings + ", which will wait there during the stop", false
	case other >= 0 && in.From != "":
		return brings + "; " + in.From + " also has a running channel to " + d.Peers[other].QMgr + ", so check that its applications' messages use that channel", false
	}
	return brings + ", which may go on to " + wording.List(onward, namesInText) + ", and no other route into the cluster is known", true
}
