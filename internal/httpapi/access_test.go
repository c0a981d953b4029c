package httpapi

import (
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/internal/config/webconfig"
	"github.com/situationd/situationd/mqengine/transport/tlstest"
)

func openWeb(t *testing.T, path string) *webconfig.File {
	t.Helper()
	f, err := webconfig.Open(webconfig.Options{Path: path})
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func webFileWith(t *testing.T, text string) *webconfig.File {
	t.Helper()
	path := filepath.Join(t.TempDir(), "web.yml")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return openWeb(t, path)
}

// webWithCertificate returns a web configuration without users, and the handshake of its client carol.
func webWithCertificate(t *testing.T, clientAuth string) (*webconfig.File, *tls.ConnectionState) {
	t.Helper()
	dir := t.TempDir()
	ca, err := tlstest.NewAuthority("ca")
	if err != nil {
		t.Fatal(err)
	}
	if err := ca.Issue(dir, pkix.Name{CommonName: "carol"}, time.Now().Add(time.Hour)); err != nil {
		t.Fatal(err)
	}
	web := webFileWith(t, fmt.Sprintf("tls_server_config: {cert_file: %[1]s/cert.pem, key_file: %[1]s/key.pem, client_ca_file: %[1]s/ca.pem, client_auth_type: %s}\n", dir, clientAuth))
	chain := []*x509.Certificate{web.Certificate()}
	return web, &tls.ConnectionState{PeerCertificates: chain, VerifiedChains: [][]*x509.Certificate{chain}}
}

// Everybody may read. The right to make changes depends on the authenticated user and on the list of operators
// in the configuration file.
func TestAccess_ReadingAndChangingAreSeparateRights(t *testing.T) {
	t.Parallel()
	users := webFileWith(t, "basic_auth_users: {alice: &h $2y$04$JTx0axTPPh.n5fvzEPG6ceAuf8MzkA4q8aw.APnTNleS0DJHTXv.e, bob: *h}\n")
	external, err := url.Parse("https://mq.example.com/situationd/")
	if err != nil {
		t.Fatal(err)
	}
	proxy := Access{
		External: external, Operators: []string{"alice", "group:mqops"},
		Proxy: &Proxy{From: []netip.Prefix{netip.MustParsePrefix("10.0.0.5/32")}, UserHeader: "X-User", GroupsHeader: "X-Groups"},
	}
	certificates, carol := webWithCertificate(t, "VerifyClientCertIfGiven")
	loggedIn := proxy
	loggedIn.Web = users
	type headers map[string][]string
	for _, c := range []struct {
		name    string
		access  Access
		from    string
		user    string // the user name for basic authentication
		cert    *tls.ConnectionState
		headers headers
		by      string
		ok      bool
	}{
		{name: "a user name is ignored if the port has no login", access: Access{}, user: "alice"},
		{name: "nobody may operate without a list", access: Access{Web: users}, user: "bob", by: "bob"},
		{name: "an operator", access: Access{Web: users, Operators: []string{"alice"}}, user: "alice", by: "alice", ok: true},
		{name: "a viewer", access: Access{Web: users, Operators: []string{"alice"}}, user: "bob", by: "bob"},
		{name: "an empty list allows nobody", access: Access{Web: users, Operators: []string{}}, user: "alice", by: "alice"},
		{name: "a client certificate", access: Access{Web: certificates, Operators: []string{"carol"}}, cert: carol, by: "carol", ok: true},
		{name: "the proxy's user", access: proxy, from: "10.0.0.5:1", headers: headers{"X-User": {"alice"}}, by: "alice", ok: true},
		{name: "the proxy's group", access: proxy, from: "10.0.0.5:1", headers: headers{"X-User": {"dora"}, "X-Groups": {"staff, mqops"}}, by: "dora", ok: true},
		{name: "another group", access: proxy, from: "10.0.0.5:1", headers: headers{"X-User": {"dora"}, "X-Groups": {"staff"}}, by: "dora"},
		{name: "a user whose name looks like a group", access: proxy, from: "10.0.0.5:1", headers: headers{"X-User": {"group:mqops"}}, by: "group:mqops"},
		{name: "headers from elsewhere are not trusted", access: proxy, from: "10.0.0.6:1", headers: headers{"X-User": {"alice"}}},
		{name: "the client adds a second user header", access: proxy, from: "10.0.0.5:1", headers: headers{"X-User": {"alice", "mallory"}}},
		{name: "the proxy's own login does not count for its clients", access: loggedIn, from: "10.0.0.5:1", user: "alice", headers: headers{"X-Forwarded-For": {"192.0.2.7"}}},
		{name: "nor with an empty name", access: loggedIn, from: "10.0.0.5:1", user: "alice", headers: headers{"X-User": {""}}},
		{name: "nor for a browser at its address", access: loggedIn, from: "10.0.0.5:1", user: "alice", headers: headers{"Origin": {"https://mq.example.com"}}},
		{name: "a direct login from the proxy's host", access: loggedIn, from: "10.0.0.5:1", user: "alice", by: "alice", ok: true},
		{name: "a proxy with its login", access: loggedIn, from: "10.0.0.5:1", user: "bob", headers: headers{"X-User": {"alice"}}, by: "alice", ok: true},
		{name: "a proxy without its login", access: loggedIn, from: "10.0.0.5:1", headers: headers{"X-User": {"alice"}}, by: "refused"},
		{name: "a browser at the console's address", access: proxy, from: "10.0.0.5:1", headers: headers{"X-User": {"alice"}, "Origin": {"https://mq.example.com"}}, by: "alice", ok: true},
		{name: "a page that reached the port by another name", access: proxy, from: "10.0.0.5:1", headers: headers{"X-User": {"alice"}, "Origin": {"http://evil.example:9420"}}},
	} {
		r := httptest.NewRequest(http.MethodPost, "/api/v1/hold", http.NoBody)
		if c.from != "" {
			r.RemoteAddr = c.from
		}
		if c.user != "" {
			r.SetBasicAuth(c.user, "example")
		}
		r.TLS = c.cert
		maps.Copy(r.Header, c.headers)
		by, ok := "refused", false
		w := httptest.NewRecorder()
		c.access.Web.Guard(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { by, ok = c.access.caller(r) }), c.access.explainLogin).ServeHTTP(w, r)
		if by == "refused" && !strings.Contains(w.Body.String(), "The proxy of http.proxy needs") {
			t.Errorf("%s: the refusal is %q", c.name, w.Body)
		}
		if by != c.by || ok != c.ok {
			t.Errorf("%s: %q, %v; want %q, %v", c.name, by, ok, c.by, c.ok)
		}
	}
}

