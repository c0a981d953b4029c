package webconfig

import (
	"context"
	"crypto/tls"
	"fmt"
	"maps"
	"net/http"
	"slices"

	"github.com/situationd/situationd/internal/util/caller"
)

// TLSConfig returns the listener's TLS configuration, for use if UsesTLS is true. Each new connection gets the
// current certificates.
func (f *File) TLSConfig() *tls.Config {
	return &tls.Config{MinVersion: tls.VersionTLS12, GetConfigForClient: func(*tls.ClientHelloInfo) (*tls.Config, error) {
		if server := f.inForce().server; server != nil {
			return server, nil
		}
		return nil, fmt.Errorf("%s has no usable certificate", f.opt.Path)
	}}
}

// HasUsers reports whether Guard asks for a password.
func (f *File) HasUsers() bool { return f != nil && len(f.inForce().users) > 0 }

// Users returns the names that can log in with a password.
func (f *File) Users() []string {
	if f == nil || f.inForce() == nil {
		return nil
	}
	return slices.Sorted(maps.Keys(f.inForce().users))
}

type userKey struct{}

// User returns the user whose password Guard has checked, or "".
func User(r *http.Request) string {
	name, _ := r.Context().Value(userKey{}).(string)
	return name
}

// Guard applies the rate limit, the headers and the login to each request. explain returns the text for a refused login.
func (f *File) Guard(next http.Handler, explain func(*http.Request) string) http.Handler {
	if f == nil {
		return next
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		s := f.inForce()
		if s.limiter != nil && !s.limiter.Allow() {
			http.Error(w, http.StatusText(http.StatusTooManyRequests), http.StatusTooManyRequests)
			return
		}
		for name, value := range s.headers {
			w.Header().Set(name, value)
		}
		switch name, password, ok := r.BasicAuth(); {
		case len(s.users) == 0:
			next.ServeHTTP(w, r)
		case ok && f.logins.check(r.Context(), s.users, name, password):
			ctx := context.WithValue(r.Context(), userKey{}, name)
			if r.Method == http.MethodGet { // a stream of events lasts for hours; a change that has begun must finish
				var stop func()
				ctx, stop = caller.UntilRevoked(ctx, func(ctx context.Context) bool { return f.IsRevoked(ctx, name, password, nil) })
				defer stop()
			}
			next.ServeHTTP(w, r.WithContext(ctx))
		default:
			if r.Header.Get("X-Requested-With") != "fetch" { // a page that updates itself reports the refusal, instead of a dialog
				w.Header().Set("WWW-Authenticate", "Basic")
			}
			http.Error(w, explain(r), http.StatusUnauthorized)
		}
	})
}
