package httpapi

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/situationd/situationd/internal/apitype"
)

// Drainer takes the daemon's queue manager out of the clusters before a stop.
type Drainer interface {
	// DrainState reads the queue manager, asks the peers, and changes nothing.
	DrainState(ctx context.Context, r apitype.DrainRequest) (apitype.DrainState, error)
	// BeginDrain suspends the queue manager. Repeating it changes nothing.
	BeginDrain(ctx context.Context, by string, r apitype.DrainRequest) (apitype.DrainState, error)
	// ContinueDrain starts the moves that rules allow.
	ContinueDrain(ctx context.Context, by string, r apitype.DrainRequest) (apitype.DrainState, error)
	// UndoDrain resumes the queue manager where the drain suspended it.
	UndoDrain(ctx context.Context, by string, r apitype.DrainRequest) (apitype.DrainUndone, error)
	// PeerDrain takes a fresh look at some queues, for the daemon of a member that is being drained.
	PeerDrain(ctx context.Context, qmgr string, queues []string) (apitype.PeerDrainView, error)
}

func drainRequestOf(query url.Values) (r apitype.DrainRequest, err error) {
	r.Except = query["except"]
	if text := query.Get("timeout_s"); text != "" {
		if r.TimeoutS, err = strconv.ParseFloat(text, 64); err != nil {
			return r, fmt.Errorf("%w: timeout_s must be a number of seconds, not %.60q", apitype.ErrBadRequest, text)
		}
	}
	r.Force, err = apitype.QueryFlag(query, "force")
	return r, err
}

// drain adds the routes of a Drainer.
func (a *api) drain(mux *http.ServeMux) {
	patient := func(serve http.HandlerFunc) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) {
			ctx, cancel := context.WithTimeout(r.Context(), apitype.DrainTimeout)
			defer cancel()
			_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(apitype.DrainTimeout + writeTimeout)) // on error the default deadline applies
			serve(w, r.WithContext(ctx))
		}
	}
	mux.HandleFunc("GET /api/v1/drain", patient(func(w http.ResponseWriter, r *http.Request) {
		if by, ok := a.who(r); !ok { // the request reads every queue, and subscribes to cluster queues
			a.fail(w, http.StatusForbidden, Refusal(by))
			return
		}
		request, err := drainRequestOf(r.URL.Query())
		if err != nil {
			a.answer(w, nil, err)
			return
		}
		state, err := a.daemon.DrainState(r.Context(), request)
		a.answer(w, state, err)
	}))
	mux.HandleFunc("GET /api/v1/peer/drain", patient(func(w http.ResponseWriter, r *http.Request) {
		view, err := a.daemon.PeerDrain(r.Context(), r.URL.Query().Get("qmgr"), r.URL.Query()["queue"])
		a.answer(w, view, err)
	}))
	mux.HandleFunc("POST /api/v1/drain", patient(drainChange(a, a.daemon.BeginDrain)))
	mux.HandleFunc("POST /api/v1/drain/move", patient(drainChange(a, a.daemon.ContinueDrain)))
	mux.HandleFunc("POST /api/v1/drain/undo", patient(drainChange(a, a.daemon.UndoDrain)))
}

func drainChange[A any](a *api, do func(context.Context, string, apitype.DrainRequest) (A, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		change(a, w, r, func(by string, q apitype.DrainRequest) (A, error) { return do(r.Context(), by, q) })
	}
}
