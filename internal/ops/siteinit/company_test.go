package siteinit

import (
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"net"
	"os"
	"slices"
	"strings"
	"testing"
)

// testCA is a company's CA with an intermediate one.
type testCA struct {
	testing.TB
	root, intermediate string
	signer             *tls.Certificate
}

func newTestCA(tb testing.TB) *testCA {
	tb.Helper()
	ca := &testCA{TB: tb}
	for _, text := range []*string{&ca.root, &ca.intermediate} {
		cert, key := ca.issue("", func(c *x509.Certificate) {
			c.Subject.CommonName = "CA below " + checksum([]byte(ca.root))[:4]
			c.IsCA = true
			c.KeyUsage = x509.KeyUsageCertSign
			c.NotAfter = today.AddDate(10, 0, 0)
		})
		pair, err := tls.X509KeyPair([]byte(cert), []byte(key))
		if err != nil {
			tb.Fatal(err)
		}
		*text = cert
		ca.signer = &pair
	}
	return ca
}

func (ca *testCA) issue(host string, changes ...func(*x509.Certificate)) (cert, key string) {
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: host}, DNSNames: strings.Fields(host), BasicConstraintsValid: true,
		NotBefore: today.AddDate(0, 0, -7), NotAfter: today.AddDate(1, 0, 0),
	}
	for _, change := range changes {
		change(template)
	}
	cert, key, err := certify(template, ca.signer)
	if err != nil {
		ca.Fatal(err)
	}
	return cert, key
}

// pair returns a host's certificate with the intermediate one.
func (ca *testCA) pair(host string, changes ...func(*x509.Certificate)) *Certificate {
	cert, key := ca.issue(host, changes...)
	c, err := parsePair("cert.pem", []byte(cert+ca.intermediate), "key.pem", []byte(key))
	if err != nil {
		ca.Fatal(err)
	}
	return c
}

func (ca *testCA) roots() []*x509.Certificate {
	certs, err := parseAuthorities([]byte(ca.root))
	if err != nil {
		ca.Fatal(err)
	}
	return certs
}

func TestParsePair(t *testing.T) {
	t.Parallel()
	ca := newTestCA(t)
	cert, key := ca.issue("mq1")
	_, otherKey := ca.issue("mq1")
	windows := func(text string) string { return "\ufeff" + strings.ReplaceAll(text, "\n", "\r\n") }
	der := func(text string) string { blocks, _ := pemBlocks([]byte(text)); return string(blocks[0].Bytes) }
	for name, c := range map[string]struct{ cert, key, problem string }{
		"Windows":           {cert: windows(cert + ca.intermediate), key: windows(key)},
		"text before":       {cert: "Bag Attributes\n    friendlyName: mq1\n" + cert, key: "Key Attributes: <No Attributes>\n" + key},
		"root first":        {cert: ca.root + ca.intermediate + cert, key: key},
		"one file":          {cert: key + cert, key: key + cert},
		"no final newlines": {cert: strings.TrimSpace(ca.root) + strings.TrimSpace(cert), key: key},
		"DER":               {cert: der(cert), key: der(key)},
		"another key":       {cert, otherKey, "the key in k does not match the certificate in c"},
		"swapped":           {key, cert, `c: it has no certificate; its first PEM block is "PRIVATE KEY"`},
		"no key":            {cert, cert, "k: it has no private key"},
		"a passphrase":      {cert, strings.ReplaceAll(key, "PRIVATE", "ENCRYPTED PRIVATE"), "passphrase"},
		"an old passphrase": {cert, strings.Replace(key, "-----\n", "-----\nProc-Type: 4,ENCRYPTED\n\n", 1), "passphrase"},
		"cut off":           {cert + ca.intermediate[:200], key, "c: one of its PEM blocks is cut off"},
		"empty":             {"", key, "c: it is empty"},
		"binary":            {"\x30\x82\x00", key, "c: it has no certificate in PEM"},
	} {
		got, err := parsePair("c", []byte(c.cert), "k", []byte(c.key))
		if c.problem == "" && (err != nil || encodeCertificates(got.leaf)+got.key != cert+key) {
			t.Errorf("%s: %v", name, err)
		}
		if c.problem != "" && (err == nil || !strings.Contains(err.Error(), c.problem)) {
			t.Errorf("%s: got %v, want %q", name, err, c.problem)
		}
	}
	if _, err := parseAuthorities([]byte(cert)); err == nil {
		t.Error("a host's certificate passes as a CA")
	}
}

