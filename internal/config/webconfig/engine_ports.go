package webconfig

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"strings"
)

func (s *settings) verifiesClients() bool { return strings.Contains(s.tls.ClientAuth, "Verify") }

// hasLogin reports whether the settings name users, or the authority of the clients' certificates.
func (s *settings) hasLogin() bool {
	acceptsCertificates := s.verifiesClients() && s.limitsCertificates()
	return len(s.users) > 0 || acceptsCertificates
}

// checkForAMQP reports the settings that do not suit an AMQP port.
func (r *reader) checkForAMQP() {
	switch {
	case r.verifiesClients() && !r.hasClientCA():
		r.Fail(r.At(r.top.Key(placeTLS)), "open", "write client_ca_file: ca.pem", "without a CA for clients, any certificate of a public CA would be accepted as a login")
	case !r.hasLogin():
		r.failForNoLogin()
	}
	for _, key := range []string{placeHTTP, placeRate} {
		if n := r.top.Key(key); n != nil {
			r.Warn(r.At(n), "value", "remove it", "%s has no effect on an AMQP port", key)
		}
	}
}

func (r *reader) failForNoLogin() {
	r.Fail(r.At(nil), "missing", helpUsers, "the file has neither users nor verified client certificates, so no user can log in")
}

// withoutRevoked returns s without the kinds of login that next has dropped. An AMQP or REST port always needs a login, so
// such an edit admits fewer clients, and is no loss of protection.
func (s *settings) withoutRevoked(next *settings) *settings {
	out := *s
	out.users, out.tls.ClientAuth = nil, ""
	if !next.verifiesClients() {
		out.tls.ClientAllowedSans = nil
	}
	return &out
}

// AdmitsNobody reports whether an edit has removed the last login of an AMQP or REST port.
func (f *File) AdmitsNobody() bool { return f.admitting() == nil }

// admitting returns the settings for a login on an AMQP or REST port, or nil if it admits nobody.
func (f *File) admitting() *settings {
	if v := f.newest(); !v.revoked {
		return v.current
	}
	return nil
}

// CheckPassword reports whether a user of the current file has this password. A known password returns at once.
// Others wait for their turn, and count as wrong if ctx ends first.
func (f *File) CheckPassword(ctx context.Context, user, password string) bool {
	s := f.admitting()
	return s != nil && f.logins.check(ctx, s.users, user, password)
}

// HashOf returns the current hash of a user's password, or "" if the port does not admit the user.
func (f *File) HashOf(user string) string {
	if s := f.admitting(); s != nil {
		return s.users[user]
	}
	return ""
}

// AMQPTLSConfig is TLSConfig for an AMQP port. It returns nil if the port has no TLS.
func (f *File) AMQPTLSConfig() *tls.Config {
	if !f.UsesTLS() {
		return nil
	}
	return &tls.Config{MinVersion: tls.VersionTLS12, GetConfigForClient: func(*tls.ClientHelloInfo) (*tls.Config, error) {
		s := f.admitting()
		if s == nil || s.server == nil {
			return nil, fmt.Errorf("%s has no login or no usable certificate", f.opt.Path)
		}
		return adaptToAMQP(s.server), nil
	}}
}

func adaptToAMQP(https *tls.Config) *tls.Config {
	c := https.Clone()
	c.NextProtos = nil
	c.SessionTicketsDisabled = true // a resumed session would skip the checks of an edited file
	if checkNames := c.VerifyPeerCertificate; checkNames != nil {
		c.VerifyPeerCertificate = func(certs [][]byte, chains [][]*x509.Certificate) error {
			if len(certs) == 0 { // the toolkit's check would panic; this client needs a password
				return nil
			}
			if checkNames(certs, chains) != nil { // the toolkit's error calls the allowed names "found"
				return errors.New("no name in the client's certificate is listed in client_allowed_sans")
			}
			return nil
		}
	}
	return c
}
