package apitype

import (
	"fmt"
	"time"

	"github.com/situationd/situationd/internal/protection/setup"
)

// Inspection is the answer of /api/v1/protect.
type Inspection struct {
	Instances []setup.Instance `json:"instances"`
	// Refusal is the reason why the daemon would accept no rule, or empty.
	Refusal string `json:"refusal,omitempty"`
	// Stored lists the stored rules of the queues. A standby reports these, but no instances.
	Stored []setup.Rule `json:"stored,omitempty"`
	// Unfinished is set while a change is open. The instances may then show values that will be put back.
	Unfinished *UnfinishedProtect `json:"unfinished,omitempty"`
	// Damaged is set if the stored rules come from the last good copy of their file.
	Damaged bool `json:"damaged,omitempty"`
	// Protection has the verdicts on the protected queues. Only /api/v1/protect/stored reports them.
	Protection []Protection `json:"protection,omitempty"`
}

// UnfinishedProtect is a change that is neither stored nor put back yet.
type UnfinishedProtect struct {
	ID      string `json:"id"`
	By      string `json:"by"`
	Decider string `json:"decider"`
}

// DeciderWait is how long a member waits for the outcome of a change before it puts its values back.
const DeciderWait = time.Hour

// DescribeWait explains the wait for a decider that does not answer, and how it ends.
func (u *UnfinishedProtect) DescribeWait() string {
	return fmt.Sprintf("an unfinished situationd protect by %.48s waits for the daemon of %.48s, which alone knows its outcome; start that daemon, "+
		"or else the members restore their previous values after %.0f minutes of waiting", u.By, u.Decider, DeciderWait.Minutes())
}

// SlowAnswerTimeout limits a request of protect or unprotect, even if the daemon makes progress.
const SlowAnswerTimeout = 30 * time.Minute
