package httpapi

import (
	"context"
	"net/http"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/internal/util/wording"
)

// DrainTimeout limits one request about a drain. No request waits for queues to become empty.
const DrainTimeout = 90 * time.Second

// Drainer is a Daemon that can take its queue manager out of the clusters before a stop.
type Drainer interface {
	// DrainState reads the queue manager, asks the peers, and changes nothing.
	DrainState(ctx context.Context) (DrainState, error)
	// BeginDrain suspends the queue manager. Repeating it changes nothing.
	BeginDrain(ctx context.Context, by string, r DrainRequest) (DrainState, error)
	// ContinueDrain starts the moves that rules allow.
	ContinueDrain(ctx context.Context, by string, r DrainRequest) (DrainState, error)
	// UndoDrain resumes the queue manager where the drain suspended it.
	UndoDrain(ctx context.Context, by string, r DrainRequest) (DrainUndone, error)
}

// DrainRequest is the body of the requests that change a drain.
type DrainRequest struct {
	Force  bool   `json:"force"`  // begin despite DrainState.Risks
	Reason string `json:"reason"` // for the journal
}

// Drained describes the drain of a queue manager.
type Drained struct {
	By    string    `json:"by"` // "" if unknown
	Since time.Time `json:"since"`
	// Clusters lists the clusters in which the drain made the suspension, and which an undo resumes.
	Clusters []string `json:"clusters"`
	// Active lists the clusters in which the queue manager is not suspended, for example after a RESUME QMGR.
	Active []string `json:"active"`
}

// Summary describes the drain in a few words.
func (d *Drained) Summary() string {
	text := "drained"
	if d.By != "" {
		text += " by " + d.By
	}
	if text += " since " + d.Since.Format(time.RFC3339); len(d.Active) > 0 {
		text += ", but not suspended in " + wording.Series(d.Active)
	}
	return text
}

// DrainedOf converts a drain. It returns nil for nil.
func DrainedOf(d *actions.Drain) *Drained {
	if d == nil {
		return nil
	}
	return &Drained{By: d.By, Since: d.Since.UTC(), Clusters: append([]string{}, d.Clusters...), Active: append([]string{}, d.Active...)}
}

// DrainState shows how far a queue manager is from a safe stop.
type DrainState struct {
	QMgr    string   `json:"qmgr"`
	Drained *Drained `json:"drained"` // null unless a drain has begun
	// Clusters lists all clusters of the queue manager, and Active those in which it is not suspended.
	Clusters []string `json:"clusters"`
	Active   []string `json:"active"`
	// Refusal is the reason why this daemon cannot drain, even with force, or "".
	Refusal string `json:"refusal"`
	// Risks lists the cluster queues that may have no served instance after the stop.
	Risks []DrainNote `json:"risks"`
	// Remaining lists the cluster queues and transmission queues that are not empty.
	Remaining []DrainRemainder `json:"remaining"`
	// Senders lists the empty queues on which messages may still arrive despite the suspension.
	Senders []DrainNote `json:"senders"`
}

// DrainNote is a remark on one queue, or on all if Queue is "".
type DrainNote struct {
	Queue string `json:"queue"`
	Text  string `json:"text"`
}

// DrainRemainder is a queue that is not empty.
type DrainRemainder struct {
	Queue       string `json:"queue"`
	Depth       *int   `json:"depth"` // null if unknown
	Uncommitted bool   `json:"uncommitted"`
	Why         string `json:"why"`
}

// DrainUndone is the result of an undo.
type DrainUndone struct {
	QMgr       string   `json:"qmgr"`
	WasDrained bool     `json:"was_drained"`
	Resumed    []string `json:"resumed"` // clusters
	// Suspended lists the clusters in which a person or a rule has suspended the queue manager.
	Suspended []string `json:"suspended"`
}

// PeerDrain is the stage of a drain that a daemon reports to its peers.
type PeerDrain string

// The stages of a drain.
const (
	DrainAnnounced PeerDrain = "announced" // not suspended in all clusters
	DrainInEffect  PeerDrain = "suspended"
)

// drain adds the routes of a Drainer.
func (a *api) drain(mux *http.ServeMux) {
	drainer, ok := a.daemon.(Drainer)
	if !ok {
		return
	}
	patient := func(serve http.HandlerFunc) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) {
			ctx, cancel := context.WithTimeout(r.Context(), DrainTimeout)
			defer cancel()
			_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(DrainTimeout + writeTimeout)) // on error the default deadline applies
			serve(w, r.WithContext(ctx))
		}
	}
	mux.HandleFunc("GET /api/v1/drain", patient(func(w http.ResponseWriter, r *http.Request) {
		if by, ok := a.who(r); !ok { // the request reads every queue, and subscribes to cluster queues
			a.fail(w, http.StatusForbidden, Refusal(by))
			return
		}
		state, err := drainer.DrainState(r.Context())
		a.answer(w, state, err)
	}))
	mux.HandleFunc("POST /api/v1/drain", patient(drainChange(a, drainer.BeginDrain)))
	mux.HandleFunc("POST /api/v1/drain/move", patient(drainChange(a, drainer.ContinueDrain)))
	mux.HandleFunc("POST /api/v1/drain/undo", patient(drainChange(a, drainer.UndoDrain)))
}

func drainChange[A any](a *api, do func(context.Context, string, DrainRequest) (A, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		change(a, w, r, func(by string, q DrainRequest) (A, error) { return do(r.Context(), by, q) })
	}
}

// String returns the note with its queue.
func (n DrainNote) String() string {
	if n.Queue == "" {
		return n.Text
	}
	return n.Queue + ": " + n.Text
}

// Obstacle returns the reason why a drain must not begin, or "".
func (s *DrainState) Obstacle(force bool) string {
	if s.Refusal != "" || force || len(s.Risks) == 0 {
		return s.Refusal
	}
	more := ""
	if n := len(s.Risks) - 1; n > 0 {
		more = " (and " + wording.Count(n, "more queue") + ")"
	}
	return "not every cluster queue of " + s.QMgr + " is known to be served elsewhere: " + s.Risks[0].String() + more + "; mend that, or add --force"
}
