package journal

import "time"

// Incident is the key incident of a line with the result Noted. Such a line records no action, so its keys before,
// after and moved stay empty.
type Incident struct {
	// Key names the subject and the queue manager, such as readers/QM2.
	Key string `json:"key"`
	// Event is began, spread, late or ended.
	Event string `json:"event"`
	// QMgr has the fault. The line's own key qmgr names the daemon that has seen it.
	QMgr string `json:"qmgr"`
	// Rule is left out unless a custom rule is the subject.
	Rule string `json:"rule,omitempty"`
	// At is the time of the event; its line is written later. Since is the onset of the incident.
	At    time.Time `json:"at"`
	Since time.Time `json:"since"`
	// Items lists up to 5,000 queues or other objects of the event.
	Items []string `json:"items,omitempty"`
	// Late, Moved and LongestWaitS describe the incident so far. The wait is the longest that a sample has shown.
	Late         bool    `json:"late"`
	Moved        int     `json:"moved"`
	LongestWaitS float64 `json:"longest_wait_s,omitempty"`
}
