package object

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// TLS protocol version numbers.
const (
	TLS12 = 0x0303
	TLS13 = 0x0304
)

// CipherSpec holds the TLS versions and cipher suite that an SSLCIPH value requires.
type CipherSpec struct {
	Name     string
	Min, Max uint16 // versions of TLS
	// Suite is the required TLS 1.2 cipher suite, or 0 for any. With TLS 1.3, crypto/tls chooses among its
	// three suites, so naming one of them only requires that version.
	Suite uint16
	// Weak marks a suite without forward secrecy or authenticated encryption. A channel uses it only if it
	// names it; the ANY CipherSpecs exclude it.
	Weak bool
}

// AnyTLS is the CipherSpec of a listener. It allows every CipherSpec that a channel may name.
var AnyTLS = CipherSpec{Min: TLS12, Max: TLS13, Weak: true}

// cipherSpecs are the CipherSpecs that crypto/tls supports.
var cipherSpecs = []CipherSpec{
	{"ANY", TLS12, TLS13, 0, false},
	{"ANY_TLS12", TLS12, TLS12, 0, false},
	{"ANY_TLS12_OR_HIGHER", TLS12, TLS13, 0, false},
	{"ANY_TLS13", TLS13, TLS13, 0, false},
	{"ANY_TLS13_OR_HIGHER", TLS13, TLS13, 0, false},
	{"TLS_AES_128_GCM_SHA256", TLS13, TLS13, 0, false},
	{"TLS_AES_256_GCM_SHA384", TLS13, TLS13, 0, false},
	{"TLS_CHACHA20_POLY1305_SHA256", TLS13, TLS13, 0, false},
	{"ECDHE_ECDSA_AES_128_GCM_SHA256", TLS12, TLS12, 0xc02b, false},
	{"ECDHE_ECDSA_AES_256_GCM_SHA384", TLS12, TLS12, 0xc02c, false},
	{"ECDHE_RSA_AES_128_GCM_SHA256", TLS12, TLS12, 0xc02f, false},
	{"ECDHE_RSA_AES_256_GCM_SHA384", TLS12, TLS12, 0xc030, false},
	{"ECDHE_ECDSA_AES_128_CBC_SHA256", TLS12, TLS12, 0xc023, true},
	{"ECDHE_RSA_AES_128_CBC_SHA256", TLS12, TLS12, 0xc027, true},
	{"TLS_RSA_WITH_AES_128_GCM_SHA256", TLS12, TLS12, 0x009c, true},
	{"TLS_RSA_WITH_AES_256_GCM_SHA384", TLS12, TLS12, 0x009d, true},
	{"TLS_RSA_WITH_AES_128_CBC_SHA256", TLS12, TLS12, 0x003c, true},
}

