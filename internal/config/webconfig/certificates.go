package webconfig

import (
	"crypto/sha256"
	"encoding/pem"
	"path/filepath"
	"strings"

	promconfig "github.com/prometheus/common/config"
	"github.com/prometheus/exporter-toolkit/web"

	"github.com/situationd/situationd/internal/util/lastgood"
	"github.com/situationd/situationd/internal/util/textfile"
)

// sources maps the path of each file that was read to its checksum, so that changes can be detected.
type sources map[string][sha256.Size]byte

// read keeps the checksum of a file's first read. A later one would hide a change in the middle of a load.
func (s sources) read(path string) ([]byte, error) {
	data, err := lastgood.Read(path)
	if _, wasRead := s[path]; wasRead {
		return data, err
	}
	s[path] = sha256.Sum256(data)
	if err != nil {
		s[path] = sha256.Sum256([]byte(err.Error()))
	}
	return data, err
}

func (s sources) changed() bool {
	now := sources{}
	for path, sum := range s {
		_, _ = now.read(path)
		if now[path] != sum { // a read error changes the checksum too
			return true
		}
	}
	return false
}

// loadCertificates builds the server's TLS configuration. The result holds the certificates in memory, so it
// stays valid if their files are later replaced or emptied.
func (r *reader) loadCertificates(files sources) {
	if r.failed() || !r.tls.IsEnabled() {
		return
	}
	t := r.tls
	t.SetDirectory(filepath.Dir(r.Name))
	t.TLSCert, t.TLSCertPath = r.readPEM(files, "cert", t.TLSCert, t.TLSCertPath), ""
	t.TLSKey, t.TLSKeyPath = promconfig.Secret(r.readPEM(files, "key", string(t.TLSKey), t.TLSKeyPath)), ""
	t.ClientCAsText, t.ClientCAs = r.readPEM(files, "client_ca", t.ClientCAsText, t.ClientCAs), ""
	if r.failed() {
		return
	}
	var err error
	if r.server, err = web.ConfigToTLSConfig(&t); err != nil {
		r.Fail(r.At(r.top.Key(placeTLS)), "tls", "install a certificate and the key that belongs to it", "%v", err)
		return
	}
	r.chain = chainOf(parseCertificates(t.TLSCert + "\n" + t.ClientCAsText))
	r.server.NextProtos = []string{"h2", "http/1.1"}
	if !r.http2 {
		r.server.NextProtos = []string{"http/1.1"}
	}
}

// readPEM returns a certificate or private key in PEM format. It reads the file at path if path is set, and
// otherwise uses the inline text. name is the YAML key, such as cert, at which errors are reported.
func (r *reader) readPEM(files sources, name, text, path string) string {
	data, what := []byte(text), name
	switch {
	case path != "":
		var err error
		name, what = name+"_file", path
		if !isPath(path) {
			what = "the value of " + name
		}
		if data, err = files.read(path); err != nil {
			p := lastgood.Unreadable(path, err)
			r.Fail(r.At(r.tlsKeys.Key(name)), p.Code, p.Help[0], "%s: %s", what, p.Message)
			return ""
		}
	case text == "":
		return ""
	}
	data = textfile.PEM(data)
	if block, _ := pem.Decode(data); block == nil {
		r.Fail(r.At(r.tlsKeys.Key(name)), "tls", "install it again in PEM, from -----BEGIN to -----END", "%s has no complete certificate or key", what)
	}
	return string(data)
}

// isPath reports whether text may be a path. It is false for PEM data that was pasted in place of a file name,
// which must not appear in an error.
func isPath(text string) bool { return !strings.Contains(text, "-----BEGIN") }
