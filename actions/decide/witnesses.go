package decide

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations/sample"
)

// PeerIntent is a planned lowering that another daemon has published.
type PeerIntent struct {
	QMgr, QMID, Queue string
}

// PeerInstance is an instance of a queue as its own daemon sees it.
type PeerInstance struct {
	QMgr, QMID         string
	Queue              string // may be empty in an answer about a single queue
	Put                bool
	ClwlRank, ClwlPrty int
	// State is blank if the report is inconclusive. Service counts only then, or if it is unserved.
	State   sample.ServiceState
	Service sample.Service
	// Withdrawn is set if the queue manager is suspended, or its cluster receivers are stopped.
	Withdrawn bool
	// WithdrawnFrom has the clusters to which that applies. Withdrawn counts for all clusters if it is empty.
	WithdrawnFrom []string
	// ChannelRank and ChannelPrty are the values of the queue manager's cluster receiver, if
	// ChannelKnown is set.
	ChannelKnown             bool
	ChannelRank, ChannelPrty int
}

// isServed reports whether the instance's daemon confirms that its readers take the messages in time.
func (p *PeerInstance) isServed() bool {
	report := sample.ServiceReport{State: p.State, Service: p.Service}
	in := sample.Instance{Peer: sample.PeerReport{ServiceReport: report, Known: true}}
	return in.IsServed()
}

func (p *PeerInstance) isWithdrawnFrom(cluster string) bool {
	if len(p.WithdrawnFrom) == 0 {
		return p.Withdrawn
	}
	return slices.Contains(p.WithdrawnFrom, cluster)
}

// PeerLook contains the answers of the other daemons about one queue, or about all.
type PeerLook struct {
	Intents []PeerIntent
	// Instances come only from daemons that act for their queue manager and have a fresh sample.
	// Such a daemon is a witness for each queue for which it has no intent.
	Instances []PeerInstance
	// Absent lists why each remaining peer cannot be a witness. The reasons appear in the text of a
	// hold.
	Absent []string
}

// PeerResult is the decision on a lowering, based on the peers' answers.
type PeerResult int

// The decisions, from the mildest to the strictest.
const (
	PeersAllow    PeerResult = iota // enough witnesses: lower
	PeersWait                       // daemons with higher QMIDs will withdraw: stay published, and ask again
	PeersWithdraw                   // too few witnesses: unpublish, so that this daemon can be a witness for others
	PeersTooFew                     // the peers report too few instances that could take the messages
)

// WitnessQuery is the input for deciding whether one instance may be lowered.
type WitnessQuery struct {
	QMID       string // of this queue manager
	Row        *sample.Row
	Lever      Lever
	Need       int  // other instances that must have a witness
	ServedOnly bool // only served instances count
}

// ByWitnesses decides a lowering by counting the witnesses in the peers' answers about the
// query's queue. A witness is a daemon whose instance could be chosen, and that has not published an
// intent to lower it.
//
// Every daemon publishes before it asks, and unpublishes only when its sample shows the change.
// Of all daemons that lower, the one that published last therefore saw all the others. Its
// witnesses are not among them, so their instances stay.
func ByWitnesses(q *WitnessQuery, reply *PeerLook) (PeerResult, string) {
	row := applyPeerReports(q.Row, reply.Instances, q.ServedOnly)
	row.V6 = row.V6 || q.Lever.V6
	if ready := ReadyElsewhere(row, q.Lever); ready < q.Need {
		return PeersTooFew, describeTooFew(q, &row, ready)
	}
	// countWitnesses counts the ready instances whose daemon answered, and published either no intent
	// or a harmless intent.
	countWitnesses := func(harmless func(*PeerIntent) bool) int {
		return sample.ReadyAmong(&row, q.Lever.Lever, func(in *sample.Instance) bool {
			intent := intentOf(reply.Intents, in)
			return reportOf(reply.Instances, in) != nil && (intent == nil || harmless(intent))
		})
	}
	witnesses := countWitnesses(func(*PeerIntent) bool { return false })
	if witnesses >= q.Need {
		return PeersAllow, ""
	}
	goesLater := func(p *PeerIntent) bool { return p.QMID > q.QMID }
	if countWitnesses(goesLater) >= q.Need {
		rival := slices.IndexFunc(reply.Intents, func(p PeerIntent) bool { return goesLater(&p) })
		return PeersWait, fmt.Sprintf("the daemon of %s also wants to lower %s", reply.Intents[rival].QMgr, row.Queue)
	}
	if rival := slices.IndexFunc(reply.Intents, func(p PeerIntent) bool { return p.QMID < q.QMID }); rival >= 0 {
		return PeersWithdraw, fmt.Sprintf("the daemon of %s lowers %s first", reply.Intents[rival].QMgr, row.Queue)
	}
	return PeersWithdraw, describeMissingWitnesses(&row, reply, witnesses, q.Need)
}

