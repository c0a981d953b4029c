package httpapi

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"github.com/situationd/situationd/internal/protect/setup"
)

// Inspector is a Daemon that can describe its instances for situationd protect.
type Inspector interface {
	// Inspect describes the local queues that match some names or patterns. It changes nothing.
	Inspect(ctx context.Context, queues []string) (Inspection, error)
}

// Inspection is the answer of /api/v1/protect.
type Inspection struct {
	Instances []setup.Instance `json:"instances"`
	// Refusal is the reason why the daemon would accept no rule, or empty.
	Refusal string `json:"refusal,omitempty"`
	// Stored lists the stored rules of the queues. A standby reports these, but no instances.
	Stored []setup.Rule `json:"stored,omitempty"`
	// Unfinished is set while a change is open. The instances may then show values that will be put back.
	Unfinished *UnfinishedProtect `json:"unfinished,omitempty"`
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
	return fmt.Sprintf("an unfinished protect by %.48s waits for the daemon of %.48s, which holds its outcome; start that daemon, "+
		"or else the members put their values back after %.0f minutes of waiting", u.By, u.Decider, DeciderWait.Minutes())
}

func (a *api) protect(mux *http.ServeMux) {
	inspector, ok := a.daemon.(Inspector)
	if !ok {
		return
	}
	mux.HandleFunc("GET /api/v1/protect", func(w http.ResponseWriter, r *http.Request) {
		answer, err := inspector.Inspect(r.Context(), r.URL.Query()["queue"])
		a.answer(w, answer, err)
	})
}
