package caller

import (
	"crypto/x509"
	"encoding/asn1"
	"net"
)

// The extension for subject alternative names, and the tags of the names that have a text (RFC 5280, 4.2.1.6).
var alternativeNames = asn1.ObjectIdentifier{2, 5, 29, 17}

const tagEmail, tagDNS, tagURI, tagIP = 1, 2, 6, 7

// CertificateUser returns the user of a verified certificate: its common name, or else its first alternative name.
// It reads the extension, because package x509 sorts those names by their kind.
func CertificateUser(c *x509.Certificate) string {
	if c.Subject.CommonName != "" {
		return c.Subject.CommonName
	}
	var names []asn1.RawValue
	for _, e := range c.Extensions {
		if e.Id.Equal(alternativeNames) {
			_, _ = asn1.Unmarshal(e.Value, &names) // the handshake has parsed it
		}
	}
	for _, name := range names {
		switch name.Tag {
		case tagEmail, tagDNS, tagURI:
			return string(name.Bytes)
		case tagIP:
			return net.IP(name.Bytes).String()
		}
	}
	return ""
}
