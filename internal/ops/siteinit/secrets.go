package siteinit

import (
	"cmp"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"net"
	"slices"
	"time"

	"golang.org/x/crypto/bcrypt"

	"github.com/situationd/situationd/internal/ops/clusterfile"
)

const (
	authorityYears = 20
	// memberYears stays below the 825 days that some browsers allow a server's certificate.
	memberYears = 2
	// clockSlack dates a certificate back, for hosts whose clock is behind.
	clockSlack = 24 * time.Hour
)

// newSite returns a site without logins. A site that starts with the company's certificate gets no certificate
// authority of its own. A host that starts over keeps its former site's settings, and none of its secrets.
func newSite(h *Host, r *Request) (s *State, err error) {
	s = &State{
		Site:      Site{Format: format, ID: rand.Text(), FirstHost: h.Name, Hashes: map[string]string{}, Keys: map[string]string{}, ReadsEmptyRules: true},
		Authority: &Authority{Passwords: map[string]string{}},
	}
	othersNeedCertificates := h.clients != nil && len(h.chosen(r.QMgrs)) < len(h.QMgrs)
	needsOwnCA := r.Certificate == nil || othersNeedCertificates
	if former := h.formerSite(); former != nil {
		s.Site.Members = slices.Clone(former.Members)
		s.Site.Alertmanagers = former.Alertmanagers
		s.Site.AlertLabels = former.AlertLabels
		s.Site.ReadsEmptyRules = former.ReadsEmptyRules
		s.Site.CompanyCA = former.CompanyCA
		s.Site.CA = former.CompanyCA
		needsOwnCA = former.ownCA() != ""
	}
	if !needsOwnCA {
		return s, nil
	}
	own, key, err := certify(&x509.Certificate{
		Subject: pkix.Name{CommonName: clusterfile.AuthorityName + s.Site.ID[:8]}, NotBefore: r.Now.Add(-clockSlack), NotAfter: r.Now.AddDate(authorityYears, 0, 0),
		IsCA: true, BasicConstraintsValid: true, MaxPathLenZero: true, KeyUsage: x509.KeyUsageCertSign,
	}, nil)
	s.Site.CA = own + s.Site.CompanyCA
	s.Authority.Key = key
	return s, err
}

// formerSite returns the site in the host's history, or nil if none of the host's queue managers is its member.
func (h *Host) formerSite() *Site {
	if h.History == nil || !slices.ContainsFunc(h.History.Site.Members, func(m Member) bool { return h.isLocal(m.QMgr) }) {
		return nil
	}
	return &h.History.Site
}

// issue gives a member a new key and certificate. They share one file, so that a renewal is one rename.
func (s *State) issue(qmgr string, names []string, now time.Time) error {
	ca, err := s.signer()
	if err != nil {
		return fmt.Errorf("%w; restore %s from its backup", err, stateFile)
	}
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: qmgr}, NotBefore: now.Add(-clockSlack), NotAfter: now.AddDate(memberYears, 0, 0),
		BasicConstraintsValid: true, KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
	}
	for _, host := range names {
		if ip := net.ParseIP(host); ip != nil {
			template.IPAddresses = append(template.IPAddresses, ip)
		} else {
			template.DNSNames = append(template.DNSNames, host)
		}
	}
	// Python's proton compares only DNS names. The addresses come last, because a browser may stop at such a name.
	for _, ip := range template.IPAddresses {
		if ip.To4() != nil {
			template.DNSNames = append(template.DNSNames, ip.String())
		}
	}
	cert, key, err := certify(template, ca)
	s.Site.Keys[qmgr] = cert + key
	return err
}

// certify makes a key and its certificate, in PEM. Without a signer the key signs its own certificate.
func certify(template *x509.Certificate, signer *tls.Certificate) (cert, key string, err error) {
	private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return "", "", err
	}
	if signer == nil {
		signer = &tls.Certificate{Leaf: template, PrivateKey: private}
	}
	signed, err := x509.CreateCertificate(rand.Reader, template, signer.Leaf, &private.PublicKey, signer.PrivateKey)
	if err != nil {
		return "", "", fmt.Errorf("make the certificate of %s: %w", template.Subject.CommonName, err)
	}
	encoded, err := x509.MarshalPKCS8PrivateKey(private)
	return string(pem.EncodeToMemory(&pem.Block{Type: certificateBlock, Bytes: signed})),
		string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: encoded})), err
}

// checkKey reports whether the peers would accept a member's certificate now.
func (s *Site) checkKey(m *Member, now time.Time) error {
	text := []byte(s.Keys[m.QMgr])
	pair, err := tls.X509KeyPair(text, text)
	if err != nil {
		return err
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(s.CA)) // Verify reports a missing authority
	for _, host := range m.Hosts {
		if _, err := pair.Leaf.Verify(x509.VerifyOptions{Roots: roots, DNSName: host, CurrentTime: now}); err != nil {
			return err
		}
	}
	return nil
}

// newPassword gives a user a random password, and hashes it with bcrypt's cost.
func (s *State) newPassword(user string, cost int) error {
	password := rand.Text()
	hash, err := bcrypt.GenerateFromPassword([]byte(password), cmp.Or(cost, bcrypt.DefaultCost))
	s.Site.Hashes[user] = string(hash)
	if user == Peer {
		s.Site.PeerPassword = password
	} else {
		s.Authority.Passwords[user] = password
	}
	return err
}
