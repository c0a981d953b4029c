package httpapi

import (
	"context"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
)

// Concurrent requests for the whole status share the work. Only one status is built at a time, and each request
// waits for at most two builds. No request gets a status whose build began before the request.
func TestShared_BuildsOneDocumentAtATime(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var made, running atomic.Int32
		s := newShared(func() any {
			if running.Add(1) > 1 {
				t.Error("two builds run at the same time")
			}
			began := time.Now()
			time.Sleep(time.Second)
			running.Add(-1)
			made.Add(1)
			return began.UnixMilli()
		})
		var wait sync.WaitGroup
		for i := range 50 {
			wait.Go(func() {
				time.Sleep(time.Duration(i) * 10 * time.Millisecond)
				asked := time.Now()
				body, err := s.get(t.Context())
				began, bad := strconv.ParseInt(strings.TrimSpace(string(body)), 10, 64)
				if err != nil || bad != nil || began < asked.UnixMilli() {
					t.Errorf("asked at %d: %s, %v", asked.UnixMilli(), body, err)
				}
				if time.Since(asked) > 2*time.Second {
					t.Errorf("it took %s", time.Since(asked))
				}
			})
		}
		wait.Wait()
		if n := made.Load(); n != 2 {
			t.Errorf("%d builds, want 2", n)
		}
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		go func() { _, _ = s.get(t.Context()) }()
		synctest.Wait()
		go func() { _, _ = s.get(t.Context()) }()
		synctest.Wait()
		if _, err := s.get(ctx); err == nil {
			t.Error("a cancelled request got an answer")
		}
		time.Sleep(3 * time.Second)
	})
}

// A filtered status is built separately from the shared one. An invalid state is named in the error.
func TestHandler_StatusFilter(t *testing.T) {
	t.Parallel()
	handler := NewHandler(&fakeDaemon{}, http.NotFoundHandler(), nobody, hclog.NewNullLogger())
	for path, want := range map[string]string{
		"/api/v1/status?queue=Q":                  `"qmgr":"Q  "`,
		"/api/v1/status?situation=S&state=active": `"qmgr":" S active"`,
		"/api/v1/status?state=closed":             `state must be inactive, pending, open, recovering or active, not \"closed\"`,
		"/api/v1/status":                          `"qmgr":""`,
	} {
		answer := httptest.NewRecorder()
		handler.ServeHTTP(answer, httptest.NewRequest(http.MethodGet, path, http.NoBody))
		if !strings.Contains(answer.Body.String(), want) {
			t.Errorf("%s: %s", path, answer.Body.String())
		}
	}
}
