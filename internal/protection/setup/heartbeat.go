package setup

import (
	"fmt"
	"time"

	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/internal/util/wording"
)

const (
	// minHeartbeat is the least HBINT that IBM advises. A shorter one ends healthy channels on a slow network.
	minHeartbeat = 10
	maxHeartbeat = 60
	// heartbeatsPerMaxWait leaves half of max_wait to the other instances, because a channel fails after two heartbeats.
	heartbeatsPerMaxWait = 4
)

// Receiver is a cluster receiver channel. Its HBINT decides when the senders notice the loss of its host.
type Receiver struct {
	Channel   string `json:"channel"`
	Heartbeat int    `json:"hbint"`
}

// timeout returns the silence after which a channel fails, as IBM documents it. It is 0 without heartbeats.
func (r Receiver) timeout() time.Duration {
	return time.Duration(r.Heartbeat+min(r.Heartbeat, 60)) * time.Second
}

// IsSlow reports whether the loss of the host makes messages late, and a safe heartbeat would shorten their wait.
func (r Receiver) IsSlow(maxWait time.Duration) bool {
	return r.Heartbeat == 0 || (r.Heartbeat > minHeartbeat && r.timeout() >= maxWait)
}

// Effect describes what a lost host costs with this heartbeat.
func (r Receiver) Effect(qmgr string) string {
	duration := "for about " + wording.Duration(r.timeout())
	if r.Heartbeat == 0 {
		duration = "until TCP gives up"
	}
	return fmt.Sprintf("if the host of %s loses its power or network, it still gets messages %s, because %s has HBINT(%d)", qmgr, duration, r.Channel, r.Heartbeat)
}

// Alter returns the command that sets an attribute of the channel.
func (r Receiver) Alter(attribute string) string {
	return fmt.Sprintf("ALTER CHANNEL(%s) CHLTYPE(CLUSRCVR) %s", cmdline.MQSC(r.Channel), attribute)
}

// AlterHeartbeat returns the command that sets the advised heartbeat.
func (r Receiver) AlterHeartbeat(maxWait time.Duration) string {
	seconds := int(maxWait.Seconds()) / heartbeatsPerMaxWait
	return r.Alter(fmt.Sprintf("HBINT(%d)", min(max(seconds, minHeartbeat), maxHeartbeat)))
}
