package siteinit

import (
	"cmp"
	"crypto/x509"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/internal/util/wording"
)

// authorityName starts the name of each certificate authority that init makes.
const authorityName = "situationd site "

const dayLayout = "2006-01-02 at 15:04 UTC"

func issuedByInit(cert *x509.Certificate) bool {
	return strings.HasPrefix(cert.Issuer.CommonName, authorityName)
}

// ownCA returns the certificate of the site's own authority, or "" if it has none.
func (s *Site) ownCA() string { return strings.TrimSuffix(s.CA, s.CompanyCA) }

// changeTrust applies --ca and --ca-only on the first host.
func (s *State) changeTrust(r *Request) error {
	site, own := &s.Site, s.Site.ownCA()
	if r.CAs != nil {
		company := slices.DeleteFunc(slices.Clone(r.CAs), issuedByInit)
		if !slices.ContainsFunc(company, func(ca *x509.Certificate) bool { return r.Now.Before(ca.NotAfter) }) {
			return errors.New("the file of --ca has only expired certificates, or that of init; nothing was changed")
		}
		if text := encodeCertificates(company...); !samePEM([]byte(text), []byte(site.CompanyCA)) {
			site.CompanyCA = text
		}
	}
	if r.CAOnly {
		own = ""
	}
	site.CA = own + site.CompanyCA
	if site.CA == "" {
		return errors.New("the site does not know the company's CA yet, and nothing was changed; add --ca FILE")
	}
	if own == "" {
		s.Authority.Key = ""
		clear(site.Keys)
	}
	return nil
}

// chooseCertificate finds the certificate of a daemon, and checks that its peers will accept it. A certificate of the
// company is recognized in its file, so it stays however it got there.
func (s *State) chooseCertificate(h *Host, r *Request, d *Daemon) error {
	site, m := &s.Site, s.Site.Member(d.QMgr)
	if r.Certificate != nil && (len(r.QMgrs) == 0 || slices.Contains(r.QMgrs, d.QMgr)) {
		text, err := site.accept(r.Certificate, m, h, r)
		if err != nil {
			return fmt.Errorf("%w; nothing was changed", err)
		}
		s.company[d.QMgr] = companyFile{text: text}
		return nil
	}
	installed, err := h.companyCertificate(site, d)
	if err == nil && installed != nil && r.Now.Before(installed.leaf.NotAfter) { // an expired one must not block other changes
		_, err = site.accept(installed, m, h, r)
	}
	switch {
	case err != nil:
		return fmt.Errorf("%w; nothing was changed; --cert and --key install another certificate", err)
	case installed != nil:
		s.company[d.QMgr] = companyFile{expires: installed.leaf.NotAfter}
	case site.ownCA() == "":
		return fmt.Errorf("the site uses only the company's certificates, and nothing was changed; add --cert and --key with one for %s", strings.Join(m.Hosts, " or "))
	default:
		if err := site.checkKey(m, r.Now); err != nil {
			return fmt.Errorf("no usable certificate for %s: %w; check this host's clock, or run init --renew on %s and init --from on the other hosts",
				d.QMgr, err, site.FirstHost)
		}
	}
	return nil
}

// companyFile is a daemon's certificate from the company: a new one with its text, or the installed one.
type companyFile struct {
	text    string
	expires time.Time
}

// companyCertificate returns the certificate in a daemon's file, or nil if init has made it or there is none.
func (h *Host) companyCertificate(site *Site, d *Daemon) (*Certificate, error) {
	if site.CompanyCA == "" {
		return nil, nil
	}
	path := filepath.Join(h.Dir, d.keyFile())
	data, err := h.Read(path)
	if data == nil || err != nil {
		return nil, err
	}
	c, err := parsePair(path, data, path, data)
	if err != nil || issuedByInit(c.leaf) {
		return nil, err
	}
	return c, nil
}

