package httpapi

import (
	"encoding/json"
	"errors"
	"io"
	"net/http"

	"github.com/situationd/situationd/internal/apitype"
)

func (a *api) dryRun(w http.ResponseWriter, r *http.Request) {
	if by, ok := a.who(r); !ok {
		a.text(w, http.StatusForbidden, "reload: "+Refusal(by).Error()+"\n")
		return
	}
	var request apitype.DryRunRequest
	if err := a.decode(r, func(dec *json.Decoder) error { return dec.Decode(&request) }); err != nil && !errors.Is(err, io.EOF) {
		a.text(w, http.StatusBadRequest, `reload: expected no body, or at most 8 MiB of {"files": [{"name": NAME, "data": BASE64}]}: `+err.Error()+"\n")
		return
	}
	text, err := a.daemon.DryRun(r.Context(), request.Files)
	a.reloadResult(w, text, err)
}
