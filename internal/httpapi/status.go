package httpapi

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"

	"github.com/situationd/situationd/internal/apitype"
)

// status serves the whole status, or the items that match a filter.
func (a *api) status(w http.ResponseWriter, r *http.Request) {
	values := r.URL.Query()
	filter := apitype.StatusFilter{Queue: values.Get("queue"), Situation: values.Get("situation"), State: apitype.ItemState(values.Get("state"))}
	if filter.State != "" && filter.State != apitype.StateActive && !slices.Contains(apitype.ItemStates, filter.State) {
		var names []string
		for _, state := range apitype.ItemStates {
			names = append(names, string(state))
		}
		a.fail(w, http.StatusBadRequest, fmt.Errorf("state must be %s or %s, not %q", strings.Join(names, ", "), apitype.StateActive, filter.State))
		return
	}
	if filter != (apitype.StatusFilter{}) {
		status := a.daemon.StatusOf(filter)
		if by, ok := a.who(r); !ok {
			status.Refusal = Refusal(by).Error()
		}
		a.json(w, http.StatusOK, status)
		return
	}
	body, err := a.whole.get(r.Context())
	if err != nil {
		a.fail(w, http.StatusInternalServerError, err)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Cache-Control", "no-store")
	if _, err := w.Write(body); err != nil {
		a.logger.Debug("cannot write the HTTP response", "error", err)
	}
}

// shared builds a large document once for all concurrent requests. Each request gets a document whose
// build started after the request arrived.
type shared struct {
	build func() any
	turn  chan struct{} // allows one build at a time

	mu   sync.Mutex
	next *sharedAnswer // the build that has not started yet
}

type sharedAnswer struct {
	done chan struct{}
	body []byte
	err  error
}

func newShared(build func() any) *shared { return &shared{build: build, turn: make(chan struct{}, 1)} }

// get returns the next document. The first caller builds it, and the others wait.
func (s *shared) get(ctx context.Context) ([]byte, error) {
	s.mu.Lock()
	answer, first := s.next, s.next == nil
	if first {
		answer = &sharedAnswer{done: make(chan struct{})}
		s.next = answer
	}
	s.mu.Unlock()
	if first {
		s.turn <- struct{}{}
		s.mu.Lock()
		s.next = nil
		s.mu.Unlock()
		var body bytes.Buffer
		answer.err = Encode(&body, s.build())
		answer.body = body.Bytes()
		close(answer.done)
		<-s.turn
	}
	select {
	case <-answer.done:
		return answer.body, answer.err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}
