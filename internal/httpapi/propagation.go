package httpapi

import (
	"errors"
	"net/http"
)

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
		a.fail(w, http.StatusBadRequest, errors.New("the parameter queue is needed"))
		return
	}
	answer, err := a.daemon.Propagation(r.Context(), queue, values)
	a.answer(w, answer, err)
}
