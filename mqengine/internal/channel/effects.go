package channel

import "time"

// Effects lists the work that the caller must do after a Step, in this order: write the positions and the
// record in one store unit, send the frames, close the link. If Sync is set, nothing may be sent before that
// unit is durable.
type Effects struct {
	Dial   string // address to connect to; the caller answers with LinkUp or LinkDown
	Frames []*Frame
	Close  bool // end the link after the frames
	Record []byte
	Sync   bool
	// Removed lists the positions on the transmission queue whose messages have arrived. Released lists those
	// that are available again, after RESOLVE or a stop before they were sent.
	Removed, Released []uint64
	Dropped           []BodyRef // receiver: bodies of duplicate or undelivered messages
	// Fates lists the messages in Removed that did not reach their destination queue.
	Fates []Settled
	// Failed is set if the link broke, is stalled or could not be made; waiting messages may then be
	// routed again.
	Failed bool
	// Ping asks the caller to try a second connection to a silent partner, and to report an answer with Kick.
	Ping bool
	Log  []Log
}

// Log is a line for the error log.
type Log struct{ ID, Text string }

// Reset empties the effects but keeps the slices' capacity.
func (fx *Effects) Reset() {
	clear(fx.Frames)
	*fx = Effects{
		Frames: fx.Frames[:0], Removed: fx.Removed[:0], Released: fx.Released[:0],
		Dropped: fx.Dropped[:0], Fates: fx.Fates[:0], Log: fx.Log[:0],
	}
}

func (fx *Effects) log(id, text string) { fx.Log = append(fx.Log, Log{id, text}) }

// Event is something that happens to a channel.
type Event interface{ channelEvent() }

// The events of a Sender. Those marked "also Receiver" apply to a Receiver too.
type (
	// Start is START CHANNEL. It also restarts a channel that was running when the queue manager ended.
	Start struct{}
	// Wake reports a message for the channel on the transmission queue. It triggers an inactive channel.
	Wake struct{}
	// Kick reports that the partner is alive, so a retrying channel connects at once. Anew means that the
	// partner has published its channel again, which may have cured a sequence number mismatch.
	Kick struct{ Anew bool }
	// Renumber is REFRESH CLUSTER: the channel begins a new numbering with its next link (also Receiver).
	Renumber struct{}
	// LinkUp reports that the dialled link is connected.
	LinkUp struct{}
	// Asked reports that a dial has begun, or that a hello or a heartbeat has left this process.
	Asked struct{}
	// Receiving reports that a part of a frame has arrived (only Receiver).
	Receiving struct{}
	// LinkDown reports that the link has ended or could not be made (also Receiver).
	LinkDown struct {
		Reason string
		ID     string // AMQ message ID for the reason; blank for AMQ9999E
	}
	// FrameIn is a frame from the other end (also Receiver).
	FrameIn struct{ Frame *Frame }
	// Renew makes the channel finish its batches and reconnect. A blank Reason means that the certificates
	// changed.
	Renew struct{ Reason string }
	// Stop is STOP CHANNEL (also Receiver). Force ends the link without waiting for confirmations. Inactive
	// lets a later message trigger the channel again. Keep means that the queue manager is ending, and that the
	// channel resumes after its restart.
	Stop struct{ Force, Inactive, Keep bool }
	// Tick fires all timers that are due (also Receiver).
	Tick struct{}
)

func (Start) channelEvent()     {}
func (Wake) channelEvent()      {}
func (Kick) channelEvent()      {}
func (Renumber) channelEvent()  {}
func (LinkUp) channelEvent()    {}
func (Asked) channelEvent()     {}
func (Receiving) channelEvent() {}
func (LinkDown) channelEvent()  {}
func (FrameIn) channelEvent()   {}
func (Renew) channelEvent()     {}
func (Stop) channelEvent()      {}
func (Tick) channelEvent()      {}

// earliest returns the earlier of two deadlines. The zero time means no deadline.
func earliest(a, b time.Time) time.Time {
	if a.IsZero() || (!b.IsZero() && b.Before(a)) {
		return b
	}
	return a
}

// due reports whether the deadline at is set and has been reached.
func due(at, now time.Time) bool { return !at.IsZero() && !now.Before(at) }

// receiveTimeout returns how long to wait for a frame, given the heartbeat interval hb. As in MQ, that is twice
// hb, or hb plus a minute if hb is a minute or more.
func receiveTimeout(hb time.Duration) time.Duration {
	if hb < time.Minute {
		return 2 * hb
	}
	return hb + time.Minute
}