// otherCipherSpecs maps MQ's CipherSpecs that crypto/tls lacks, or supports only with TLS 1.0, to the
// closest supported one, if there is any.
var otherCipherSpecs = map[string]string{
	"ECDHE_ECDSA_AES_256_CBC_SHA384":  "ECDHE_ECDSA_AES_256_GCM_SHA384",
	"ECDHE_RSA_AES_256_CBC_SHA384":    "ECDHE_RSA_AES_256_GCM_SHA384",
	"TLS_RSA_WITH_AES_256_CBC_SHA256": "TLS_RSA_WITH_AES_256_GCM_SHA384",
	"TLS_AES_128_CCM_SHA256":          "TLS_AES_128_GCM_SHA256",
	"TLS_AES_128_CCM_8_SHA256":        "TLS_AES_128_GCM_SHA256",

	"TLS_RSA_WITH_AES_128_CBC_SHA":    "",
	"TLS_RSA_WITH_AES_256_CBC_SHA":    "",
	"TLS_RSA_WITH_3DES_EDE_CBC_SHA":   "",
	"TLS_RSA_WITH_DES_CBC_SHA":        "",
	"TLS_RSA_WITH_NULL_SHA256":        "",
	"TLS_RSA_WITH_RC4_128_SHA256":     "",
	"ECDHE_ECDSA_3DES_EDE_CBC_SHA256": "",
	"ECDHE_RSA_3DES_EDE_CBC_SHA256":   "",
	"ECDHE_ECDSA_NULL_SHA256":         "",
	"ECDHE_RSA_NULL_SHA256":           "",
	"ECDHE_ECDSA_RC4_128_SHA256":      "",
	"ECDHE_RSA_RC4_128_SHA256":        "",
	"AES_SHA_US":                      "",
	"DES_SHA_EXPORT":                  "",
	"DES_SHA_EXPORT1024":              "",
	"FIPS_WITH_3DES_EDE_CBC_SHA":      "",
	"FIPS_WITH_DES_CBC_SHA":           "",
	"NULL_MD5":                        "",
	"NULL_SHA":                        "",
	"RC2_MD5_EXPORT":                  "",
	"RC4_56_SHA_EXPORT1024":           "",
	"RC4_MD5_EXPORT":                  "",
	"RC4_MD5_US":                      "",
	"RC4_SHA_US":                      "",
	"TRIPLE_DES_SHA_US":               "",
	"TLS_RSA_EXPORT_WITH_RC2_40_MD5":  "",
	"TLS_RSA_EXPORT_WITH_RC4_40_MD5":  "",
	"TLS_RSA_WITH_RC4_128_MD5":        "",
}

// UnservedCipherSpecError reports an MQ CipherSpec that is not supported. Instead is a suggested replacement.
type UnservedCipherSpecError struct{ Name, Instead string }

func (e *UnservedCipherSpecError) Error() string {
	return fmt.Sprintf("SSLCIPH(%s): the TLS library has no such cipher suite, so no channel can run with it; use %s", e.Name, e.Instead)
}

// ParseCipherSpec returns the CipherSpec for a non-blank SSLCIPH value.
func ParseCipherSpec(name string) (CipherSpec, error) {
	names := make([]string, 0, len(cipherSpecs))
	for _, c := range cipherSpecs {
		if c.Name == name {
			return c, nil
		}
		names = append(names, c.Name)
	}
	if instead, ok := otherCipherSpecs[name]; ok {
		return CipherSpec{}, &UnservedCipherSpecError{name, cmp.Or(instead, "ANY_TLS12_OR_HIGHER")}
	}
	return CipherSpec{}, fmt.Errorf("SSLCIPH(%.64s) is not supported; use one of %s", name, strings.Join(names, ", "))
}

// Suites returns the TLS 1.2 cipher suites that c allows, or nil if c requires TLS 1.3.
func (c CipherSpec) Suites() (ids []uint16) {
	if c.Min > TLS12 {
		return nil
	}
	if c.Suite != 0 {
		return []uint16{c.Suite}
	}
	for _, o := range cipherSpecs {
		if o.Suite != 0 && (c.Weak || !o.Weak) {
			ids = append(ids, o.Suite)
		}
	}
	return ids
}

// Allows reports whether the negotiated version and cipher suite satisfy c.
func (c CipherSpec) Allows(version, suite uint16) bool {
	return version >= c.Min && version <= c.Max && (version != TLS12 || slices.Contains(c.Suites(), suite))
}

// CipherSuiteName returns MQ's name for a negotiated cipher suite.
func CipherSuiteName(suite uint16) string {
	switch suite {
	case 0x1301:
		return "TLS_AES_128_GCM_SHA256"
	case 0x1302:
		return "TLS_AES_256_GCM_SHA384"
	case 0x1303:
		return "TLS_CHACHA20_POLY1305_SHA256"
	}
	for _, c := range cipherSpecs {
		if c.Suite == suite {
			return c.Name
		}
	}
	return fmt.Sprintf("%04X", suite)
}
