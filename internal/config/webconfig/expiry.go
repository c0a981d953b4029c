package webconfig

import (
	"bytes"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"slices"
	"time"
)

// expiryNotice is how long before its expiry a certificate causes a warning.
const expiryNotice = 30 * 24 * time.Hour

// Expiring returns a warning for the port's certificate, and for each authority behind it, that expires within a
// month of now or has expired. A text names the date, not the time left, so that it is logged only once.
func (f *File) Expiring(now time.Time) (warnings []string) {
	if !f.UsesTLS() {
		return nil
	}
	s := f.inForce()
	if s == nil {
		return nil
	}
	port, remedy := "the port", "renew it; if init made it, run situationd init --renew, and add --clients FILE if the site has a clients file"
	if f.opt.ForAMQP {
		port, remedy = "the AMQP port", "renew it"
	}
	for i, cert := range s.chain {
		if cert.NotAfter.Sub(now) > expiryNotice {
			continue
		}
		what, verb := port+"'s certificate", "expires"
		if i > 0 {
			what = fmt.Sprintf("the certificate of %s's CA %q", port, cert.Subject)
		}
		if now.After(cert.NotAfter) {
			verb = "expired"
		}
		warnings = append(warnings, fmt.Sprintf("%s %s on %s; %s", what, verb, cert.NotAfter.UTC().Format("2006-01-02 at 15:04 UTC"), remedy))
	}
	return warnings
}

// Certificate returns the port's own certificate, or nil if it has none.
func (f *File) Certificate() *x509.Certificate {
	if !f.UsesTLS() {
		return nil
	}
	if s := f.inForce(); s != nil && len(s.chain) > 0 {
		return s.chain[0]
	}
	return nil
}

// parseCertificates returns the certificates in PEM text. It skips keys, and blocks that it cannot parse.
func parseCertificates(text string) (certs []*x509.Certificate) {
	for block, rest := pem.Decode([]byte(text)); block != nil; block, rest = pem.Decode(rest) {
		if cert, err := x509.ParseCertificate(block.Bytes); err == nil {
			certs = append(certs, cert)
		}
	}
	return certs
}

// chainOf returns the first certificate, followed by those that signed it, directly or through others. A bundle may
// hold an authority twice after its renewal; the certificate that expires last counts.
func chainOf(certs []*x509.Certificate) []*x509.Certificate {
	if len(certs) == 0 {
		return nil
	}
	chain, others := []*x509.Certificate{certs[0]}, certs[1:]
	slices.SortStableFunc(others, func(a, b *x509.Certificate) int { return b.NotAfter.Compare(a.NotAfter) })
	for last := certs[0]; !bytes.Equal(last.RawIssuer, last.RawSubject); {
		i := slices.IndexFunc(others, func(ca *x509.Certificate) bool {
			return bytes.Equal(last.RawIssuer, ca.RawSubject) && last.CheckSignatureFrom(ca) == nil
		})
		if i < 0 {
			break
		}
		last = others[i]
		chain = append(chain, last)
		others = slices.Delete(others, i, i+1)
	}
	return chain
}
