package api

import (
	"fmt"

	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/workload"
)

// ExplainReq asks where a message would go now, and why. It puts nothing and does not change
// the next choice. Like MQOPEN, it queries the full repositories for unknown names. The reply
// carries *Explanation, or a reason code with a detail that says what to do.
type ExplainReq struct {
	Queue string
	QMgr  string // target queue manager named by the application; blank for none
	Bind  int32  // one of MQOO_BIND_*
	// Arriving explains a message that arrives over a cluster channel and is not bound, instead of a local put.
	Arriving bool
	// Moving is set for messages that MOVE takes off this queue. They are routed by the
	// cluster only, not by local definitions.
	Moving bool
}

func (ExplainReq) request() {}

// Explanation is the route of one message. `explain routing -o json` prints it as JSON.
type Explanation struct {
	Queue    string `json:"queue"`
	From     string `json:"from"`
	Bind     string `json:"bind"`     // open, notfixed or group
	Workload string `json:"workload"` // modern or v6
	// Steps are the steps of the workload algorithm. There are none if there was no choice to make.
	Steps  []workload.Step `json:"steps"`
	Chosen *string         `json:"chosen"` // the queue manager; nil if a put would fail
	// Share is the fraction of messages that each queue manager would get over many puts.
	Share map[string]float64 `json:"share"`
	QMgr  string             `json:"qmgr,omitempty"` // ExplainReq.QMgr
	// Arriving repeats ExplainReq.Arriving.
	Arriving bool `json:"arriving,omitempty"`
	// Path lists the definitions through which the name was resolved.
	Path []string `json:"path,omitempty"`
	// Reason is the result that a put would have.
	Reason string `json:"reason,omitempty"`
	// Notes are hints for the user, such as which change would alter the choice.
	Notes []string `json:"notes,omitempty"`
	// Limits are the length limits of a put on this route, in the order in which the put checks them. Only an
	// in-process connection that may put to the queue gets them.
	Limits []PutLimit `json:"-"`
	// Unknown lists the influences that the explanation cannot take into account. Only a daemon beside IBM MQ
	// sets it. Chosen is then any of the queue managers in Share.
	Unknown []string `json:"unknown,omitempty"`
}

// PutLimit is the MAXMSGL of a queue or of the queue manager.
type PutLimit struct {
	Object string
	Max    int
	Reason mqi.Reason // for a longer message
}

// Describe returns the detail of the error for a message that is too long.
func (l PutLimit) Describe(length int) string {
	return fmt.Sprintf("the message has %d bytes, and %s has MAXMSGL(%d); raise MAXMSGL", length, l.Object, l.Max)
}
