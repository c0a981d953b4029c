package httpapi

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/apitype"
)

func TestChange_BoundsTheEntriesOfABody(t *testing.T) {
	t.Parallel()
	const rule = `{"rule":{"queue":"Q","cluster":["C1"],"by":"priority","prepared":{"instances":{"QM1":{},"QM2":{}}}}},`
	for want, body := range map[string]string{
		"5001":                      `{"queues":[` + strings.Repeat(rule, 5000) + `{}]}`,
		"more than 100,000 entries": `{"queues":[` + strings.Repeat(`{},`, apitype.MaxEntries) + `{}]}`,
		`"unknown_key":"to_idle"`:   `{"to_idle":true}`,
		"kkk…":                      `{"` + strings.Repeat("k", maxBody) + `":true}`,
	} {
		a := &api{daemon: &fakeDaemon{}, who: func(*http.Request) (string, bool) { return "alice", true }, decoding: make(chan struct{}, 1)}
		w, r := httptest.NewRecorder(), httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/api/v1/protect", strings.NewReader(body))
		change(a, w, r, func(_ string, q apitype.ProtectRequest) (int, error) { return len(q.Queues), nil })
		if !strings.Contains(w.Body.String(), want) {
			t.Errorf("got %.100s, want %s", w.Body, want)
		}
	}
}