func FuzzParsePair(f *testing.F) {
	cert, key := newTestCA(f).issue("mq1")
	f.Add([]byte(cert + key))
	f.Add([]byte("-----BEGIN CERTIFICATE-----\r\n-----END CERTIFICATE-----"))
	f.Fuzz(func(t *testing.T, data []byte) {
		c, err := parsePair("c", data, "k", data)
		if err != nil {
			return
		}
		if _, err := tls.X509KeyPair([]byte(encodeCertificates(c.leaf)), []byte(c.key)); err != nil {
			t.Errorf("a daemon cannot use the pair: %v", err)
		}
	})
}

func TestPlan_LeavesTheCompanysCertificatesAlone(t *testing.T) {
	t.Parallel()
	ca, first, second := newTestCA(t), newTestHost(t, "QM1"), newTestHost(t, "QM2")
	install := Request{Certificate: ca.pair("mq1"), CAs: ca.roots()}
	first.refuses(Request{Certificate: install.Certificate}, "add --ca FILE")
	first.init(install)
	first.has("member.pem", ca.intermediate)
	if first.read("ca.pem") != ca.root || strings.Contains(first.read(stateFile)+first.read(historyFile)+first.read("../../site.tar"), "PRIVATE KEY") {
		t.Error("the site has a CA of its own, or stores a key")
	}
	first.isUpToDate(install)
	first.isUpToDate(Request{Renew: true})

	second.facts = func(h *Host) { h.Names = []string{"mq2b"} }
	withoutIntermediate := ca.pair("mq2b")
	withoutIntermediate.others = nil
	for want, c := range map[string]*Certificate{
		"add --cert and --key with a certificate for mq2a or mq2b": nil,
		"lacks the name mq2b, by which the peers":                  ca.pair("mq2a"),
		"expired on 2030-01-01":                                    ca.pair("mq2b", func(c *x509.Certificate) { c.NotAfter = today.AddDate(0, 0, -1) }),
		"is not valid before 2030-01-03":                           ca.pair("mq2b", func(c *x509.Certificate) { c.NotBefore = today.AddDate(0, 0, 1) }),
		"not usable for a server":                                  ca.pair("mq2b", func(c *x509.Certificate) { c.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth} }),
		"append the intermediate":                                  withoutIntermediate,
		"does not chain to the site's CA":                          newTestCA(t).pair("mq2b"),
	} {
		second.refuses(Request{From: first.bundle(), Certificate: c}, want)
	}
	second.init(Request{From: first.bundle(), Certificate: ca.pair("mq2b")})

	// The company's tool replaces the file. Neither a bundle, --force nor a restore touches it.
	cert, key := ca.issue("mq2b")
	second.write("member.pem", key+cert+ca.intermediate)
	first.init(Request{Members: []Member{{QMgr: "QM4", Hosts: []string{"mq4"}}}})
	second.init(Request{From: first.bundle(), Force: true})
	second.init(Request{Restore: first.backup(), Renew: true})
	if second.read("member.pem") != key+cert+ca.intermediate {
		t.Error("the company's certificate was replaced")
	}
	second.refuses(Request{Members: []Member{{QMgr: "QM2", Hosts: []string{"new"}}}}, "lacks the name new")
	second.refuses(Request{CAs: newTestCA(t).roots()}, "does not chain to the site's CA")
	second.prints(second.init(Request{Now: today.AddDate(2, 0, 0)}), "has expired")
	if p := second.init(Request{Certificate: ca.pair("mq2b")}); len(p.Writes) != 1 || second.read("member.pem.bak") != key+cert+ca.intermediate {
		t.Errorf("a renewal writes %d files, or keeps no copy", len(p.Writes))
	}
}

