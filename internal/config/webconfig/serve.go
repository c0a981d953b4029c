package webconfig

import (
	"context"
	"crypto/tls"
	"fmt"
	"maps"
	"net/http"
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

// Users returns the current users, mapped to their password hashes.
func (f *File) Users() map[string]string { return maps.Clone(f.inForce().users) }

// VerifiesClients reports whether a client can log in with a certificate.
func (f *File) VerifiesClients() bool {
	s := f.inForce()
	return s.server != nil && s.server.ClientAuth >= tls.VerifyClientCertIfGiven
}

type userKey struct{}

// User returns the user whose password Guard has checked, or "".
func User(r *http.Request) string {
	name, _ := r.Context().Value(userKey{}).(string)
	return name
}

// Guard applies the rate limit, the headers and the login to each request.
func (f *File) Guard(next http.Handler) http.Handler {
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
			next.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), userKey{}, name)))
		default:
			w.Header().Set("WWW-Authenticate", "Basic")
			http.Error(w, http.StatusText(http.StatusUnauthorized), http.StatusUnauthorized)
		}
	})
}
