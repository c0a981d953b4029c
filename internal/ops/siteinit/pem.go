package siteinit

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/util/textfile"
)

const certificateBlock = "CERTIFICATE"

// Certificate is a certificate with its key, and the other certificates of its file.
type Certificate struct {
	path   string
	leaf   *x509.Certificate
	others []*x509.Certificate
	key    string // in PEM
}

// pemBlocks returns the blocks of a file, whatever its encoding, its line ends and the text around them.
func pemBlocks(data []byte) (blocks []*pem.Block, err error) {
	text := textfile.PEM(data)
	if len(bytes.TrimSpace(text)) == 0 {
		return nil, errEmpty
	}
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		blocks = append(blocks, block)
	}
	// Decode skips a block that it cannot read.
	if max(bytes.Count(text, []byte("-----BEGIN ")), bytes.Count(text, []byte("-----END "))) > len(blocks) {
		return nil, errors.New("one of its PEM blocks is cut off or damaged; copy the file again")
	}
	return blocks, nil
}

// parseCertificates returns the certificates in a PEM or DER file. It skips keys.
func parseCertificates(data []byte) ([]*x509.Certificate, error) {
	if certs, err := x509.ParseCertificates(data); err == nil && len(certs) > 0 {
		return certs, nil
	}
	blocks, err := pemBlocks(data)
	if err != nil {
		return nil, err
	}
	var certs []*x509.Certificate
	for _, block := range blocks {
		if block.Type != certificateBlock {
			continue
		}
		cert, err := x509.ParseCertificate(block.Bytes)
		if err != nil {
			return nil, fmt.Errorf("its certificate number %d cannot be read: %w", len(certs)+1, err)
		}
		certs = append(certs, cert)
	}
	switch {
	case len(certs) > 0:
		return certs, nil
	case len(blocks) > 0:
		return nil, fmt.Errorf("it has no certificate; its first PEM block is %.40q", blocks[0].Type)
	}
	return nil, errors.New("it has no certificate in PEM; convert a .p12 or .pfx file with openssl pkcs12 -nodes")
}

// parseKey returns the private key of a PEM or DER file, in PEM.
func parseKey(data []byte) (string, error) {
	if key := encodeKey(data); key != "" {
		return key, nil
	}
	blocks, err := pemBlocks(data)
	if err != nil {
		return "", err
	}
	i := slices.IndexFunc(blocks, func(b *pem.Block) bool { return strings.HasSuffix(b.Type, "PRIVATE KEY") })
	switch {
	case i < 0:
		return "", errors.New("it has no private key in PEM; name the key's file with --key")
	case strings.Contains(blocks[i].Type+blocks[i].Headers["Proc-Type"], "ENCRYPTED"):
		return "", errors.New("the key has a passphrase, which a service cannot enter; write a copy without it: openssl pkey -in KEY -out COPY")
	}
	if key := encodeKey(blocks[i].Bytes); key != "" {
		return key, nil
	}
	return "", errors.New("the key is damaged, or is none of RSA, ECDSA and Ed25519")
}

// encodeKey returns a key in DER as PEM, or "" if it is none.
func encodeKey(der []byte) string {
	block := &pem.Block{Bytes: der}
	if _, err := x509.ParsePKCS8PrivateKey(der); err == nil {
		block.Type = "PRIVATE KEY"
	} else if _, err := x509.ParsePKCS1PrivateKey(der); err == nil {
		block.Type = "RSA PRIVATE KEY"
	} else if _, err := x509.ParseECPrivateKey(der); err == nil {
		block.Type = "EC PRIVATE KEY"
	} else {
		return ""
	}
	return string(pem.EncodeToMemory(block))
}

func encodeCertificates(certs ...*x509.Certificate) string {
	var b strings.Builder
	for _, cert := range certs {
		b.Write(pem.EncodeToMemory(&pem.Block{Type: certificateBlock, Bytes: cert.Raw}))
	}
	return b.String()
}

// parsePair returns the certificate that belongs to the key, wherever it stands in its file. If the key has several,
// the one that expires last counts.
func parsePair(certPath string, certData []byte, keyPath string, keyData []byte) (*Certificate, error) {
	certs, err := parseCertificates(certData)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", certPath, err)
	}
	key, err := parseKey(keyData)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", keyPath, err)
	}
	slices.SortStableFunc(certs, func(a, b *x509.Certificate) int { return b.NotAfter.Compare(a.NotAfter) })
	for i, cert := range certs {
		if _, err := tls.X509KeyPair([]byte(encodeCertificates(cert)), []byte(key)); err == nil {
			return &Certificate{path: certPath, leaf: cert, others: slices.Delete(certs, i, i+1), key: key}, nil
		}
	}
	return nil, fmt.Errorf("the key in %s does not match the certificate in %s; use the key from which the certificate was requested", keyPath, certPath)
}

// parseAuthorities returns the certificates of a CA's file that can sign others, or are their own authority.
func parseAuthorities(data []byte) ([]*x509.Certificate, error) {
	certs, err := parseCertificates(data)
	if err != nil {
		return nil, err
	}
	var authorities []*x509.Certificate
	for _, cert := range certs {
		if (cert.IsCA || isSelfSigned(cert)) && !slices.ContainsFunc(authorities, cert.Equal) {
			authorities = append(authorities, cert)
		}
	}
	if len(authorities) == 0 {
		return nil, fmt.Errorf("it has no CA certificate; name the file with the certificate of the issuer %q", certs[0].Issuer)
	}
	return authorities, nil
}

func isSelfSigned(cert *x509.Certificate) bool { return bytes.Equal(cert.RawIssuer, cert.RawSubject) }

// servedCertificate returns the certificate that a daemon presents with this file, or nil if it cannot load the file.
func servedCertificate(data []byte) *x509.Certificate {
	text := textfile.PEM(data)
	pair, err := tls.X509KeyPair(text, text)
	if err != nil {
		return nil
	}
	return pair.Leaf
}

// samePEM reports whether two files have the same blocks, in any order and layout.
func samePEM(a, b []byte) bool {
	contents := func(data []byte) (all []string) {
		blocks, _ := pemBlocks(data) // a damaged file has none
		for _, block := range blocks {
			all = append(all, block.Type+string(block.Bytes))
		}
		slices.Sort(all)
		return all
	}
	first := contents(a)
	return len(first) > 0 && slices.Equal(first, contents(b))
}
