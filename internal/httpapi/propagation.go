package httpapi

import (
	"errors"
	"net/http"
)

// Propagation is the answer of /api/v1/propagation. It lists the queue managers that know the current
// values of the local instance of a queue.
type Propagation struct {
	Queue string `json:"queue"`
	// SeenBy and UnseenBy list the other queue managers. Both are empty if this is unknown.
	SeenBy   []string `json:"seen_by"`
	UnseenBy []string `json:"unseen_by"`
}

// publishedAttrs are the attributes that a queue manager publishes to the cluster.
var publishedAttrs = []string{"PUT", "CLWLRANK", "CLWLPRTY"}

func (a *api) propagation(w http.ResponseWriter, r *http.Request) {
	query := r.URL.Query()
	queue, values := query.Get("queue"), map[string]string{}
	for _, attr := range publishedAttrs {
		if v := query.Get(attr); v != "" {
			values[attr] = v
		}
	}
	if queue == "" {
		a.fail(w, http.StatusBadRequest, errors.New("queue is needed"))
		return
	}
	answer, err := a.daemon.Propagation(r.Context(), queue, values)
	a.answer(w, answer, err)
}
