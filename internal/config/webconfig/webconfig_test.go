package webconfig

import (
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/exporter-toolkit/web"

	"github.com/situationd/situationd/internal/util/lastgood"
	"github.com/situationd/situationd/mqengine/transport/tlstest"
)

const (
	hash    = "$2y$04$JTx0axTPPh.n5fvzEPG6ceAuf8MzkA4q8aw.APnTNleS0DJHTXv.e" // the bcrypt hash of "example"
	users   = "basic_auth_users:\n  peer: " + hash + "\n"
	withTLS = "tls_server_config:\n  cert_file: cert.pem\n  key_file: key.pem\n"
	clients = withTLS + "  client_auth_type: RequireAndVerifyClientCert\n  client_ca_file: ca.pem\n  client_allowed_sans: [a]\n"
)

// site is a folder with a web configuration and certificates.
type site struct {
	*testing.T
	Options
}

func newSite(t *testing.T, text string) site {
	s := site{t, Options{Path: filepath.Join(t.TempDir(), "web.yaml"), Copy: lastgood.In(t.TempDir(), "web.yaml")}}
	s.issue("first")
	s.write("web.yaml", text)
	return s
}

func (s site) must(err error) {
	if s.Helper(); err != nil {
		s.Fatal(err)
	}
}

func (s site) issue(name string) {
	ca, err := tlstest.NewAuthority("CA")
	s.must(err)
	s.must(ca.Issue(filepath.Dir(s.Path), pkix.Name{CommonName: name}, time.Now().Add(time.Hour)))
}

func (s site) write(name, text string) {
	s.must(os.WriteFile(filepath.Join(filepath.Dir(s.Path), name), []byte(text), 0o600))
}

func (s site) start() *File {
	s.Helper()
	f, err := Open(s.Options)
	s.must(err)
	s.must(f.Save())
	return f
}

func get(f *File, user, password string) *httptest.ResponseRecorder {
	r, w := httptest.NewRequest(http.MethodGet, "/", http.NoBody), httptest.NewRecorder()
	if user != "" {
		r.SetBasicAuth(user, password)
	}
	f.Guard(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}), (*http.Request).UserAgent).ServeHTTP(w, r)
	return w
}

// protection describes the credentials and TLS settings that a client needs.
func protection(f *File) string {
	text := fmt.Sprint(get(f, "", "").Code, get(f, "peer", "example").Code, f.UsesTLS())
	if c, err := f.TLSConfig().GetConfigForClient(nil); err == nil {
		text += fmt.Sprint(" ", c.ClientAuth, c.ClientCAs != nil, c.VerifyPeerCertificate != nil)
	}
	return text
}

func TestTruncatedFileDoesNotWeakenThePort(t *testing.T) {
	t.Parallel()
	for _, good := range []string{"# comment\n" + users, users + clients, clients + users} {
		s := newSite(t, good)
		f := s.start()
		want := protection(f)
		for n := range len(good) - 1 {
			if n%9 != 0 && !strings.ContainsAny(good[n-1:n+1], "\n:") { // to save time, test only every ninth length, and cuts next to a colon or newline
				continue
			}
			s.write("web.yaml", good[:n])
			restarted, err := Open(s.Options)
			s.must(err)
			for _, f := range []*File{f, restarted} {
				if got, err := protection(f), f.Err(); got != want || err == nil || strings.Contains(err.Error(), "JTx0") {
					t.Fatalf("%q: %s, want %s; error: %v", good[:n], got, want, err)
				}
			}
		}
	}
}

