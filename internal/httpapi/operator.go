package httpapi

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/util/safejson"
	"github.com/situationd/situationd/internal/util/wording"
)

// Operator carries out the changes that people request.
type Operator interface {
	// Hold stops all actions on the given queues. Release allows them again.
	Hold(by string, r apitype.HoldRequest) (apitype.Held, error)
	Release(by string, r apitype.ReleaseRequest) (apitype.Released, error)
	// Lowered lists the lowered instances with their reasons.
	Lowered() apitype.Lowered
	// Revert restores the values that the daemon lowered: all of them if r names no queue.
	Revert(ctx context.Context, by string, r apitype.RevertRequest) (apitype.Reverted, error)
	// Readers lists the applications that read a queue. StopReaders ends their connections.
	Readers(ctx context.Context, queue string) (apitype.Readers, error)
	StopReaders(ctx context.Context, by string, r apitype.StopRequest) (apitype.Readers, error)
	// Explain returns the explanations for the items of a situation.
	Explain(situation, queue string) ([]apitype.Explanation, error)
}

// operate adds the routes of an Operator.
func (a *api) operate(mux *http.ServeMux) {
	mux.HandleFunc("GET /api/v1/lowered", func(w http.ResponseWriter, _ *http.Request) {
		a.json(w, http.StatusOK, a.daemon.Lowered())
	})
	mux.HandleFunc("GET /api/v1/explain/situation", func(w http.ResponseWriter, r *http.Request) {
		list, err := a.daemon.Explain(r.URL.Query().Get("name"), r.URL.Query().Get("queue"))
		a.answer(w, map[string]any{"items": list}, err)
	})
	mux.HandleFunc("POST /api/v1/hold", func(w http.ResponseWriter, r *http.Request) {
		change(a, w, r, func(by string, q apitype.HoldRequest) (apitype.Held, error) { return a.daemon.Hold(by, q) })
	})
	mux.HandleFunc("POST /api/v1/release", func(w http.ResponseWriter, r *http.Request) {
		change(a, w, r, func(by string, q apitype.ReleaseRequest) (apitype.Released, error) { return a.daemon.Release(by, q) })
	})
	mux.HandleFunc("GET /api/v1/readers", func(w http.ResponseWriter, r *http.Request) {
		readers, err := a.daemon.Readers(r.Context(), r.URL.Query().Get("queue"))
		a.answer(w, readers, err)
	})
	mux.HandleFunc("POST /api/v1/readers/stop", func(w http.ResponseWriter, r *http.Request) {
		change(a, w, r, func(by string, q apitype.StopRequest) (apitype.Readers, error) {
			return a.daemon.StopReaders(r.Context(), by, q)
		})
	})
	mux.HandleFunc("POST /api/v1/revert", func(w http.ResponseWriter, r *http.Request) {
		change(a, w, r, func(by string, q apitype.RevertRequest) (apitype.Reverted, error) {
			return a.daemon.Revert(r.Context(), by, q)
		})
	})
}

// change authorizes and decodes a request that changes something, calls do, and writes the result.
func change[Q, A any](a *api, w http.ResponseWriter, r *http.Request, do func(by string, q Q) (A, error)) {
	by, ok := a.who(r)
	if !ok {
		a.fail(w, http.StatusForbidden, Refusal(by))
		return
	}
	var q Q
	if err := a.decode(r, func(dec *json.Decoder) error { return readRequest(dec, &q) }); err != nil {
		text := wording.Plain(err.Error(), safejson.MaxText)
		a.json(w, http.StatusBadRequest, apitype.Failure{Error: "invalid request: " + text, UnknownKey: unknownKeyIn(text)})
		return
	}
	if err := a.daemon.CheckDisk(); err != nil {
		a.answer(w, nil, err)
		return
	}
	answer, err := do(by, q)
	a.answer(w, answer, err)
}

// readRequest decodes a body that holds exactly one JSON object. It rejects further text, which would
// otherwise be ignored silently.
func readRequest(dec *json.Decoder, into any) error {
	dec.DisallowUnknownFields()
	err := dec.Decode(into)
	var kind *json.UnmarshalTypeError
	switch {
	case errors.Is(err, io.EOF):
		return errors.New("the body is empty, expected a JSON object")
	case errors.As(err, &kind) && kind.Field == "":
		return fmt.Errorf("expected a JSON object, not %s", kind.Value)
	case errors.As(err, &kind):
		return fmt.Errorf("%s has the wrong type: %s", kind.Field, kind.Value)
	case err != nil:
		return err
	}
	if _, err := dec.Token(); !errors.Is(err, io.EOF) {
		return errors.New("there is more text after the JSON object")
	}
	return nil
}

// answer writes value as JSON, or the error with its HTTP status.
func (a *api) answer(w http.ResponseWriter, value any, err error) {
	if err == nil {
		a.json(w, http.StatusOK, value)
		return
	}
	code := http.StatusInternalServerError
	if kind := apitype.KindOf(err); kind != nil {
		code = kinds[kind]
	}
	a.fail(w, code, errors.New(apitype.Text(err)))
}

// kinds maps the errors of an Operator and a Redistributor to HTTP statuses.
var kinds = map[error]int{
	apitype.ErrBadRequest: http.StatusBadRequest, apitype.ErrNotFound: http.StatusNotFound, apitype.ErrRefused: http.StatusForbidden,
	apitype.ErrBusy: http.StatusConflict, apitype.ErrUnavailable: http.StatusServiceUnavailable,
}
