package siteinit

import (
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/ops/clusterlint"
	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/mqengine/object"
)

// CertNames asks for further names in a member's certificate.
type CertNames struct {
	// QMgr is "" for the members on this host.
	QMgr string
	// Names is empty to remove the names that were added.
	Names []string
}

// ParseCertNames reads NAME, QMGR=NAME or QMGR=. Several names are separated by commas.
func ParseCertNames(text string) (CertNames, error) {
	qmgr, list, hasQMgr := strings.Cut(text, "=")
	var c CertNames
	if hasQMgr {
		c.QMgr = qmgr
		if err := object.CheckName(object.QMgr, qmgr); err != nil || list == "" {
			return c, err
		}
	} else {
		list = text
	}
	for name := range strings.SplitSeq(strings.ToLower(list), ",") {
		name = strings.TrimSpace(name)
		if err := checkHost(name); err != nil {
			return c, err
		}
		c.Names = append(c.Names, name)
	}
	return c, nil
}

// changeNames applies --cert-name.
func (s *Site) changeNames(h *Host, requests []CertNames) error {
	for _, c := range requests {
		if s.ownCA() == "" {
			return errors.New("--cert-name applies only to certificates that init makes, but this site uses only the company's certificates")
		}
		if c.QMgr != "" && s.Member(c.QMgr) == nil {
			return fmt.Errorf("--cert-name: %s is not a member", c.QMgr)
		}
		for i := range s.Members {
			m := &s.Members[i]
			switch chosen := m.QMgr == c.QMgr || (c.QMgr == "" && h.isLocal(m.QMgr)); {
			case chosen && len(c.Names) == 0:
				m.Names = nil
			case chosen:
				m.Names = sortedSet(m.Names, c.Names)
			}
		}
	}
	return nil
}

func sortedSet(lists ...[]string) []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(lists...))))
}

// certificateNames returns the names for a member's new certificate. A renewal keeps those of the last one, because
// the first host that knew them may be another one by now.
func (h *Host) certificateNames(m *Member, before *Site) []string {
	names := slices.Concat(m.Hosts, m.Names)
	for _, host := range m.Hosts {
		names = append(names, shortName(host))
		names = append(names, aliases(h.HostsFile, host)...)
	}
	loopback := slices.ContainsFunc(m.Hosts, clusterlint.IsLoopback)
	if loopback {
		names = append(names, "localhost")
	}
	if loopback || h.isLocal(m.QMgr) {
		names = append(names, h.Names...)
	}
	if was := before.Member(m.QMgr); was != nil && slices.Equal(was.Hosts, m.Hosts) {
		last := before.namesInCertificate(m.QMgr)
		names = append(names, slices.DeleteFunc(last, func(name string) bool { return slices.Contains(was.Names, name) })...)
	}
	return sortedSet(names)
}

// namesInCertificate returns the names in the certificate that init has made for a member, or none.
func (s *Site) namesInCertificate(qmgr string) []string {
	certs, err := parseCertificates([]byte(s.Keys[qmgr]))
	if err != nil {
		return nil
	}
	return namesOf(certs[0])
}

func namesOf(cert *x509.Certificate) []string {
	names := slices.Clone(cert.DNSNames)
	for _, ip := range cert.IPAddresses {
		names = append(names, ip.String())
	}
	return sortedSet(names)
}

// aliases returns the names that the text of /etc/hosts gives a host.
func aliases(hostsFile, host string) (names []string) {
	for line := range strings.Lines(strings.ToLower(hostsFile)) {
		line, _, _ = strings.Cut(line, "#")
		if words := strings.Fields(line); slices.Contains(words, host) && !clusterlint.IsLoopback(host) {
			names = append(names, words[1:]...)
		}
	}
	return usableNames(names)
}

// usableNames returns the names by which another host could reach a host.
func usableNames(names []string) []string {
	return slices.DeleteFunc(sortedSet(names), func(name string) bool { return checkHost(name) != nil || strings.Contains(name, "localhost") })
}

// noteMissingNames names the remedy if a new certificate lacks names of this host, which the first host did not know.
func (p *Plan) noteMissingNames(d *Daemon) {
	site := &p.next.Site
	has := site.namesInCertificate(d.QMgr)
	missing := slices.DeleteFunc(slices.Clone(p.host.Names), func(name string) bool { return slices.Contains(has, name) })
	if len(missing) > 0 && p.isNew(d.keyFile()) {
		p.notef("The certificate of %s lacks %s. To open the console by that name, run on %s: %s", d.QMgr, wording.List(missing, maxNamed),
			site.FirstHost, cmdline.Own("init", "--cert-name", d.QMgr+"="+strings.Join(missing, ",")))
	}
}
