package httpconfig

import (
	"context"
	"errors"
	"net"
	"net/http"
	"net/http/httptrace"
	"testing"
	"testing/synctest"
	"time"
)

// hangsAfter is a transport that reports its first steps, and then waits until the request ends.
type hangsAfter func(*httptrace.ClientTrace)

func (steps hangsAfter) RoundTrip(req *http.Request) (*http.Response, error) {
	steps(httptrace.ContextClientTrace(req.Context()))
	<-req.Context().Done()
	return nil, context.Cause(req.Context())
}

func TestDo_BlamesOnlyAnUnfinishedLookUp(t *testing.T) {
	t.Parallel()
	lookUp := func(trace *httptrace.ClientTrace) { trace.DNSStart(httptrace.DNSStartInfo{Host: "mq1"}) }
	connect := func(trace *httptrace.ClientTrace) {
		lookUp(trace)
		trace.ConnectStart("tcp", "192.0.2.1:9420")
	}
	reuse := func(trace *httptrace.ClientTrace) {
		lookUp(trace)
		trace.GotConn(httptrace.GotConnInfo{Reused: true})
	}
	for name, c := range map[string]struct {
		steps         hangsAfter
		clientTimeout time.Duration
		isBlamed      bool
	}{
		"the request's deadline": {lookUp, 0, true},
		"the client's timeout":   {lookUp, time.Second, true},
		"a silent host":          {connect, 0, false},
		"a freed connection":     {reuse, 0, false},
		"an address":             {func(*httptrace.ClientTrace) {}, 0, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeoutCause(t.Context(), time.Minute, errors.New("too late"))
			defer cancel()
			req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://mq1:9420", http.NoBody)
			if err != nil {
				t.Fatal(err)
			}
			resp, err := Do(&http.Client{Transport: c.steps, Timeout: c.clientTimeout}, req)
			if err == nil {
				resp.Body.Close()
			}
			if errors.As(err, new(*net.DNSError)) != c.isBlamed {
				t.Errorf("%s: got %v", name, err)
			}
		})
	}
}

func TestDescribeLookUp_OmitsTheLocalPort(t *testing.T) {
	t.Parallel()
	got := DescribeLookUp(&net.DNSError{Name: "mq1", Err: "read udp 192.0.2.1:40123->192.0.2.53:53: i/o timeout"})
	if want := "cannot look up the host mq1: i/o timeout"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
