package httpconfig

import (
	"encoding/pem"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/prometheus/common/config"
)

func write(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestNewClient_AcceptsEncodingsAndLineEndingsOfEditors(t *testing.T) {
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Seen", r.Header.Get("Authorization")+" "+r.Header.Get("Tenant"))
	}))
	defer server.Close()
	ca := string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}))
	for name, save := range map[string]func(string) string{
		"Notepad":    func(s string) string { return "\ufeff" + strings.ReplaceAll(s, "\n", "\r\n") },
		"PowerShell": func(s string) string { return "\xff\xfe" + strings.Join(strings.Split(s, ""), "\x00") + "\x00" },
		"old Mac":    func(s string) string { return strings.ReplaceAll(s, "\n", "\r") },
		"indented":   func(s string) string { return "  " + strings.ReplaceAll(s, "\n", "\n  ") },
	} {
		word := write(t, save("pw\n"))
		for want, cfg := range map[string]config.HTTPClientConfig{
			"Basic cHc6cHc= pw": {BasicAuth: &config.BasicAuth{UsernameFile: word, PasswordFile: word}},
			"Bearer pw pw":      {Authorization: &config.Authorization{Type: "Bearer", CredentialsFile: word}},
		} {
			cfg.TLSConfig.CAFile = write(t, save(ca))
			cfg.HTTPHeaders = &config.Headers{Headers: map[string]config.Header{"Tenant": {Files: []string{word}}}}
			if err := CheckTLS(cfg.TLSConfig); err != nil {
				t.Fatal(name, err)
			}
			client, err := NewClient(cfg, "test")
			if err != nil {
				t.Fatal(name, err)
			}
			answer, err := client.Get(server.URL)
			if err != nil {
				t.Fatal(name, err)
			}
			answer.Body.Close()
			client.CloseIdleConnections()
			if got := answer.Header.Get("Seen"); got != want {
				t.Errorf("%s: got %q, want %q", name, got, want)
			}
		}
	}
}

// redirects is a server that records the key of each request, and redirects to the next of its addresses.
type redirects struct {
	next []string
	keys string
}

func (s *redirects) RoundTrip(req *http.Request) (*http.Response, error) {
	s.keys += "[" + req.Header.Get("Key") + "]"
	w := httptest.NewRecorder()
	if len(s.next) > 0 {
		http.Redirect(w, req, s.next[0], http.StatusTemporaryRedirect)
		s.next = s.next[1:]
	}
	resp := w.Result()
	resp.Request = req
	return resp, nil
}

func TestHeaders_StayWithTheirHost(t *testing.T) {
	headers := &config.Headers{Headers: map[string]config.Header{"Key": {Values: []string{"k"}}}}
	for chain, want := range map[string]string{
		"https://A/b https://a:8443/": "[k][k][k]",
		"https://b/ https://a/":       "[k][][]",
		"https://b.a/ https://b.a/c":  "[k][][]",
		"http://a/":                   "[k][]",
	} {
		server := &redirects{next: strings.Fields(chain)}
		resp, err := (&http.Client{Transport: &headerTransport{headers, &files{}, server}}).Get("https://a/")
		if err != nil {
			t.Fatal(err)
		}
		resp.Body.Close()
		if server.keys != want {
			t.Errorf("%s got %s, want %s", chain, server.keys, want)
		}
	}
}