func TestReleased_SiteMovesToTheCompanysCertificates(t *testing.T) {
	t.Parallel()
	ca := newTestCA(t)
	first, second := releasedHosts(t, "179eb48c")
	own := first.read("ca.pem")
	first.init(Request{Renew: true, Members: []Member{{QMgr: "QM6", Hosts: []string{"mq6"}}, {QMgr: "QM7", Hosts: []string{"mq7"}}}})
	second.init(Request{From: first.bundle()})
	second.refuses(Request{CAs: ca.roots()}, "only the first host")
	second.refuses(Request{Certificate: ca.pair("mq7"), CAs: ca.roots()}, "run init --ca with the right CA on mq1")

	first.prints(first.init(Request{CAs: ca.roots(), Certificate: ca.pair("mq6")}), "QM6 gets the company's certificate", "ca.pem changes")
	company := first.read("member.pem")
	first.prints(first.init(Request{Renew: true}), "QM6 keeps the company's certificate", "New certificate for QM7.")
	second.init(Request{From: first.bundle()})
	second.has("ca.pem", own+ca.root)

	first.init(Request{CAOnly: true})
	second.refuses(Request{From: first.bundle()}, "add --cert and --key")
	second.init(Request{From: first.bundle(), Certificate: ca.pair("mq7")})
	if second.read("ca.pem") != ca.root || first.read("member.pem") != company || strings.Contains(first.read(stateFile), "PRIVATE KEY") {
		t.Error("the site's own CA stays, or the company's certificate does not")
	}
}

func TestPlan_KeepsCertificatesThatAreInPlace(t *testing.T) {
	t.Parallel()
	ca, h := newTestCA(t), newTestHost(t, "QM1")
	cert, key := ca.issue("mq1")
	files := map[string]string{"ca.pem": "Our CA\r\n" + ca.root, "member.pem": key + cert + ca.intermediate}
	for name, text := range files {
		h.write(name, text)
	}
	given, err := ReadCertificate(h.path("member.pem"), h.path("member.pem"))
	if err != nil {
		t.Fatal(err)
	}
	h.init(Request{Certificate: given, CAs: ca.roots()})
	for name, text := range files {
		if h.read(name) != text {
			t.Errorf("%s was rewritten", name)
		}
	}
	if err := os.Remove(h.path("member.pem")); err != nil {
		t.Fatal(err)
	}
	h.refuses(Request{}, "add --cert and --key")
}

func TestPlan_PutsTheHostsNamesIntoItsCertificates(t *testing.T) {
	t.Parallel()
	first, second := newTestHost(t, "QM1"), newTestHost(t, "QM3")
	first.facts = func(h *Host) {
		h.Names = []string{"one", "one.example"}
		h.HostsFile = "127.0.0.1 localhost\n192.0.2.3 Three.example three # old\n"
	}
	second.facts = func(h *Host) { h.Names = []string{"third"} }
	check := func(h testHost, qmgr, want string) {
		t.Helper()
		if got := slices.Sorted(slices.Values(h.bundle().namesInCertificate(qmgr))); strings.Join(got, " ") != want {
			t.Errorf("%s has the names %q, want %s", qmgr, got, want)
		}
	}
	first.init(Request{Members: []Member{{QMgr: "QM3", Hosts: []string{"192.0.2.3"}}}, CertNames: []CertNames{{Names: []string{"console"}}}})
	check(first, "QM1", "console mq1 one one.example")
	second.prints(second.init(Request{From: first.bundle()}), "situationd init --cert-name QM3=third")

	add := Request{CertNames: []CertNames{{"QM3", []string{"third"}}, {QMgr: "QM1"}}}
	first.init(add)
	first.isUpToDate(add)
	first.refuses(Request{CertNames: []CertNames{{QMgr: "QM9"}}}, "QM9 is not a member")

	// Another first host does not know these names, and keeps them.
	second.init(Request{Restore: first.backup(), Renew: true})
	check(second, "QM1", "mq1 one one.example")
	check(second, "QM3", "192.0.2.3 third three three.example")
}

