package object

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"crypto/tls"
	"crypto/x509"
	"math/big"
	"net"
	"strings"
	"testing"
)

func TestCipherSpecs(t *testing.T) {
	for _, tc := range []struct {
		name           string
		version, suite uint16
		want           bool
	}{
		{"ANY_TLS13", TLS13, 0x1302, true}, {"ANY_TLS13", TLS12, 0xc02f, false}, {"ANY_TLS12_OR_HIGHER", TLS12, 0xc030, true},
		{"ANY_TLS12_OR_HIGHER", TLS13, 0x1301, true}, {"ANY_TLS12_OR_HIGHER", TLS12, 0x002f, false}, {"ANY_TLS12", TLS13, 0x1301, false},
		{"ECDHE_RSA_AES_256_GCM_SHA384", TLS12, 0xc030, true}, {"ECDHE_RSA_AES_256_GCM_SHA384", TLS12, 0xc02f, false},
		{"ANY_TLS12", TLS12, 0xc027, false}, {"ECDHE_RSA_AES_128_CBC_SHA256", TLS12, 0xc027, true},
		{"ECDHE_RSA_AES_256_GCM_SHA384", TLS13, 0x1302, false}, {"TLS_AES_256_GCM_SHA384", TLS13, 0x1301, true},
	} {
		c, err := ParseCipherSpec(tc.name)
		if err != nil || c.Allows(tc.version, tc.suite) != tc.want {
			t.Errorf("%s with %04x %04x: allowed %v, %v", tc.name, tc.version, tc.suite, !tc.want, err)
		}
	}
	if _, err := ParseCipherSpec("ECDHE_RSA_AES_256_CBC_SHA384"); err == nil || !strings.HasSuffix(err.Error(), "use ECDHE_RSA_AES_256_GCM_SHA384") {
		t.Errorf("an unsupported MQ CipherSpec: %v", err)
	}
	if _, err := ParseCipherSpec("ECDHE_RSA"); err == nil || !strings.Contains(err.Error(), "ANY_TLS12_OR_HIGHER") {
		t.Errorf("an unknown CipherSpec: %v", err)
	}
}

// crypto/tls can negotiate every CipherSpec that a channel may name.
func TestCipherSpecs_EachCanBeNegotiated(t *testing.T) {
	ecKey, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	rsaKey, err := rsa.GenerateKey(rand.Reader, 2048)
	if err != nil {
		t.Fatal(err)
	}
	certs := []tls.Certificate{selfSigned(t, ecKey), selfSigned(t, rsaKey)}
	for _, spec := range cipherSpecs {
		near, far := net.Pipe()
		server := tls.Server(far, &tls.Config{Certificates: certs, MinVersion: TLS12, CipherSuites: AnyTLS.Suites()})
		done := make(chan error, 1)
		go func() { done <- server.Handshake() }()
		client := tls.Client(near, &tls.Config{InsecureSkipVerify: true, MinVersion: spec.Min, MaxVersion: spec.Max, CipherSuites: spec.Suites()})
		if err := client.Handshake(); err != nil {
			t.Errorf("%s: %v", spec.Name, err)
		} else if s := client.ConnectionState(); !spec.Allows(s.Version, s.CipherSuite) {
			t.Errorf("%s: agreed on %04x %s", spec.Name, s.Version, CipherSuiteName(s.CipherSuite))
		}
		if err := near.Close(); err != nil {
			t.Error(err)
		}
		<-done
	}
}

func selfSigned(t *testing.T, key crypto.Signer) tls.Certificate {
	t.Helper()
	template := &x509.Certificate{SerialNumber: big.NewInt(1)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}
}
