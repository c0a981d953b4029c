package webconfig

import (
	"context"
	"crypto/sha256"
	"crypto/tls"
	"fmt"
	"maps"
	"net/http"
	"sync"

	"golang.org/x/crypto/bcrypt"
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
		case ok && f.logins.check(s.users, name, password):
			next.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), userKey{}, name)))
		default:
			w.Header().Set("WWW-Authenticate", "Basic")
			http.Error(w, http.StatusText(http.StatusUnauthorized), http.StatusUnauthorized)
		}
	})
}

// absentHash is compared with the password of an unknown user, so that response times do not reveal which users exist.
const absentHash = "$2a$10$FaNKIAm6jqyoVwiv9WRdOumie1JpYguRL4qE0IKBXZh5ntvcTCe/e"

// IsPassword reports whether password is correct for the named user. It runs bcrypt, so it is slow.
func IsPassword(users map[string]string, name, password string) bool {
	hash, known := users[name]
	if !known {
		hash = absentHash
	}
	return bcrypt.CompareHashAndPassword([]byte(hash), []byte(password)) == nil && known
}

// maxLogins limits the cached results. At the limit, a new result evicts an arbitrary one.
const maxLogins = 1000

// logins caches the results of IsPassword, which is too slow to call for each request.
type logins struct {
	comparing sync.Mutex // wrong passwords must not occupy more than one core
	mu        sync.Mutex
	results   map[[sha256.Size]byte]bool
}

func (l *logins) check(users map[string]string, name, password string) bool {
	key := sha256.Sum256(fmt.Appendf(nil, "%q %q %q", name, users[name], password))
	return l.compareOnce(key, func() bool { return IsPassword(users, name, password) })
}

func (l *logins) cached(key [sha256.Size]byte) (right, known bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	right, known = l.results[key]
	return right, known
}

func (l *logins) compareOnce(key [sha256.Size]byte, compare func() bool) bool {
	if right, known := l.cached(key); known {
		return right
	}
	l.comparing.Lock()
	defer l.comparing.Unlock()
	// All peers log in with the same password, and after a restart they do so together.
	if right, known := l.cached(key); known {
		return right
	}
	right := compare()
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.results == nil {
		l.results = map[[sha256.Size]byte]bool{}
	}
	for other := range l.results {
		if len(l.results) < maxLogins {
			break
		}
		delete(l.results, other)
	}
	l.results[key] = right
	return right
}
