package httpconfig

import (
	"context"
	"errors"
	"net"
	"net/http"
	"net/http/httptrace"
	"strings"
	"sync/atomic"

	"github.com/situationd/situationd/internal/util/wording"
)

// Do is like client.Do, but returns a *net.DNSError if the time runs out during the look-up of a name.
// net/http reports only the timeout, which would blame the host for a name server that hangs.
func Do(client *http.Client, req *http.Request) (*http.Response, error) {
	var unresolved atomic.Pointer[string]
	ctx := httptrace.WithClientTrace(req.Context(), &httptrace.ClientTrace{
		DNSStart:     func(info httptrace.DNSStartInfo) { unresolved.Store(&info.Host) },
		ConnectStart: func(_, _ string) { unresolved.Store(nil) },
		GotConn:      func(httptrace.GotConnInfo) { unresolved.Store(nil) }, // another request may free a connection first
	})
	resp, err := client.Do(req.WithContext(ctx))
	name := unresolved.Load()
	if err == nil || name == nil {
		return resp, err
	}
	// A deadline with a cause shows only in the context, and the client's own timeout only in the error.
	if errors.Is(errors.Join(err, ctx.Err()), context.DeadlineExceeded) {
		err = &net.DNSError{Name: *name, Err: "the name server does not answer", IsTimeout: true, UnwrapErr: context.DeadlineExceeded}
	}
	return resp, err
}

// DescribeLookUp returns the text for a failed look-up. It omits the local port, which differs in each attempt.
func DescribeLookUp(err *net.DNSError) string {
	parts := strings.Split(err.Err, ": ")
	return wording.CannotLookUp + err.Name + ": " + parts[len(parts)-1]
}
