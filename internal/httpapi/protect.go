package httpapi

import (
	"context"
	"net/http"

	"github.com/situationd/situationd/internal/protection/setup"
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