func TestMistakesHavePositionAndFix(t *testing.T) {
	t.Parallel()
	s := newSite(t, users)
	f := s.start()
	for text, want := range map[string]string{
		"":                                                   ":1:1: the file is empty, but the port had a login with a password; restore basic_auth_users from ",
		"\nbasic_auth_users: {}\n":                           ":2:1: the port had a login with a password, which this file no longer sets",
		users + "  peer: " + hash:                            ":3:3: peer is set twice; the first is on line 2; remove one",
		users + "  anna: Example4711":                        ":3:3: this user has no complete bcrypt hash; write NAME: HASH",
		users + "  anna: *Example4711":                       ":3:9: a bare *",
		users + "anna: Example4711":                          ":3:1: a web configuration has no key anna; its keys are",
		users + "anna:" + hash + "\n":                        ":3:1: this line is neither a key",
		users + "\tanna: " + hash:                            ":3:1: this line is indented with a tab",
		users + "rate_limit: {burst: Example4711}":           ":3:14: burst has a wrong value; write a whole number",
		users + "tls_server_config: {cert_file: cert.pem}":   ":3:1: tls_server_config has no key; write key_file",
		users + withTLS + "  client_ca_file: ca.pem":         ":3:1: tls_server_config has a CA for clients, but",
		users + "http_server_config: {headers: {Server: x}}": ":3:32: the header Server cannot be set",
		users + strings.Replace(withTLS, "key.pem", "k", 1):  "k: cannot read the file: no such file or directory; restore",
	} {
		s.write("web.yaml", text)
		err := f.Err()
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "4711") || strings.Contains(err.Error(), "JTx0") {
			t.Errorf("%q: %v, want %q", text, err, want)
		}
		if got := protection(f); got != "401 200 false" {
			t.Errorf("%q: %s", text, got)
		}
	}
}

func TestAcceptsWhatPrometheusAccepts(t *testing.T) {
	t.Parallel()
	s := newSite(t, "")
	for _, text := range []string{
		"", "# later\n", "{}", "basic_auth_users:\ntls_server_config:\nhttp_server_config: {}\n", withTLS, clients,
		"{\n\t\"basic_auth_users\": {\"a@b\": \"" + hash + "\"}\n}", "basic_auth_users: {<<: {1: !!str " + hash + "}}",
		"http_server_config: {http2: no, headers: {X-XSS-Protection: 1, X-Frame-Options: deny}}",
		"rate_limit: {interval: 0, burst: 5}", "rate_limit: {interval: 1s}",
		withTLS + "  min_version: TLS13\n  curve_preferences: [X25519]\n  cipher_suites: [TLS_AES_128_GCM_SHA256]\n" +
			"  prefer_server_cipher_suites: on\n  client_auth_type: RequireClientCert\n  client_ca_file: ''\n",
	} {
		s.write("web.yaml", text)
		s.must(web.Validate(s.Path))
		if _, err := Open(s.Options); err != nil {
			t.Errorf("%q: %v", text, err)
		}
	}
	s.write("web.yaml", "# later\n")
	if _, err := Open(Options{Path: s.Path, NeedsLogin: true}); err == nil {
		t.Error("an empty file is accepted for a port that needs a login")
	}
}

func TestChangesApplyImmediately(t *testing.T) {
	t.Parallel()
	s := newSite(t, users)
	f := s.start()
	before := get(f, "peer", "example").Code
	s.write("web.yaml", strings.Replace(users, "peer", "anna", 1)+withTLS+
		"http_server_config: {headers: {X-Frame-Options: deny}}\nrate_limit: {interval: 1h, burst: 3}\n")
	got := fmt.Sprint(before, get(f, "peer", "example").Code, get(f, "anna", "wrong").Code, get(f, "anna", "example").Header(), get(f, "anna", "example").Code, f.AwaitsRestart())
	if want := "200 401 401 map[X-Frame-Options:[deny]] 429 true"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	s.write("web.yaml", "")
	if code := get(s.start(), "peer", "example").Code; code != http.StatusUnauthorized {
		t.Errorf("the removed user after a restart: %d", code)
	}
	s.must(s.Copy.Remove())
	if code := get(s.start(), "", "").Code; code != http.StatusOK {
		t.Errorf("after the copy was deleted on purpose: %d", code)
	}
}

func TestTheLastGoodCertificateStaysInUse(t *testing.T) {
	t.Parallel()
	s := newSite(t, withTLS)
	f := s.start()
	want := func(name string, wrong bool) {
		t.Helper()
		c, err := f.TLSConfig().GetConfigForClient(nil)
		s.must(err)
		cert, err := c.GetCertificate(nil)
		s.must(err)
		if got := cert.Leaf.Subject.CommonName; got != name || (f.Err() != nil) != wrong {
			t.Errorf("got %s and %v, want %s", got, f.Err(), name)
		}
	}
	s.write("key.pem", "")
	want("first", true)
	if f = s.start(); !f.UsesTLS() || !f.LacksCertificate() {
		t.Error("after a start without a key, the port does not refuse clients")
	}
	s.issue("second")
	want("second", false)
	s.write("web.yaml", "[")
	s.issue("third")
	want("third", true)
}

