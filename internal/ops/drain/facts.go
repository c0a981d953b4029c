package drain

import (
	"slices"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/backend/xmitq"
	"github.com/situationd/situationd/situations/sample"
)

// Facts are the result of one look at a queue manager and its peers.
type Facts struct {
	QMgr string
	// At is the time just before the look read the times of the last puts.
	At    time.Time
	Drain *actions.Drain // nil before the drain begins
	// Refusal is the reason why this daemon cannot drain at all, or "".
	Refusal string
	// Clusters lists all clusters of the queue manager, and Active those in which it is not suspended.
	Clusters, Active []string

	// Queues has the cluster queues and the transmission queues, sorted.
	Queues []Queue
	// Unclustered has the applications' other local queues and the dead-letter queue, if they have messages or readers.
	Unclustered []sample.Row
	// Gaps names the parts of the queue manager that could not be read.
	Gaps []string
	// SoleGateways lists the clustered aliases and remote definitions that no other member is known to accept messages for.
	SoleGateways []string
	Transmission xmitq.Look
	Members      []Member
	Peers        []Peer

	// Inbound lists the connected channels from outside the cluster that have brought messages. InboundGap is the reason
	// why some may be missing, or "". Onward lists the protected queues that their messages may reach.
	Inbound    []Inbound
	InboundGap string
	Onward     []string

	// SuspendedAt is the end of the first look that found the drain in effect, or zero.
	SuspendedAt time.Time
	// ClearSince is the first look that found the queue manager clear, since its protected queues are empty. It may be zero.
	ClearSince time.Time
	// Lowering lists the queues that the drain is still lowering. Unlowered has the reason for each one that it cannot lower.
	Lowering  []string
	Unlowered map[string]string
	// IsSampleOld is set if the daemon's own sample may still show messages that are gone.
	IsSampleOld bool
	// Scrapers lists the addresses of the recent scrapers that have not seen the drain.
	Scrapers []string
}

// Queue is a local queue.
type Queue struct {
	// Row has the fresh reports of the peers on the other instances.
	sample.Row
	// IsProtected is set if an acting rule lowers the queue or moves its messages.
	IsProtected bool
	// IsRead is set if an application reads the local instance, polls it, or is started by its trigger.
	IsRead bool
	// Successors lists the members that would get this queue manager's messages; see routing.Successors.
	Successors []string
	// SuccessorsIn has those of a sender in only one cluster, by cluster. It is nil unless the instances are in several.
	SuccessorsIn map[string][]string
	// Move describes the move of its messages. It is "" for an empty queue.
	Move string
	// OpenSenders describes the senders that have the queue open and that a suspension does not steer, or is "".
	OpenSenders string
	Arrival     Arrival
}

// Arrival describes the last message that has arrived on a queue since the suspension. The zero value means none.
type Arrival struct {
	At time.Time
	// Members lists the members whose channels delivered messages at that time.
	Members []string
	// Applications lists the local applications that have the queue open for output.
	Applications []string
	// IsGuess is set for a queue without MONQ. The message may then have been for another queue.
	IsGuess bool
}

// Inbound is a connected receiver or requester channel.
type Inbound struct {
	Channel string
	From    string // the sending queue manager
	// QuietFor is the time since its last message, or 0 if that is unknown.
	QuietFor time.Duration

	hasMessages bool
}

// Member is a queue manager in one cluster, as the local repository shows it. The list includes the local one.
type Member struct {
	QMgr, Cluster string
	IsRepository  bool
	IsSuspended   bool
	// Channel leads to it, and State is that channel's STATUS.
	Channel, State string
	Fault          string // see apitype.PeerChannel
}

func (m *Member) channel() *apitype.PeerChannel {
	return &apitype.PeerChannel{QMgr: m.QMgr, Channel: m.Channel, State: m.State, Fault: m.Fault}
}

// Peer is another member's daemon.
type Peer struct {
	QMgr string
	// Unchecked is the reason why there is no View, or "".
	Unchecked  string
	IsDraining bool
	View       apitype.PeerDrainView
}

func (f *Facts) isInEffect() bool { return f.Drain != nil && len(f.Active) == 0 }

// peer returns the daemon of a member, or nil if there is none among the peers.
func (f *Facts) peer(qmgr string) *Peer {
	if i := slices.IndexFunc(f.Peers, func(p Peer) bool { return p.QMgr == qmgr }); i >= 0 {
		return &f.Peers[i]
	}
	return nil
}

func (p *Peer) hasView() bool { return p != nil && p.Unchecked == "" }

// isReturning reports whether the member's own drain has just been undone, so that its state is about to improve.
func (p *Peer) isReturning() bool { return p.hasView() && p.View.Returning }

// repositories lists the full repositories of a cluster, and reports whether the local queue manager is one.
func (f *Facts) repositories(cluster string) (others []Member, isLocal bool) {
	for _, m := range f.Members {
		switch {
		case m.Cluster != cluster || !m.IsRepository:
		case m.QMgr == f.QMgr:
			isLocal = true
		default:
			others = append(others, m)
		}
	}
	return others, isLocal
}

// isUsable reports whether a channel in a state would send a message now.
func isUsable(state string) bool { return state == "RUNNING" || state == "INACTIVE" }
