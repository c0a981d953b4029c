package apitype

import (
	"time"
)

// WaysPath is the route that tests the channels over which messages would move.
const WaysPath = "/api/v1/channels/test"

// WayTestTimeout limits one test of all ways.
const WayTestTimeout = 8 * time.Second

// WayResult is the result of the test of one channel.
type WayResult string

// The results of a WayTest.
const (
	WayOpen      WayResult = "open"
	WayClosed    WayResult = "closed"
	WayNotTested WayResult = "not_tested"
)

// WayTestRequest asks for a test of the channels.
type WayTestRequest struct {
	// Down names the queue managers that get no ping, because they may be down.
	Down []string `json:"down,omitempty"`
}

// WayTests has one result for each channel over which messages would move.
type WayTests struct {
	Channels []WayTest `json:"channels"`
}

// WayTest is the result for the cluster channel to another instance.
type WayTest struct {
	Channel string    `json:"channel"`
	QMgr    string    `json:"qmgr"`   // at the channel's other end
	Result  WayResult `json:"result"` // open, closed or not_tested
	Reason  string    `json:"reason,omitempty"`
}

// DescribeUntested explains the result WayNotTested. from is the queue manager that would send.
func (w *WayTest) DescribeUntested(from string) string {
	return "the channel " + w.Channel + " from " + from + " to " + w.QMgr + " is not tested: " + w.Reason
}
