package qmgr

import (
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/internal/channel"
	"github.com/situationd/situationd/mqengine/store"
)

// ConnID identifies a local application's connection. It is unique for the life of the process.
type ConnID uint64

// LinkID identifies a network link of a message channel. It is unique for the life of the process.
type LinkID = channel.LinkID

// BodyRef refers to a message body. The bytes are held by the shell: the code that calls Step and does all I/O.
type BodyRef = channel.BodyRef

// Event is an input to Machine.Step.
type Event interface{ event() }

type (
	// Connect is an MQCONN. It must precede the connection's requests.
	Connect struct {
		Conn ConnID
		Appl api.Appl
	}
	// Disconnect is an MQDISC, which commits. If Abrupt is set, the application died and its work is backed out.
	Disconnect struct {
		Conn   ConnID
		Abrupt bool
	}
	// Call is one request from an application. The Reply carries the same Tag.
	Call struct {
		Conn    ConnID
		Tag     uint64
		Request api.Request
	}
	// LinkAccepted reports an inbound network connection. The machine waits for its first frame.
	LinkAccepted struct {
		Link     LinkID
		Remote   string
		Local    string
		Security *channel.Security // nil: no TLS
		Origin   Origin
	}
	// LinkUp reports that a Dial succeeded.
	LinkUp struct {
		Link     LinkID
		Local    string
		Security *channel.Security
	}
	// LinkFrame delivers a decoded frame. The shell has already assigned ids to the bodies in it.
	LinkFrame struct {
		Link  LinkID
		Frame *channel.Frame
	}
	// LinkAsked reports that a Dial has begun, or that a hello or a heartbeat was sent. The wait of KAINT begins
	// with it, and not with the turn, whose effects wait for the disk.
	LinkAsked struct{ Link LinkID }
	// LinkReceiving reports that a part of a frame has arrived.
	LinkReceiving struct{ Link LinkID }
	// LinkDown reports that a Dial failed or a link ended. It is the last event of that link.
	LinkDown struct {
		Link   LinkID
		Reason string
		ID     string // MQ's AMQ message id for the cause, or blank if it has no specific one
	}
	// ListenerUp reports that a Listen succeeded. Addr is the bound address.
	ListenerUp struct{ Name, Addr string }
	// ListenerDown reports that a Listen failed, or that a listener ended unexpectedly.
	ListenerDown struct{ Name, Reason string }
	// KeysRead reports the result of a KeyChange.
	KeysRead struct {
		Refresh uint64
		Reason  string // why the key repository could not be read; blank on success
	}
	// MemberKeysChanged reports that the certificates or the members behind Config.MemberTLS have changed.
	MemberKeysChanged struct{}
	// CertificateRefused reports a handshake in which one end did not accept the other's certificate.
	CertificateRefused struct {
		Addr    string // of the partner
		Dialled bool
		Reason  string // why this end refused; blank if the partner did
	}
	// EndChannels is the first step of an orderly shutdown: channels finish their current batches, and
	// no channel starts. Effects.ChannelsEnded reports completion.
	EndChannels struct{}
	// End is the last step of an orderly shutdown. It stores the nonpersistent messages of queues with NPMCLASS(HIGH).
	End struct{}
	// Space reports free disk space. Low is set when the reserve is reached; puts then fail with
	// MQRC_Q_SPACE_NOT_AVAILABLE. Room is the number of bytes left before that, or 0 if unknown.
	Space struct {
		Low  bool
		Room int64
		Used int // percent of the disk, rounded up; 0 if unknown
	}
	// Quiesce starts a controlled shutdown (endmqm -c). Effects.Ended is set once no application
	// has work in progress.
	Quiesce struct{}
	// Tick fires timers that are due; the shell sends it at NextDeadline.
	Tick struct{}
)

func (Connect) event()            {}
func (Disconnect) event()         {}
func (Call) event()               {}
func (LinkAccepted) event()       {}
func (LinkUp) event()             {}
func (LinkFrame) event()          {}
func (LinkAsked) event()          {}
func (LinkReceiving) event()      {}
func (LinkDown) event()           {}
func (ListenerUp) event()         {}
func (ListenerDown) event()       {}
func (KeysRead) event()           {}
func (MemberKeysChanged) event()  {}
func (CertificateRefused) event() {}
func (End) event()                {}
func (EndChannels) event()        {}
func (Space) event()              {}
func (Quiesce) event()            {}
func (Tick) event()               {}

// Effects collects the outputs of one or more Steps, which together form a turn. The shell reuses one
// value, and Reset keeps its memory.
type Effects struct {
	Unit    store.Unit
	Replies []Reply
	Frames  []FrameOut
	Dials   []Dial
	Keys    []KeyChange // apply before Dials
	Closes  []LinkID
	// Listens and Unlistens start and stop listeners. Apply them before sending the turn's replies.
	Listens   []Listen
	Unlistens []string
	Copies    []BodyCopy     // new bodies; create them before applying anything else
	Drop      []store.BodyID // bodies that nothing refers to any more
	Touched   []uint32       // numbers of queues whose Status changed (may repeat)
	// ClusterChanged is set if the instances of a cluster queue changed.
	ClusterChanged bool
	Log            []LogEntry
	// Stopped lists the connections to close after their replies are sent, as for STOP CONN.
	Stopped []ConnID
	// Ended is set when a Quiesce is complete. The shell shuts down after it has applied this turn.
	Ended bool
	// ChannelsEnded is set when, after EndChannels, no channel has a link any more.
	ChannelsEnded bool

	now      time.Time // the time of the current Step
	scanCost int       // the work of selectors in this turn
}

// Reset empties the effects.
func (fx *Effects) Reset() {
	fx.Unit.Reset()
	clear(fx.Replies)
	clear(fx.Frames)
	fx.Replies, fx.Frames = fx.Replies[:0], fx.Frames[:0]
	fx.Copies = fx.Copies[:0]
	fx.Dials = fx.Dials[:0]
	fx.Closes = fx.Closes[:0]
	fx.Keys = fx.Keys[:0]
	fx.Listens, fx.Unlistens = fx.Listens[:0], fx.Unlistens[:0]
	fx.Drop, fx.Touched = fx.Drop[:0], fx.Touched[:0]
	fx.Log, fx.Stopped = fx.Log[:0], fx.Stopped[:0]
	fx.ClusterChanged = false
	fx.Ended = false
	fx.ChannelsEnded = false
	fx.scanCost = 0
}

// FrameOut is a frame to send on a link. The shell resolves its body references before it applies the unit.
type FrameOut struct {
	Link  LinkID
	Frame *channel.Frame
}

// Dial requests a network connection. The result is a LinkUp or LinkDown with the same Link.
type Dial struct {
	Link LinkID
	Addr string // host:port, from CONNAME host(port)
	// CipherSpec is SSLCIPH of the channel; blank for no TLS.
	CipherSpec string
}

// KeyChange requests that the key repository be read from a folder. The result is a KeysRead.
type KeyChange struct {
	Folder  string // SSLKEYR; blank for none
	Refresh uint64 // echoed in KeysRead
}

// Listen requests a listener. The result is a ListenerUp or ListenerDown with the same Name.
type Listen struct {
	Name string
	Addr string // host:port; a blank host means all addresses, and port 0 any free port
}

// LogEntry is a line for the error log: an AMQ message with its text.
type LogEntry struct {
	ID   string // for example AMQ9002I
	Text string
}
