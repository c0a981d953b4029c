package webconfig

import (
	"crypto/tls"
	"crypto/x509"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/exporter-toolkit/web"
	"golang.org/x/crypto/bcrypt"
	"golang.org/x/time/rate"
	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/internal/util/yamlfile"
)

// settings holds one parsed version of the file. It is immutable once loaded.
type settings struct {
	empty   bool              // no key has a value
	users   map[string]string // password hashes by user name
	headers map[string]string
	http2   bool
	limiter *rate.Limiter // nil without a limit
	tls     web.TLSConfig // as written in the file
	// server holds the loaded certificates. It is nil if TLS is off or they cannot be loaded.
	server *tls.Config
	chain  []*x509.Certificate // the port's certificate, then the authorities behind it that the files contain
}

// reader reads one version of the file.
type reader struct {
	*yamlfile.Document
	*settings
	top, tlsKeys yamlfile.Entries
}

// read reads the settings, but not the certificates that they name.
func read(name string, data []byte) *reader {
	r := &reader{Document: yamlfile.Read(yamlfile.File{Name: name, Data: data}, kind()), settings: &settings{
		http2: true, tls: web.TLSConfig{MinVersion: tls.VersionTLS12, MaxVersion: tls.VersionTLS13},
	}}
	if r.Root == nil {
		return r
	}
	r.top, r.empty = r.Mapping(r.Root, placeTop, helpUsers), true
	for _, e := range withValues(r.top) {
		r.empty = false
		switch e.Name {
		case placeUsers:
			r.readUsers(e.Value)
		case placeTLS:
			r.readTLS(e.Value)
		case placeHTTP:
			r.readHTTP(e.Value)
		case placeRate:
			r.readRate(e.Value)
		}
	}
	return r
}

func (r *reader) failed() bool { return r.FailedSince(0) }

// withValues leaves out the keys without a value, which keep their defaults.
func withValues(entries yamlfile.Entries) yamlfile.Entries {
	return slices.DeleteFunc(slices.Clone(entries), func(e yamlfile.Entry) bool { return yamlfile.Follow(e.Value).Tag == "!!null" })
}

// decode decodes a value as the exporter toolkit does. The YAML library's error would quote the value, which may
// be a secret, so decode reports want, a description of the expected value, instead.
func (r *reader) decode(e yamlfile.Entry, into any, want string) bool {
	if e.Value.Decode(into) != nil {
		r.Fail(r.At(e.Key), "value", "write "+want, "%s has a wrong value", e.Name)
		return false
	}
	return true
}

const (
	helpUsers = "write basic_auth_users:, and below it an indented line NAME: HASH for each user"
	helpHash  = "write NAME: HASH, with the hash that htpasswd -nBC 10 NAME prints"
	// hashLength is the length of a bcrypt hash. The library accepts a shorter hash, which no password matches.
	hashLength = 60
)

func (r *reader) readUsers(n *yaml.Node) {
	r.users = map[string]string{}
	for _, e := range r.Pairs(n, placeUsers, helpHash) {
		hash := yamlfile.Follow(e.Value).Value
		if _, err := bcrypt.Cost([]byte(hash)); err != nil || (len(hash) < hashLength && !strings.HasPrefix(hash, "$2$")) {
			r.Fail(r.At(e.Key), "value", helpHash, "this user has no complete bcrypt hash") // the key is not quoted: it may be NAME:PASSWORD
		}
		r.users[e.Name] = hash
	}
}

func (r *reader) readTLS(n *yaml.Node) {
	const path, pem, version = "the path of a file", "the text in PEM", "TLS12 or TLS13"
	t := &r.tls
	fields := map[string]struct {
		into any
		want string
	}{
		"cert": {&t.TLSCert, pem}, "key": {&t.TLSKey, pem}, "client_ca": {&t.ClientCAsText, pem},
		"cert_file": {&t.TLSCertPath, path}, "key_file": {&t.TLSKeyPath, path}, "client_ca_file": {&t.ClientCAs, path},
		"min_version": {&t.MinVersion, version}, "max_version": {&t.MaxVersion, version},
		"client_auth_type":            {&t.ClientAuth, "RequireAndVerifyClientCert"},
		"client_allowed_sans":         {&t.ClientAllowedSans, "a list of names"},
		"cipher_suites":               {&t.CipherSuites, "a list of names such as TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"},
		"curve_preferences":           {&t.CurvePreferences, "a list of CurveP256, CurveP384, CurveP521 and X25519"},
		"prefer_server_cipher_suites": {new(bool), "true or false"},
	}
	r.tlsKeys = r.Mapping(n, placeTLS, "write tls_server_config: {cert_file: cert.pem, key_file: key.pem}")
	for _, e := range withValues(r.tlsKeys) {
		r.decode(e, fields[e.Name].into, fields[e.Name].want)
	}
	if t.ClientAuth != "" && t.ClientAuth != "RequireClientCert" { // an old name of RequireAnyClientCert
		t.ClientAuth = r.OneOf(r.tlsKeys.Get("client_auth_type"), "client_auth_type",
			[]string{"NoClientCert", "RequestClientCert", "RequireAnyClientCert", "VerifyClientCertIfGiven", verifiedCert})
	}
	switch at := r.At(r.top.Key(placeTLS)); {
	case r.failed() || !t.IsEnabled():
	case t.TLSCert+t.TLSCertPath == "":
		r.Fail(at, "missing", "write cert_file: cert.pem", "tls_server_config has no certificate")
	case string(t.TLSKey)+t.TLSKeyPath == "":
		r.Fail(at, "missing", "write key_file: key.pem", "tls_server_config has no key")
	case r.hasClientCA() && (t.ClientAuth == "" || t.ClientAuth == "NoClientCert"):
		r.Fail(at, "missing", "write client_auth_type: "+verifiedCert, "tls_server_config has a CA for clients, but asks for no certificate")
	}
}

func (r *reader) readHTTP(n *yaml.Node) {
	for _, e := range withValues(r.Mapping(n, placeHTTP, "write http_server_config: {http2: false}")) {
		if e.Name == "http2" {
			r.decode(e, &r.http2, "true or false")
			continue
		}
		r.headers = map[string]string{}
		for _, h := range r.Pairs(e.Value, "headers", "write headers: {X-Frame-Options: deny}") {
			var value string
			switch allowed, known := headerValues()[h.Name]; {
			case !known:
				r.Fail(r.At(h.Key), "unknown-key", "write "+yamlfile.OrList(slices.Sorted(maps.Keys(headerValues()))), "the header %s cannot be set", h.Name)
			case r.decode(h, &value, "a single value") && allowed != nil && !slices.Contains(allowed, value):
				r.Fail(r.At(h.Key), "value", "write "+yamlfile.OrList(allowed), "%s has a wrong value", h.Name)
			}
			r.headers[h.Name] = value
		}
	}
}

func (r *reader) readRate(n *yaml.Node) {
	var (
		burst    int
		interval time.Duration
	)
	for _, e := range withValues(r.Mapping(n, placeRate, "write rate_limit: {interval: 10ms, burst: 100}")) {
		switch {
		case e.Name == "burst":
			r.decode(e, &burst, "a whole number")
		case yamlfile.Follow(e.Value).Tag == "!!int": // nanoseconds
			r.decode(e, (*int64)(&interval), "a duration such as 10ms")
		default:
			r.decode(e, &interval, "a duration such as 10ms")
		}
	}
	if interval != 0 {
		r.limiter = rate.NewLimiter(rate.Every(interval), burst)
	}
}