// Cross-site requests from a browser are refused, with or without Sec-Fetch-Site. Requests from programs and from
// the console behind its proxy are accepted.
func TestProtection_RefusesOtherSites(t *testing.T) {
	t.Parallel()
	external, err := url.Parse("https://mq.example.com/")
	if err != nil {
		t.Fatal(err)
	}
	daemon := &fakeDaemon{reload: func(string) (string, error) { return "ok\n", nil }}
	handler := newHandler(daemon, http.NotFoundHandler(), func(*http.Request) (string, bool) { return "alice", true }, external, hclog.NewNullLogger())
	for _, c := range []struct {
		name, site, origin string
		code               int
	}{
		{"a program", "", "", http.StatusOK},
		{"the console itself", "same-origin", "http://example.com", http.StatusOK},
		{"an older browser", "", "http://example.com", http.StatusOK},
		{"the console behind a proxy", "", "https://mq.example.com", http.StatusOK},
		{"another site", "cross-site", "https://evil.example", http.StatusForbidden},
		{"another site in an older browser", "", "https://evil.example", http.StatusForbidden},
		{"another host in the same domain", "same-site", "https://other.example.com", http.StatusForbidden},
	} {
		r := httptest.NewRequest(http.MethodPost, "http://example.com/-/reload", http.NoBody)
		if c.site != "" {
			r.Header.Set("Sec-Fetch-Site", c.site)
		}
		if c.origin != "" {
			r.Header.Set("Origin", c.origin)
		}
		rec := httptest.NewRecorder()
		handler.ServeHTTP(rec, r)
		if rec.Code != c.code {
			t.Errorf("%s: %d, want %d", c.name, rec.Code, c.code)
		}
	}
}
