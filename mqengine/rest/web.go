package rest

import (
	"crypto/tls"
	"fmt"
	"net/http"

	"github.com/situationd/situationd/internal/config/webconfig"
)

// Web is a Prometheus web configuration: server and client certificates, and users with bcrypt password hashes.
type Web struct {
	tls   *tls.Config
	users map[string]string
}

// ReadWeb reads and checks a web configuration file.
func ReadWeb(path string) (*Web, error) {
	file, err := webconfig.Open(webconfig.Options{Path: path, NeedsLogin: true})
	if err != nil {
		return nil, err
	}
	w := &Web{users: file.Users()}
	if file.UsesTLS() {
		w.tls = file.TLSConfig()
	}
	if len(w.users) == 0 && !file.VerifiesClients() {
		return nil, fmt.Errorf("%s: it names neither basic_auth_users nor a client_auth_type that checks certificates, so nobody could log in", path)
	}
	return w, nil
}

// TLS reports whether the server uses HTTPS.
func (w *Web) TLS() bool { return w != nil && w.tls != nil }

// certificateUser returns the common name of a verified client certificate, or "" if there is none.
func certificateUser(r *http.Request) string {
	if r.TLS == nil || len(r.TLS.VerifiedChains) == 0 {
		return ""
	}
	return r.TLS.VerifiedChains[0][0].Subject.CommonName
}
