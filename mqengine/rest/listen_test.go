package rest

import (
	"crypto/tls"
	"crypto/x509/pkix"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/situationd/situationd/mqengine/transport/tlstest"
)

// Over TLS, a client is authenticated by its certificate, with both HTTP/1.1 and HTTP/2.
func TestEndpoint_TLS(t *testing.T) {
	t.Parallel()
	authority, err := tlstest.NewAuthority("ca")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	for _, name := range []string{"server", "deploy"} {
		if err := authority.Issue(filepath.Join(dir, name), pkix.Name{CommonName: name}, time.Now().Add(time.Hour)); err != nil {
			t.Fatal(err)
		}
	}
	config := filepath.Join(dir, "web.yaml")
	text := "tls_server_config: {cert_file: server/cert.pem, key_file: server/key.pem, client_ca_file: server/ca.pem, client_auth_type: RequireAndVerifyClientCert}\n"
	if err := os.WriteFile(config, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	endpoint, err := Listen(t.Context(), "127.0.0.1:0", config)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(endpoint.Start(t.Context(), Options{QueueManager: startManager(t)}))

	pair, err := tls.LoadX509KeyPair(filepath.Join(dir, "deploy", "cert.pem"), filepath.Join(dir, "deploy", "key.pem"))
	if err != nil {
		t.Fatal(err)
	}
	client := &tls.Config{InsecureSkipVerify: true, Certificates: []tls.Certificate{pair}} // the server's certificate names no address
	for _, http2 := range []bool{false, true} {
		transport := &http.Transport{TLSClientConfig: client.Clone(), ForceAttemptHTTP2: http2}
		r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, endpoint.URL()+"/ibmmq/rest/v3/login", nil)
		if err != nil {
			t.Fatal(err)
		}
		resp, err := transport.RoundTrip(r)
		if err != nil {
			t.Fatal(err)
		}
		body, err := io.ReadAll(resp.Body)
		_ = resp.Body.Close()
		transport.CloseIdleConnections()
		if want := `{"user":[{"name":"deploy","role":["MQWebAdmin","MQWebUser"]}]}` + "\n"; err != nil || string(body) != want || (resp.ProtoMajor == 2) != http2 {
			t.Errorf("%s: %s %v", resp.Proto, body, err)
		}
	}
}