func TestPlan_ChecksTheCertificateThatTheDaemonWouldServe(t *testing.T) {
	t.Parallel()
	ca, h := newTestCA(t), newTestHost(t, "QM1")
	h.init(Request{Certificate: ca.pair("mq1"), CAs: ca.roots()})
	cert, key := ca.issue("mq1")
	path := h.path("member.pem")
	h.write("member.pem", ca.intermediate+cert+key)
	h.refuses(Request{}, "init --cert "+path)
	given, err := ReadCertificate(path, path)
	if err != nil {
		t.Fatal(err)
	}
	h.init(Request{Certificate: given})
	if _, err := tls.LoadX509KeyPair(path, path); err != nil {
		t.Error(err)
	}

	// The daemon does not get the file of --ca.
	h.write("member.pem", cert+key)
	h.refuses(Request{From: h.bundle(), CAs: given.others}, "append the intermediate")
}

func TestPlan_FindsThisHostAmongThoseOfAMember(t *testing.T) {
	t.Parallel()
	ca, first := newTestCA(t), newTestHost(t, "QM1")
	first.init(Request{Certificate: ca.pair("mq1"), CAs: ca.roots()})
	pair := func(host string) *Certificate {
		if ip := net.ParseIP(host); ip != nil {
			return ca.pair("", func(c *x509.Certificate) { c.IPAddresses = []net.IP{ip} })
		}
		return ca.pair(host)
	}
	for _, hosts := range [][]string{{"192.0.2.1", "192.0.2.2"}, {"2001:db8:0::1", "2001:db8::2"}, {"listed", "other"}, {"alias", "other"}, {"mq.east", "mq.west"}} {
		first.init(Request{Members: []Member{{QMgr: "QM2", Hosts: hosts}}})
		h := newTestHost(t, "QM2")
		standby := Request{From: first.bundle(), Certificate: pair(hosts[1])}
		p, err := h.plan(standby)
		if err != nil {
			t.Fatal(err)
		}
		h.prints(p, "cannot tell which")

		h.facts = func(host *Host) {
			host.Names = []string{"mq", "mq.east"}
			host.Addresses = []string{"192.0.2.1", "2001:db8::1"}
			host.HostsFile = "192.0.2.1 listed\n"
			host.Lookup = func(name string) []string {
				return map[string][]string{"alias": {"192.0.2.1"}, "other": {"192.0.2.2"}}[name]
			}
		}
		h.refuses(standby, "lacks the name "+hosts[0]+",")
		if p := h.init(Request{From: first.bundle(), Certificate: pair(hosts[0])}); strings.Contains(strings.Join(p.Notes, ""), "cannot tell") {
			t.Errorf("%s: %q", hosts, p.Notes)
		}
	}
}

func TestPlan_UsesAnIntermediateCAOnlyForTheChain(t *testing.T) {
	t.Parallel()
	ca, other, h := newTestCA(t), newTestCA(t), newTestHost(t, "QM1")
	h.init(Request{Certificate: ca.pair("mq1"), CAs: ca.roots()})
	renewed := ca.pair("mq1")
	issuing := renewed.others
	renewed.others = nil
	h.prints(h.init(Request{Certificate: renewed, CAs: issuing}), "only completes")
	h.has("member.pem", ca.intermediate)
	if h.read("ca.pem") != ca.root {
		t.Error("the intermediate CA has replaced the root")
	}

	// A site may trust intermediate CAs without their roots, and change over from one to another.
	next := other.pair("mq1")
	h.init(Request{CAs: slices.Concat(issuing, next.others)})
	h.init(Request{Certificate: next, CAs: next.others})
	if h.read("ca.pem") != other.intermediate {
		t.Error("the former CA stays")
	}
}
