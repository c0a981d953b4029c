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

	"github.com/situationd/situationd/internal/ops/clusterfile"
	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/internal/util/wording"
)

const dayLayout = "2006-01-02 at 15:04 UTC"

func issuedByInit(cert *x509.Certificate) bool {
	return strings.HasPrefix(cert.Issuer.CommonName, clusterfile.AuthorityName)
}

// ownCA returns the certificate of the site's own authority, or "" if it has none.
func (s *Site) ownCA() string { return strings.TrimSuffix(s.CA, s.CompanyCA) }

// changeTrust applies --ca and --ca-only on the first host.
func (s *State) changeTrust(r *Request) error {
	site, own := &s.Site, s.Site.ownCA()
	if r.CAs != nil && !site.isAbove(r.CAs, r.Now) {
		company := slices.DeleteFunc(slices.Clone(r.CAs), issuedByInit)
		if !slices.ContainsFunc(company, func(ca *x509.Certificate) bool { return r.Now.Before(ca.NotAfter) }) {
			return errors.New("the --ca file has only expired certificates, or init's own CA certificate; nothing was changed")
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

// isAbove reports whether all valid ones of these CAs are intermediate ones below another CA of the site. Trusting
// them instead would shut out the members below the other intermediate ones.
func (s *Site) isAbove(cas []*x509.Certificate, now time.Time) bool {
	valid := slices.DeleteFunc(slices.Clone(cas), func(ca *x509.Certificate) bool { return now.After(ca.NotAfter) })
	if len(valid) == 0 || slices.ContainsFunc(valid, isSelfSigned) {
		return false
	}
	options := x509.VerifyOptions{Roots: x509.NewCertPool(), Intermediates: x509.NewCertPool(), CurrentTime: now, KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageAny}}
	trusted, _ := parseCertificates([]byte(s.CompanyCA)) // the site may have none
	for _, ca := range trusted {
		if !slices.ContainsFunc(valid, ca.Equal) {
			options.Roots.AddCert(ca)
		}
	}
	for _, ca := range valid {
		options.Intermediates.AddCert(ca)
	}
	for _, ca := range valid {
		if _, err := ca.Verify(options); err != nil {
			return false
		}
	}
	return true
}

// chooseCertificate finds the certificate of a daemon, and checks that its peers will accept it. A certificate of the
// company is recognized in its file, so it stays however it got there.
func (s *State) chooseCertificate(h *Host, r *Request, d *Daemon) error {
	site, m := &s.Site, s.Site.Member(d.QMgr)
	if r.Certificate != nil && (len(r.QMgrs) == 0 || slices.Contains(r.QMgrs, d.QMgr)) {
		given := *r.Certificate
		given.others = slices.Concat(given.others, r.CAs)
		hosts := h.ownHosts(m.Hosts)
		text, err := site.accept(&given, m.QMgr, hosts, r.Now)
		if err = cmp.Or(h.checkListener(&given, m.QMgr), err); err != nil {
			return fmt.Errorf("%w; nothing was changed", err)
		}
		s.company[d.QMgr] = companyFile{text: text, uncovered: given.lacks(hosts)}
		return nil
	}
	installed, err := h.companyCertificate(site, d)
	if err == nil && installed != nil && r.Now.Before(installed.leaf.NotAfter) { // an expired one must not block other changes
		_, err = site.accept(installed, m.QMgr, h.ownHosts(m.Hosts), r.Now)
		err = cmp.Or(h.checkListener(installed, m.QMgr), err)
	}
	switch {
	case installed != nil && site.CompanyCA == "":
		return fmt.Errorf("the site does not trust the company's certificate of %s, and nothing was changed; run init --ca on %s, or move %s away",
			d.QMgr, site.FirstHost, installed.path)
	case err != nil:
		return fmt.Errorf("%w; nothing was changed; --cert and --key install another certificate", err)
	case installed != nil:
		s.company[d.QMgr] = companyFile{expires: installed.leaf.NotAfter}
	case site.ownCA() == "":
		return fmt.Errorf("the site uses only the company's certificates, and nothing was changed; add --cert and --key with a certificate for %s", strings.Join(m.Hosts, " or "))
	default:
		if err := site.checkKey(m, r.Now); err != nil {
			return fmt.Errorf("no usable certificate for %s: %w; check this host's clock, or run init --renew on %s and init --from on the other hosts",
				d.QMgr, err, site.FirstHost)
		}
	}
	return nil
}

// checkListener checks a company's certificate as the channels of the other members would. Its error comes before that
// of accept, whose advice changes only the daemon's address.
func (h *Host) checkListener(c *Certificate, qmgr string) error {
	if !slices.Contains(h.NeedCertificates, qmgr) || h.cluster.NamesListener(c.leaf) {
		return nil
	}
	return fmt.Errorf("the members would refuse the certificate in %s, because it lacks the name %s (the host of %s's listen address in %s); it has %s; request a certificate with the missing name",
		c.path, h.cluster.Member(qmgr).Host(), qmgr, clusterfile.Name, c.describeNames())
}

func (c *Certificate) describeNames() string {
	return cmp.Or(wording.List(namesOf(c.leaf), maxNamed), "no subject alternative name")
}

// companyFile is a daemon's certificate from the company: a new one with its text, or the installed one.
type companyFile struct {
	text    string
	expires time.Time
	// uncovered has the member's hosts that may be this one, and that a new certificate lacks.
	uncovered []string
}

// lacks returns the hosts for which the certificate is not valid.
func (c *Certificate) lacks(hosts []string) []string {
	return slices.DeleteFunc(slices.Clone(hosts), func(host string) bool { return c.leaf.VerifyHostname(host) == nil })
}

// companyCertificate returns the certificate in a daemon's file, or nil if init has made it or there is none.
func (h *Host) companyCertificate(site *Site, d *Daemon) (*Certificate, error) {
	hadCompanyCA := h.History != nil && h.History.Site.CompanyCA != ""
	if site.CompanyCA == "" && !hadCompanyCA {
		return nil, nil
	}
	path := filepath.Join(h.Dir, d.path(d.keyFile()))
	data, err := h.Read(path)
	if data == nil || err != nil {
		return nil, err
	}
	c, err := parsePair(path, data, path, data)
	if err != nil || issuedByInit(c.leaf) {
		return nil, err
	}
	if !c.leaf.Equal(servedCertificate(data)) {
		return nil, fmt.Errorf("the first certificate in %s is not the daemon's current one, but the daemon would use it; to sort the file, run %s",
			path, cmdline.Own("init", "--cert", path, "--qmgr", d.QMgr))
	}
	return c, nil
}

// accept checks a company's certificate as a peer would, and returns the daemon's file: the certificate, the
// intermediate ones that lead to a root, and the key. It needs one of the hosts, since each host of a highly available
// member may have its own certificate.
func (s *Site) accept(c *Certificate, qmgr string, hosts []string, now time.Time) (string, error) {
	subject := "the certificate in " + c.path
	switch {
	case now.After(c.leaf.NotAfter):
		return "", fmt.Errorf("%s expired on %s", subject, c.leaf.NotAfter.UTC().Format(dayLayout))
	case now.Before(c.leaf.NotBefore):
		return "", fmt.Errorf("%s is not valid before %s, so check this host's clock", subject, c.leaf.NotBefore.UTC().Format(dayLayout))
	}
	if len(c.lacks(hosts)) == len(hosts) {
		return "", fmt.Errorf("%s lacks the name %s, by which the peers reach %s; it has %s; request a certificate with the missing name, or change the address with --member",
			subject, strings.Join(hosts, " or "), qmgr, c.describeNames())
	}
	chain, err := s.chainOf(c, now)
	if unknown := (x509.UnknownAuthorityError{}); errors.As(err, &unknown) {
		return "", fmt.Errorf("%s was issued by %q, which does not chain to the site's CA; append the intermediate certificates to that file, or run init --ca with the right CA on %s",
			subject, c.leaf.Issuer, s.FirstHost)
	} else if err != nil {
		return "", fmt.Errorf("%s, or one of its CAs, is not usable for a server: %w", subject, err)
	}
	return encodeCertificates(chain...) + c.key, nil
}

// chainOf returns the certificates that a daemon presents. A browser knows only the root, so the chain is the longest one.
func (s *Site) chainOf(c *Certificate, now time.Time) ([]*x509.Certificate, error) {
	options := x509.VerifyOptions{Roots: x509.NewCertPool(), Intermediates: x509.NewCertPool(), CurrentTime: now}
	options.Roots.AppendCertsFromPEM([]byte(s.CompanyCA))
	options.Intermediates.AppendCertsFromPEM([]byte(s.CompanyCA))
	for _, cert := range c.others {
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
	if p.Bundle != "" && p.next.Site.isAbove(r.CAs, r.Now) {
		p.notef("The CA in the --ca file was issued under a CA that the site already trusts, so it only completes the chain of --cert.")
	}
	for i := range p.Daemons {
		d := &p.Daemons[i]
		company, isCompany := p.next.company[d.QMgr]
		path := filepath.Join(p.host.Dir, d.path(d.keyFile()))
		switch {
		case !isCompany:
			p.noteMissingNames(d)
		case company.text != "":
			if p.isNew(d.path(d.keyFile())) {
				p.changef("%s gets the company's certificate, which expires on %s.", d.QMgr, r.Certificate.leaf.NotAfter.UTC().Format(dayLayout))
			}
			if len(company.uncovered) > 0 {
				p.notef("init cannot tell which host of %s this is. If it is %s, the peers will reject this certificate.", d.QMgr, strings.Join(company.uncovered, " or "))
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
		p.notef("ca.pem changes. To accept a certificate from a new CA, each host needs %s, and Prometheus needs the new ca.pem.", p.delivery())
	}
	isEmbedded := slices.ContainsFunc(p.Daemons, func(d Daemon) bool { return !d.ibm() })
	switch {
	case !isEmbedded || strings.Contains(was.CA, site.CA): // no CA is new
	case was.ID != site.ID:
		p.notef("Give your AMQP programs the new ca.pem now, because they cannot reconnect without it.")
	default:
		p.notef("Give your AMQP programs the new ca.pem before a member gets a certificate of the new CA.")
	}
}
