package apitype

import (
	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/internal/protection/rating"
	"github.com/situationd/situationd/situations/sample"
)

// The routes that the views of the site use.
const (
	InstancesPath = "/api/v1/instances"
	AttentionPath = "/api/v1/attention"
	SymptomsPath  = "/api/v1/symptoms"
)

// Symptoms is the answer of /api/v1/symptoms: all faults that one daemon sees, also the handled ones. They are no part
// of the status, which must stay small when thousands of queues fail.
type Symptoms struct {
	Symptoms []incident.Symptom `json:"symptoms"`
	// Timeline has the last five events of this daemon's incidents, oldest first, without their items.
	Timeline []incident.Event `json:"timeline"`
}

// Instances is the answer of /api/v1/instances: one daemon's share of the table of the site.
type Instances struct {
	Instances []GuardedInstance `json:"instances"`
	// Queues has the other local queues. If the two lists would exceed 8,000 entries, the healthy and shallow ones are left out.
	Queues  []GuardedInstance `json:"queues"`
	Senders Senders           `json:"sending_channels"`
	// AgeS is the age of the sample in seconds. It is left out before the first one.
	AgeS *float64 `json:"age_s,omitempty"`
	// ExternalURL is the address of the console for browsers. It is left out without http.external_url.
	ExternalURL string `json:"external_url,omitempty"`
}

// Senders counts the sending channels that a daemon's samples show. An inactive channel is neither running nor down.
type Senders struct {
	Running int `json:"running"`
	// Down counts those that are retrying, paused or stopped.
	Down int `json:"down"`
	// Watched is set if the daemon would report a stalled cluster channel, even one that no sample shows.
	Watched bool `json:"watched"`
}

// GuardedInstance is a local instance of a queue. It is guarded if its rule lowers it or moves its messages, or would if
// it did not only observe. Unknown values are null.
type GuardedInstance struct {
	Queue    string   `json:"queue"`
	Clusters []string `json:"clusters,omitempty"`
	// Rules names the situations that watch the instance.
	Rules []string `json:"rules,omitempty"`
	// Condition is late, need-you, unknown, pending, handled, observed or normal. It is "" without a rule.
	Condition Condition `json:"condition"`
	// Service is unserved, behind, busy or keeps_up. It is left out if it is unknown.
	Service sample.ServiceState `json:"service_state,omitempty"`
	Lowered bool                `json:"lowered,omitempty"`
	Depth   *int                `json:"CURDEPTH"`
	Readers *int                `json:"IPPROCS"`
	// WaitS is how long the oldest message has waited for a reader, in seconds.
	WaitS    *float64 `json:"wait_s"`
	MaxWaitS *float64 `json:"max_wait_s"`
	// Hours is the key served of the rule that has MaxWaitS.
	Hours string `json:"hours,omitempty"`
	// Protection is protected, partly, unprotected, off or unknown. It can be "" for an instance that is not guarded.
	Protection rating.State `json:"protection"`
	// ByFormula is set if only formulas protect the instance. They may miss a reader that hangs.
	ByFormula bool `json:"by_formula,omitempty"`
	// Gap is the gap that determines Protection. It is left out for a protected instance.
	Gap *Gap `json:"gap,omitempty"`
	// Unmonitored is the gap no_monq of an instance with ByFormula. It is only advice, so it is never Gap.
	Unmonitored *Gap `json:"unmonitored,omitempty"`
	// Hold is the gap of a hold that covers the instance. An outage can take its place as Gap.
	Hold *Gap `json:"hold,omitempty"`
	// Others names up to 16 other queue managers that have an instance.
	Others []string `json:"others,omitempty"`
}
