package clusterfile

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func TestCheck_WarnsOfChannels(t *testing.T) {
	t.Parallel()
	const (
		open    = "no TLS, and tls: off is not set, so the queue manager refuses other hosts"
		ciphers = "ALTER CHANNEL(TO.+QMNAME+) CHLTYPE(CLUSRCVR) SSLCIPH(ANY)\n"
		sender  = "DEFINE CHANNEL(A.B) CHLTYPE(SDR) CONNAME(X) XMITQ(X)"
		noKeys  = "this folder has no member's certificate"
	)
	for _, tc := range []struct{ name, key, host, qm1, qm2, want string }{
		{"on the network", "", "mq", "", "", open},
		{"on loopback", "", "localhost", "", "", ""},
		{"a further listener", "", "localhost", "DEFINE LISTENER(L) TRPTYPE(TCP) PORT(1500)", "", open},
		{"a further listener on loopback", "", "localhost", "DEFINE LISTENER(L) TRPTYPE(TCP) PORT(1500) IPADDR('::1')", "", ""},
		{"off", "tls: off", "mq", sender, "", ""},
		{"optional", "tls: optional", "mq", "", "", "every host can start"},
		{"SSLCIPH", "", "mq", ciphers, ciphers, ""},
		{"required", "tls: required", "mq", "", "", noKeys},
		{"a sender to the outside", "tls: required", "mq", sender, "", "between QM1 and queue managers outside the file: A.B"},
		{"a receiver from the outside", "tls: required", "mq", "", "DEFINE CHANNEL(A.B) CHLTYPE(RCVR)", "between QM2 and queue managers outside the file: A.B"},
		{"that sender with SSLCIPH", "tls: required", "mq", sender + " SSLCIPH(ANY)", "", noKeys},
		{"a sender to a member", "tls: required", "mq", sender, "DEFINE CHANNEL(A.B) CHLTYPE(RCVR)", noKeys},
	} {
		dir := t.TempDir()
		for name, text := range map[string]string{"qm1.mqsc": tc.qm1, "qm2.mqsc": tc.qm2} {
			if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		file, problems := Parse(filepath.Join(dir, Name), []byte("version: 1\ncluster: C1\n"+tc.key+"\nmembers:\n"+
			"  - {name: QM1, listen: '"+tc.host+":1414', mqsc: [qm1.mqsc], repository: full}\n"+
			"  - {name: QM2, listen: '"+tc.host+":1415', mqsc: [qm2.mqsc]}\n"))
		if file == nil {
			t.Fatal(tc.name, problems)
		}
		got := ""
		if problems = file.Check(time.Now()); len(problems) > 0 {
			got = problems[0].Message
		}
		if !strings.Contains(got, tc.want) || tc.want == "" && got != "" {
			t.Errorf("%s: got %q, want %q", tc.name, got, tc.want)
		}
	}
}

func TestVerifyMember(t *testing.T) {
	t.Parallel()
	now := time.Now()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	sign := func(template, signer *x509.Certificate) *x509.Certificate {
		template.NotBefore, template.NotAfter = now.Add(-time.Hour), now.Add(time.Hour)
		der, err := x509.CreateCertificate(rand.Reader, template, signer, &key.PublicKey, key)
		if err != nil {
			t.Fatal(err)
		}
		cert, err := x509.ParseCertificate(der)
		if err != nil {
			t.Fatal(err)
		}
		return cert
	}
	authority := func(name string) *x509.Certificate {
		return &x509.Certificate{Subject: pkix.Name{CommonName: name}, IsCA: true, BasicConstraintsValid: true}
	}
	own, company, disguised := authority(AuthorityName+"A"), authority("Acme"), authority(AuthorityName+"B")
	roots := x509.NewCertPool()
	roots.AddCert(sign(own, own))
	roots.AddCert(sign(company, company))
	intermediate := sign(disguised, company)
	file := parsed(t, strings.ReplaceAll(threeMembers, "10.0.0.2", "mq2.example.com"))
	const server, client = x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth
	for _, tc := range []struct {
		signer     *x509.Certificate
		name, host string
		usage      x509.ExtKeyUsage
		accepted   bool
	}{
		{own, "QM2", "elsewhere", server, true},
		{own, "QM9", "mq2.example.com", server, false},
		{company, "any", "mq2.example.com", server, true},
		{company, "any", "*.example.com", server, true},
		{company, "QM2", "www.example.com", server, false},
		{company, "QM2", "mq2.example.com", client, false},
		{disguised, "QM2", "www.example.com", server, false},
		{authority("Other"), "QM2", "mq2.example.com", server, false},
	} {
		leaf := sign(&x509.Certificate{Subject: pkix.Name{CommonName: tc.name}, DNSNames: []string{tc.host}, ExtKeyUsage: []x509.ExtKeyUsage{tc.usage}}, tc.signer)
		if err := file.verifyMember([]*x509.Certificate{leaf, intermediate}, roots, now); (err == nil) != tc.accepted {
			t.Errorf("%s on %s, by %s, for usage %d: %v", tc.name, tc.host, tc.signer.Subject.CommonName, tc.usage, err)
		}
	}
}
