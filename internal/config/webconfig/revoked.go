package webconfig

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"slices"
	"time"

	"github.com/situationd/situationd/internal/util/caller"
)

// CertificateUser returns the user of a connection's certificate if the current file accepts it as a login.
// Otherwise it returns "". state may be nil.
func (f *File) CertificateUser(state *tls.ConnectionState) string {
	if f == nil || state == nil || len(state.VerifiedChains) == 0 {
		return ""
	}
	if s := f.admitting(); s == nil || !s.acceptsCertificate(state) {
		return ""
	}
	return caller.CertificateUser(state.VerifiedChains[0][0])
}

// acceptsCertificate repeats the checks of a handshake, because a connection may be older than the settings.
func (s *settings) acceptsCertificate(state *tls.ConnectionState) bool {
	if s.server == nil || !s.verifiesClients() || !s.limitsCertificates() {
		return false
	}
	if checkNames := s.server.VerifyPeerCertificate; checkNames != nil && checkNames([][]byte{state.PeerCertificates[0].Raw}, nil) != nil {
		return false
	}
	isTrusted := func(c *x509.Certificate) bool {
		options := x509.VerifyOptions{Roots: s.server.ClientCAs, KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageAny}}
		if time.Now().After(c.NotAfter) { // a connection outlasts the renewal of its certificate
			options.CurrentTime = c.NotAfter
		}
		_, err := c.Verify(options)
		return err == nil
	}
	return slices.ContainsFunc(state.VerifiedChains, func(chain []*x509.Certificate) bool {
		// A root that is still in the file costs no check of a signature.
		return isTrusted(chain[len(chain)-1]) || slices.ContainsFunc(chain, isTrusted)
	})
}

// limitsCertificates is false if any certificate of a public CA would pass the handshake.
func (s *settings) limitsCertificates() bool {
	return s.hasClientCA() || s.tls.ClientAllowedSans != nil
}

// recentEnough is how old the last look at the files may be for IsRevoked, which runs for each open connection.
const recentEnough = time.Second

// IsRevoked reports whether an edit has ended the login of an open connection. state is the handshake if a
// certificate was the login, and otherwise nil. A damaged or blank file revokes nothing, because it may be half written.
func (f *File) IsRevoked(ctx context.Context, user, password string, state *tls.ConnectionState) bool {
	v := f.loaded.Load()
	if last := f.lookedAt.Load(); last == nil || time.Since(*last) > recentEnough {
		f.lookedAt.Store(new(time.Now()))
		v = f.newest()
	}
	if v.isCleared {
		return true
	}
	if state != nil {
		return v.current.server != nil && !v.current.acceptsCertificate(state)
	}
	return !f.logins.check(ctx, v.current.users, user, password) && ctx.Err() == nil
}
