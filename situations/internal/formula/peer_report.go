package formula

import "time"

// Service states whether applications take the messages of a queue instance.
type Service string

// The values of Service. The zero value means that the samples are inconclusive.
const (
	ServiceUnknown  Service = ""
	ServiceServed   Service = "served"
	ServiceUnserved Service = "unserved"
	// ServiceBehind also counts as unserved: the oldest message has waited too long.
	ServiceBehind Service = "behind"
)

// ServiceReport is a daemon's view of its own instance of a queue.
type ServiceReport struct {
	Service Service
	// Growing is set if the depth has risen at the last two samples.
	Growing bool
	// Unsteady is set if the backlog is growing, or one of the last three samples found no reader.
	Unsteady bool
	// State is blank if the samples are inconclusive, and in the reports of earlier releases.
	State ServiceState `json:",omitempty"`
	// Wait is the age of the oldest message of an instance that is behind, and else 0. No edge depends on it, so
	// it is not stored.
	Wait time.Duration `json:"-"`
	// AgeMisleads is set if MSGAGE is that of an old message that does not wait, such as an uncommitted put. Only
	// the instance's own daemon knows it.
	AgeMisleads bool `json:"-"`
	// Polls is set if the reader opens the queue only from time to time.
	Polls bool `json:",omitempty"`
	// Leftovers counts the old messages that readers skip. While there are any, MSGAGE does not measure a wait, and
	// only a depth above Leftovers shows waiting messages.
	Leftovers int `json:",omitempty"`
}

// PeerReport is the latest report of the daemon that acts for another instance. It is the zero
// value if that daemon is not a peer or has not answered recently.
type PeerReport struct {
	ServiceReport
	Known              bool
	CurDepth, MaxDepth int // MaxDepth is 0 if unknown
	// Withdrawn is set if the queue manager is suspended, or its cluster receivers are stopped.
	Withdrawn bool `json:",omitempty"`
	// The remaining fields affect no rule's decision, so they are not stored.
	//
	// Inaction is the reason why that daemon would not act if the instance lost its readers, or "". NoWitness is set if
	// that daemon cannot be a witness either, that is, confirm that its instance stays while another is lowered.
	Inaction  string `json:"-"`
	NoWitness bool   `json:"-"`
	// Lowered is set if the daemon has lowered the instance. MayBeLowered is set if the daemon's version is too old
	// to report that.
	Lowered      bool `json:"-"`
	MayBeLowered bool `json:"-"`
	// Held is set if the queue is on hold there. Priority is the CLWLPRTY in that daemon's sample.
	Held     bool `json:"-"`
	Priority int  `json:"-"`
}

// HalfFull reports whether the instance is known to be half full or more.
func (p *PeerReport) HalfFull() bool { return p.MaxDepth > 0 && 2*p.CurDepth >= p.MaxDepth }

// ServiceState grades how well the readers of a queue instance take its messages. T is the rule's max_wait.
type ServiceState string

// The states, from worst to best. The zero value means that the samples are inconclusive.
const (
	// StateUnserved is an instance without a reader, or whose reader has got nothing while messages waited T/2.
	StateUnserved ServiceState = "unserved"
	// StateBehind is an instance whose oldest message has waited T/2.
	StateBehind ServiceState = "behind"
	// StateBusy is an instance whose oldest message has waited T/4, whose reader polls, or that has messages
	// of unknown age.
	StateBusy ServiceState = "busy"
	// StateKeepsUp is any other instance.
	StateKeepsUp ServiceState = "keeps_up"
)

// ServiceState returns the state of another instance. An instance without a report counts as busy: better
// than an unserved one, and no reason to lower a slow one.
func (x *Instance) ServiceState() ServiceState {
	switch report := &x.Peer; {
	case report.State != "":
		return report.State
	case report.Service == ServiceServed && report.Growing: // earlier releases report no state
		return StateBusy
	case report.Service == ServiceServed:
		return StateKeepsUp
	case report.Service == ServiceBehind && x.Readers > 0:
		return StateBehind
	case report.Service != ServiceUnknown, x.ReadersKnown && x.Readers == 0 && !report.Known:
		return StateUnserved
	}
	return StateBusy
}

// IsServed reports whether a state means that the readers take the messages in time.
func IsServed(s ServiceState) bool { return s == StateBusy || s == StateKeepsUp }

// IsServed reports whether the daemon of another instance has confirmed that its readers take the messages in time.
func (x *Instance) IsServed() bool {
	return IsServed(x.ServiceState()) && (x.Peer.State != "" || x.Peer.Service != ServiceUnknown || x.Readers > 0)
}