// accept checks a company's certificate as a peer would, and returns the daemon's file: the certificate, the
// intermediate ones that lead to a root, and the key.
func (s *Site) accept(c *Certificate, m *Member, h *Host, r *Request) (string, error) {
	subject := "the certificate in " + c.path
	switch {
	case r.Now.After(c.leaf.NotAfter):
		return "", fmt.Errorf("%s expired on %s", subject, c.leaf.NotAfter.UTC().Format(dayLayout))
	case r.Now.Before(c.leaf.NotBefore):
		return "", fmt.Errorf("%s is not valid before %s, so check this host's clock", subject, c.leaf.NotBefore.UTC().Format(dayLayout))
	}
	// Each host of a highly available member may have its own certificate.
	needed := slices.DeleteFunc(slices.Clone(m.Hosts), func(host string) bool { return !hasHost(h.Names, host) })
	if len(needed) == 0 {
		needed = m.Hosts
	}
	if !slices.ContainsFunc(needed, func(host string) bool { return c.leaf.VerifyHostname(host) == nil }) {
		return "", fmt.Errorf("%s lacks the name %s, by which the peers reach %s; it has %s; request one with that name, or change the address with --member",
			subject, strings.Join(needed, " or "), m.QMgr, cmp.Or(wording.List(namesOf(c.leaf), maxNamed), "no subject alternative name"))
	}
	chain, err := s.chainOf(c, r)
	if unknown := (x509.UnknownAuthorityError{}); errors.As(err, &unknown) {
		return "", fmt.Errorf("%s comes from %q, which does not lead to the site's CA; append the intermediate certificates to that file, or run init --ca with the right CA on %s",
			subject, c.leaf.Issuer, s.FirstHost)
	} else if err != nil {
		return "", fmt.Errorf("%s, or one of its CAs, is not usable for a server: %w", subject, err)
	}
	return encodeCertificates(chain...) + c.key, nil
}

// chainOf returns the certificates that a daemon presents. A browser knows only the root, so the chain is the longest one.
func (s *Site) chainOf(c *Certificate, r *Request) ([]*x509.Certificate, error) {
	options := x509.VerifyOptions{Roots: x509.NewCertPool(), Intermediates: x509.NewCertPool(), CurrentTime: r.Now}
	options.Roots.AppendCertsFromPEM([]byte(s.CompanyCA))
	options.Intermediates.AppendCertsFromPEM([]byte(s.CompanyCA))
	for _, cert := range slices.Concat(c.others, r.CAs) {
		options.Intermediates.AddCert(cert)
	}
	chains, err := c.leaf.Verify(options)
	if err != nil {
		return nil, err
	}
	longest := slices.MaxFunc(chains, func(a, b []*x509.Certificate) int { return len(a) - len(b) })
	return append([]*x509.Certificate{c.leaf}, slices.DeleteFunc(longest[1:], isSelfSigned)...), nil
}

// describeCertificates adds the changes and notes on this host's certificates.
func (p *Plan) describeCertificates(r *Request) {
	for i := range p.Daemons {
		d := &p.Daemons[i]
		company, isCompany := p.next.company[d.QMgr]
		path := filepath.Join(p.host.Dir, d.keyFile())
		switch {
		case !isCompany:
			p.noteMissingNames(d)
		case company.text != "":
			if p.isNew(d.keyFile()) {
				p.changef("%s gets the company's certificate, which expires on %s.", d.QMgr, r.Certificate.leaf.NotAfter.UTC().Format(dayLayout))
			}
		case r.Now.After(company.expires):
			p.notef("The company's certificate in %s has expired. Install a new one with --cert and --key.", path)
		case r.Renew:
			p.notef("%s keeps the company's certificate. To renew that, use --cert and --key.", d.QMgr)
		}
	}
}

// describeTrust says how the site's certificate authorities differ from the earlier ones.
func (p *Plan) describeTrust(was *Site) {
	site := &p.next.Site
	if was.CompanyCA != site.CompanyCA {
		var names []string
		certs, _ := parseCertificates([]byte(site.CompanyCA)) // a forced older bundle may have none
		for _, cert := range certs {
			names = append(names, fmt.Sprintf("%q", cert.Subject))
		}
		p.changef("The company's CAs: %s.", cmp.Or(wording.List(names, maxNamed), "none"))
	}
	if was.ownCA() != "" && site.ownCA() == "" {
		p.changef("The certificates that init has made are no longer trusted.")
	}
	if was.CA != site.CA {
		p.notef("ca.pem changes. Each host needs this bundle, and Prometheus the new ca.pem, to accept a certificate of a new CA.")
	}
}
