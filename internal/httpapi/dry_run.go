package httpapi

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
)

// DryRunPath is the route of a dry run.
const DryRunPath = "/-/reload/dry-run"

// Draft is a rule file that is not installed yet.
type Draft struct {
	Name string `json:"name"`
	Data []byte `json:"data"` // base64 in JSON
}

// DryRunRequest is the optional body of a dry run.
type DryRunRequest struct {
	Files []Draft `json:"files"`
}

// DryRunner is a Daemon that can preview a reload.
type DryRunner interface {
	// DryRun returns the changes and the actions that a reload would cause, or the errors in the files.
	DryRun(ctx context.Context, drafts []Draft) (text string, err error)
}

func (a *api) dryRun(w http.ResponseWriter, r *http.Request) {
	daemon, able := a.daemon.(DryRunner)
	if !able {
		http.NotFound(w, r)
		return
	}
	if by, ok := a.who(r); !ok {
		a.text(w, http.StatusForbidden, "reload: "+Refusal(by).Error()+"\n")
		return
	}
	var request DryRunRequest
	if err := a.decode(r, func(dec *json.Decoder) error { return dec.Decode(&request) }); err != nil && !errors.Is(err, io.EOF) {
		a.text(w, http.StatusBadRequest, `reload: expected no body, or at most 8 MiB of {"files": [{"name": NAME, "data": BASE64}]}: `+err.Error()+"\n")
		return
	}
	text, err := daemon.DryRun(r.Context(), request.Files)
	a.reloadResult(w, text, err)
}
