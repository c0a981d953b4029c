package httpapi

import (
	"context"
	"net/http"

	"github.com/situationd/situationd/internal/apitype"
)

// WayTester pings the channels over which the daemon would move messages.
type WayTester interface {
	TestWays(ctx context.Context, q apitype.WayTestRequest) apitype.WayTests
}

func (a *api) testWays(mux *http.ServeMux) {
	mux.HandleFunc("POST /api/v1/channels/test", func(w http.ResponseWriter, r *http.Request) {
		allowSlowAnswer(w)
		change(a, w, r, func(_ string, q apitype.WayTestRequest) (apitype.WayTests, error) {
			return a.daemon.TestWays(r.Context(), q), nil
		})
	})
}