// describeTooFew states that the peers report fewer ready instances than a lowering needs.
func describeTooFew(q *WitnessQuery, row *sample.Row, ready int) string {
	state := " can take new messages" + row.InView()
	if q.ServedOnly {
		state = wording.Agree(max(ready, 1), " has", " have") + " a working reader and" + state
	}
	if ready == 0 {
		return "the peers report that no other instance of " + row.Queue + state
	}
	return fmt.Sprintf("the peers report that only %s of %s%s, but the rule needs %d", wording.Count(ready, "other instance"), row.Queue, state, q.Need)
}

// describeMissingWitnesses names the instances without a witness, and the peers that cannot be witnesses.
func describeMissingWitnesses(row *sample.Row, reply *PeerLook, found, need int) string {
	var names []string
	for in := range row.OtherInstances() {
		if reportOf(reply.Instances, in) == nil {
			names = append(names, in.QMgr)
		}
	}
	text := fmt.Sprintf("too few confirming daemons for %s%s, %d of %d", row.Queue, row.InView(), found, need)
	if len(names) > 0 {
		text += ": no acting daemon among the peers reports on " + strings.Join(names, ", ")
	}
	if len(reply.Absent) > 0 {
		text += " (" + strings.Join(reply.Absent, "; ") + ")"
	}
	return text
}

// applyPeerReports returns a copy of a row, updated with the peers' reports, which are newer than the
// repository's. An instance can be chosen only if both sources agree.
func applyPeerReports(row *sample.Row, reports []PeerInstance, servedOnly bool) sample.Row {
	out := *row
	out.Instances = slices.Clone(row.Instances)
	for i := range out.Instances {
		in := &out.Instances[i]
		for j := range reports {
			p := &reports[j]
			if !isOnQMgr(in, p.QMgr, p.QMID) {
				continue
			}
			in.Put = in.Put && p.Put
			lacksReader := servedOnly && !p.isServed()
			in.Suspended = in.Suspended || p.isWithdrawnFrom(in.Cluster) || lacksReader
			in.ClwlRank, in.ClwlPrty = min(in.ClwlRank, p.ClwlRank), min(in.ClwlPrty, p.ClwlPrty)
			if p.ChannelKnown {
				in.ChannelRank, in.ChannelPrty = min(in.ChannelRank, p.ChannelRank), min(in.ChannelPrty, p.ChannelPrty)
			}
		}
	}
	return out
}

// takesPuts reports whether an instance is on another queue manager, and can receive messages from
// this queue manager.
func takesPuts(in *sample.Instance) bool {
	return !in.Local && in.TakesPuts() && !in.Suspended && in.Reachable
}

// isOnQMgr reports whether a remote instance is on the given queue manager. A blank QMID matches any.
func isOnQMgr(in *sample.Instance, qmgr, qmid string) bool {
	return !in.Local && in.QMgr == qmgr && (qmid == "" || in.QMID == "" || qmid == in.QMID)
}

func reportOf(reports []PeerInstance, in *sample.Instance) *PeerInstance {
	for i := range reports {
		if isOnQMgr(in, reports[i].QMgr, reports[i].QMID) {
			return &reports[i]
		}
	}
	return nil
}

func intentOf(intents []PeerIntent, in *sample.Instance) *PeerIntent {
	for i := range intents {
		if isOnQMgr(in, intents[i].QMgr, intents[i].QMID) {
			return &intents[i]
		}
	}
	return nil
}

// SplitByQueue splits the answers by queue. A report without a queue name belongs to askedQueue.
func SplitByQueue(l *PeerLook, rows []*sample.Row, askedQueue string) map[string]*PeerLook {
	out := make(map[string]*PeerLook, len(rows))
	for _, row := range rows {
		out[row.Queue] = &PeerLook{Absent: l.Absent}
	}
	for _, intent := range l.Intents {
		if part := out[intent.Queue]; part != nil {
			part.Intents = append(part.Intents, intent)
		}
	}
	for _, report := range l.Instances {
		if part := out[cmp.Or(report.Queue, askedQueue)]; part != nil {
			part.Instances = append(part.Instances, report)
		}
	}
	return out
}
