package config

import (
	"crypto/x509/pkix"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	promconfig "github.com/prometheus/common/config"

	"github.com/situationd/situationd/mqengine/transport/tlstest"
)

// endpointKeys uses every key for the servers that the daemon connects to.
const endpointKeys = `queue_manager: {name: QM2}
rules: [rules.yaml]
http: {listen: "127.0.0.1:9420"}
alertmanagers:
  - url: https://am.example.com/alerts
    basic_auth: {username: mq, password_file: pw}
    tls_config: {ca_file: ca.pem, cert_file: cert.pem, key_file: key.pem, server_name: am}
    proxy_url: http://proxy.example.com:3128
    no_proxy: localhost
    follow_redirects: false
    enable_http2: false
    http_headers:
      X-Scope-OrgID: {values: [mq], files: [pw]}
  - url: https://am2.example.com
    basic_auth: {username_file: pw, password_file: pw}
    proxy_from_environment: true
peers:
  - url: https://qm3.example.com:9420
    bearer_token_file: pw
  - {file: more-a.yaml, scheme: https, bearer_token_file: pw}
webhooks:
  - url: https://hooks.example.com/mq/
    authorization: {type: Token, credentials_file: pw}
  - url: https://hooks.example.com/
    oauth2:
      client_id: mq
      client_secret_file: pw
      token_url: https://login.example.com/token
      scopes: [post]
      endpoint_params: {audience: hooks}
      proxy_url: socks5://proxy.example.com:1080
`