func TestKeyThatIsInstalledDuringALoadTakesEffect(t *testing.T) {
	t.Parallel()
	s := newSite(t, withTLS)
	s.start()
	s.write("web.yaml", withTLS+users)

	// A pipe makes the first read find an empty key, and every later read the whole one.
	key := filepath.Join(filepath.Dir(s.Path), "key.pem")
	s.must(os.Rename(key, key+".new"))
	s.must(syscall.Mkfifo(key, 0o600))
	var installer sync.WaitGroup
	installer.Go(func() {
		pipe, err := os.OpenFile(key, os.O_WRONLY, 0)
		if err = errors.Join(err, os.Rename(key+".new", key), pipe.Close()); err != nil {
			t.Error(err)
		}
	})
	f := s.start()
	installer.Wait()

	if code, err := get(f, "", "").Code, f.Err(); code != http.StatusUnauthorized || err != nil {
		t.Errorf("a request without a login got %d; error: %v", code, err)
	}
}

func TestShortfall(t *testing.T) {
	t.Parallel()
	open := func(text string) *File { return newSite(t, text).start() }
	login, tlsOnly, both, certs := open(users), open(withTLS), open(users+withTLS), open(clients)
	anyCA := open(withTLS + "  client_auth_type: RequireAndVerifyClientCert\n")
	for i, c := range []struct {
		port Port
		file *File
		want string
	}{
		{Port{Address: "127.0.0.1:9420"}, nil, ""}, {Port{Address: "localhost:9420"}, nil, ""}, {Port{Address: "[::1]:9420"}, nil, ""}, {Port{}, nil, ""},
		{Port{Address: ":9420"}, nil, "neither"}, {Port{Address: "[::]:9420"}, nil, "neither"}, {Port{Address: "mqhost:9420"}, nil, "neither"},
		{Port{Address: ":9420"}, login, "no TLS"}, {Port{Address: ":9420"}, tlsOnly, "no login"}, {Port{Address: ":9420"}, anyCA, "client_ca_file"},
		{Port{Address: ":9420"}, both, ""}, {Port{Address: ":9420"}, certs, ""}, {Port{Address: ":9420", TLSOff: true}, nil, ""},
	} {
		got := Options{Port: c.port}.Shortfall(c.file)
		if (got == nil) != (c.want == "") || (got != nil && !strings.Contains(got.String(), c.want)) {
			t.Errorf("%d: %v, want %q", i, got, c.want)
		}
	}
}

func TestIsRevoked_LastUserOfAnAMQPPort(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]bool{"basic_auth_users: {}\n": true, "basic_auth_users:\n": true, withTLS: true, "": false, "[damaged": false, users: false} {
		s := newSite(t, users)
		s.ForAMQP = true
		f := s.start()
		s.write("web.yaml", text)
		if got := f.IsRevoked(t.Context(), "peer", "example", nil); got != want {
			t.Errorf("%q: %v", text, got)
		}
	}
}

// A stream of events must not outlast its login.
func TestGuard_EndsTheRequestOfARemovedUser(t *testing.T) {
	t.Parallel()
	s := newSite(t, users)
	synctest.Test(t, func(t *testing.T) {
		r := httptest.NewRequest(http.MethodGet, "/", http.NoBody)
		r.SetBasicAuth("peer", "example")
		s.start().Guard(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			for _, step := range []struct {
				text    string
				isEnded bool
			}{{users + "  amy: " + hash + "\n", false}, {"", false}, {"[damaged", false}, {"basic_auth_users: {amy: " + hash + "}\n", true}} {
				s.write("web.yaml", step.text)
				time.Sleep(5 * time.Second)
				if isEnded := r.Context().Err() != nil; isEnded != step.isEnded {
					t.Errorf("after %q, the request has ended: %v", step.text, isEnded)
				}
			}
		}), nil).ServeHTTP(httptest.NewRecorder(), r)
	})
}

func FuzzRead(f *testing.F) {
	f.Add([]byte(users + clients))
	f.Add([]byte(`{"rate_limit": {"interval": 1}, "http_server_config": {"headers": {"a": null}}}`))
	f.Add([]byte("tls_server_config: &a {<<: *a, client_allowed_sans: *a}"))
	f.Fuzz(func(t *testing.T, data []byte) {
		if r := read("web.yaml", data); r.failed() && len(r.Problems()) == 0 {
			t.Error("the read failed, but reported no problem")
		}
	})
}
