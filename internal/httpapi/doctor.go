package httpapi

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/situationd/situationd/internal/apitype"
)

// Examiner runs the checks of situationd doctor in the daemon's process, and so with its user,
// environment and restrictions.
type Examiner interface {
	// Examine returns the findings. If digest is not "", it must match the digest of the daemon's settings.
	Examine(ctx context.Context, digest string) (apitype.Examination, error)
	// ExamineDisk returns a finding if a write to the daemon's disk hangs.
	ExamineDisk() apitype.Examination
}

// examine adds the routes of doctor. Only operators may call them, because they connect to the queue manager or write.
func (a *api) examine(mux *http.ServeMux) {
	mux.HandleFunc("GET /api/v1/doctor/disk", func(w http.ResponseWriter, r *http.Request) {
		if by, ok := a.who(r); !ok {
			a.fail(w, http.StatusForbidden, Refusal(by))
			return
		}
		a.json(w, http.StatusOK, a.daemon.ExamineDisk())
	})
	examining := make(chan struct{}, 1)
	mux.HandleFunc("GET /api/v1/doctor", func(w http.ResponseWriter, r *http.Request) {
		if by, ok := a.who(r); !ok {
			a.fail(w, http.StatusForbidden, Refusal(by))
			return
		}
		ctx, cancel := context.WithTimeout(r.Context(), apitype.DoctorTimeout)
		defer cancel()
		_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(apitype.DoctorTimeout + writeTimeout)) // on error the default deadline applies
		select {
		case examining <- struct{}{}:
			defer func() { <-examining }()
		case <-ctx.Done():
			a.fail(w, http.StatusServiceUnavailable, errors.New("another run of situationd doctor is under way"))
			return
		}
		if result, err := a.daemon.Examine(ctx, r.URL.Query().Get("digest")); err != nil {
			a.fail(w, http.StatusConflict, err)
		} else {
			a.json(w, http.StatusOK, result)
		}
	})
}