func folderWithSecrets(t testing.TB) string {
	t.Helper()
	dir := folder(t)
	authority, err := tlstest.NewAuthority("ca")
	if err == nil {
		err = authority.Issue(dir, pkix.Name{CommonName: "client"}, time.Now().Add(time.Hour))
	}
	if err == nil {
		err = os.WriteFile(filepath.Join(dir, "pw"), []byte("secret\n"), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	return dir
}

// The keys of Prometheus's HTTP client have the same meaning as in Prometheus. Paths are relative to the
// configuration file.
func TestParse_Endpoints_AcceptPrometheusClientKeys(t *testing.T) {
	t.Parallel()
	dir := folderWithSecrets(t)
	in := func(name string) string { return filepath.Join(dir, name) }
	got, problems := Parse(in("situationd.yaml"), []byte(endpointKeys))
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	proxy := func(scheme, host string) promconfig.ProxyConfig {
		return promconfig.ProxyConfig{ProxyURL: promconfig.URL{URL: &url.URL{Scheme: scheme, Host: host}}}
	}
	first := promconfig.HTTPClientConfig{
		BasicAuth: &promconfig.BasicAuth{Username: "mq", PasswordFile: in("pw")},
		TLSConfig: promconfig.TLSConfig{CAFile: in("ca.pem"), CertFile: in("cert.pem"), KeyFile: in("key.pem"), ServerName: "am"},
		HTTPHeaders: &promconfig.Headers{Headers: map[string]promconfig.Header{
			"X-Scope-OrgID": {Values: []string{"mq"}, Files: []string{in("pw")}},
		}},
		ProxyConfig: proxy("http", "proxy.example.com:3128"),
	}
	first.NoProxy = "localhost"
	second := promconfig.DefaultHTTPClientConfig
	second.BasicAuth = &promconfig.BasicAuth{UsernameFile: in("pw"), PasswordFile: in("pw")}
	second.ProxyFromEnvironment = true
	token := func(kind string) promconfig.HTTPClientConfig {
		return promconfig.HTTPClientConfig{Authorization: &promconfig.Authorization{Type: kind, CredentialsFile: in("pw")}, EnableHTTP2: true}
	}
	want := map[string][]Endpoint{
		"alertmanagers": {{URL: "https://am.example.com/alerts", HTTP: first}, {URL: "https://am2.example.com", HTTP: second}},
		"peers":         {{URL: "https://qm3.example.com:9420", HTTP: token("Bearer")}, {File: in("more-a.yaml"), Scheme: "https", HTTP: token("Bearer")}},
		"webhooks": {{URL: "https://hooks.example.com/mq", HTTP: token("Token")}, {URL: "https://hooks.example.com", HTTP: promconfig.HTTPClientConfig{
			OAuth2: &promconfig.OAuth2{
				ClientID: "mq", ClientSecretFile: in("pw"), TokenURL: "https://login.example.com/token",
				Scopes: []string{"post"}, EndpointParams: map[string]string{"audience": "hooks"},
				ProxyConfig: proxy("socks5", "proxy.example.com:1080"),
			},
			EnableHTTP2: true,
		}}},
	}
	have := map[string][]Endpoint{"alertmanagers": got.Alertmanagers, "peers": got.Peers, "webhooks": got.Webhooks}
	if diff := cmp.Diff(want, have, cmpOptions); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

func TestParse_EndpointMistakes_AreReported(t *testing.T) {
	t.Parallel()
	dir := folderWithSecrets(t)
	for _, test := range []struct{ keys, want string }{
		{"basic_auth: {username: u, password: secret}", "write password_file"},
		{"authorization: {credentials: secret}", "write credentials_file"},
		{"basic_auth: {password_file: pw}", "no username"},
		{"authorization: {type: Bearer}", "no credentials_file"},
		{"basic_auth: {username: u, password_file: nowhere}", "does not exist"},
		{"basic_auth: {username: u, password_file: pw}, bearer_token_file: pw", "at most one of basic_auth"},
		{"oauth2: {client_id: u}", "token_url"},
		{"tls_config: {ca_file: pw}", "CA cert"},
		{"tls_config: {cert_file: cert.pem}", "must be set together"},
		{`proxy_url: "http://u:secret@proxy:3128"`, "proxy_from_environment"},
		{`proxy_url: "proxy:3128"`, "proxy_url must be an http"},
		{"no_proxy: localhost", "proxy_url must also be"},
		{"http_headers: {Authorization: {values: [secret]}}", "not allowed"},
		{"http_headers: [X]", "must be a map"},
	} {
		for _, list := range []string{"alertmanagers", "webhooks"} {
			text := "queue_manager: {name: Q}\nrules: [rules.yaml]\n" + list + `: [{url: "https://h.example.com", ` + test.keys + "}]\n"
			_, problems := Parse(filepath.Join(dir, "d.yaml"), []byte(text))
			if len(problems) != 1 || !strings.Contains(fmt.Sprint(problems[0].Message, problems[0].Help), test.want) || problems[0].Line != 3 {
				t.Errorf("%s with %s: %v, want one problem with %q", list, test.keys, problems, test.want)
			}
		}
	}
}

func TestParse_MembersFile_SchemeAndWarnings(t *testing.T) {
	t.Parallel()
	file := filepath.Join(folderWithSecrets(t), "d.yaml")
	for _, c := range []struct{ http, peer, scheme, warning string }{
		{"", "", "http", ""},
		{"", ", tls_config: {ca_file: ca.pem}", "https", ""},
		{"", ", tls_config: {ca_file: ca.pem}, scheme: http", "http", "scheme"},
		{", web_config: web.yml", "", "http", ""},
		{", web_config: web.yml, operators: []", "", "http", ""},
		{", web_config: web.yml, operators: [alice, peer]", ", basic_auth: {username: peer}", "http", "operators"},
	} {
		text := "queue_manager: {name: QM2}\nrules: [rules.yaml]\nhttp: {listen: 'localhost:9420'" + c.http + "}\npeers: [{file: more-a.yaml" + c.peer + "}]"
		cfg, problems := Parse(file, []byte(text))
		codes := ""
		for _, p := range problems {
			codes += p.Code
		}
		if cfg == nil || cfg.MemberFiles()[0].Scheme != c.scheme || codes != c.warning {
			t.Errorf("%s:\n%+v, %v", text, cfg, problems)
		}
	}
}
