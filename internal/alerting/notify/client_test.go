package notify

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/hashicorp/go-hclog"
	"github.com/prometheus/common/config"
)

// alertPosts records the alerts that a server receives, by path.
type alertPosts struct {
	mu    sync.Mutex
	names map[string][]string // alert names
	auth  []string
}

func (p *alertPosts) note(r *http.Request) error {
	var batch []apiAlert
	if err := json.NewDecoder(r.Body).Decode(&batch); err != nil {
		return fmt.Errorf("%s %s: %w", r.Method, r.URL, err)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, a := range batch {
		p.names[r.URL.Path] = append(p.names[r.URL.Path], a.Labels[nameLabel])
	}
	p.auth = append(p.auth, r.Header.Get("Authorization"))
	return nil
}

func serve(t *testing.T, handler http.HandlerFunc) string {
	t.Helper()
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	return server.URL
}

func senderTo(t *testing.T, address string, cfg config.HTTPClientConfig) *sender {
	t.Helper()
	s, err := newSender(Alertmanager{URL: address, HTTP: &cfg}, hclog.NewNullLogger())
	must(t, err)
	return s
}

func batchOf(names ...string) []apiAlert {
	var out []apiAlert
	for _, name := range names {
		out = append(out, apiAlert{id: name, Labels: map[string]string{nameLabel: name}})
	}
	return out
}

// After every kind of redirect the alerts are posted to the new address. They must not count as sent otherwise.
func TestAlerts_Redirected_Arrive(t *testing.T) {
	t.Parallel()
	for _, code := range []int{301, 302, 303, 307, 308} {
		posts := &alertPosts{names: map[string][]string{}}
		target := serve(t, func(w http.ResponseWriter, r *http.Request) {
			if err := posts.note(r); err != nil {
				w.WriteHeader(http.StatusMethodNotAllowed)
			}
		})
		from := serve(t, func(w http.ResponseWriter, r *http.Request) { http.Redirect(w, r, target+"/moved", code) })
		s := senderTo(t, from, config.DefaultHTTPClientConfig)
		if left := s.send(t.Context(), batchOf("A", "B")); len(left) != 0 || s.stats.Sent != 2 {
			t.Errorf("%d: %d alerts are left, %+v", code, len(left), s.stats)
		}
		if got := posts.names["/moved"]; !slices.Equal(got, []string{"A", "B"}) {
			t.Errorf("%d: %q arrived", code, got)
		}
	}
}

func TestAlerts_BadRedirect_StayQueued(t *testing.T) {
	t.Parallel()
	login := serve(t, func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "text/html; charset=utf-8")
		_, _ = io.WriteString(w, "<form>who are you?</form>")
	})
	round := ""
	round = serve(t, func(w http.ResponseWriter, r *http.Request) { http.Redirect(w, r, round+"/again", http.StatusFound) })
	stays := config.DefaultHTTPClientConfig
	stays.FollowRedirects = false
	for _, test := range []struct {
		to, want string
		cfg      config.HTTPClientConfig
	}{
		{login + "/login?state=secret", login + "/login, which answers with a web page", config.DefaultHTTPClientConfig},
		{login + "/login?state=secret", "302 Found to " + login + "/login", stays},
		{round, "redirected 10 times", config.DefaultHTTPClientConfig},
	} {
		from := serve(t, func(w http.ResponseWriter, r *http.Request) { http.Redirect(w, r, test.to, http.StatusFound) })
		s := senderTo(t, from, test.cfg)
		left := s.send(t.Context(), batchOf("A"))
		if len(left) != 1 || s.stats.Sent != 0 || !strings.Contains(s.stats.Err, test.want) || strings.Contains(s.stats.Err, "secret") {
			t.Errorf("%s: %d alerts are left, %+v", test.to, len(left), s.stats)
		}
	}
}

// A post that gets status 413 is split until its parts fit. Only an alert that is too large by itself is rejected.
func TestAlerts_TooLarge_AreDivided(t *testing.T) {
	t.Parallel()
	posts := &alertPosts{names: map[string][]string{}}
	address := serve(t, func(w http.ResponseWriter, r *http.Request) {
		if r.ContentLength > 600 {
			w.WriteHeader(http.StatusRequestEntityTooLarge)
			return
		}
		if err := posts.note(r); err != nil {
			t.Error(err)
		}
	})
	var names []string
	for i := range 37 {
		names = append(names, fmt.Sprintf("A%02d", i))
	}
	batch := batchOf(names...)
	batch[20].Annotations = map[string]string{"description": strings.Repeat("x", 700)}
	s := senderTo(t, address, config.DefaultHTTPClientConfig)
	if left := s.send(t.Context(), batch); len(left) != 0 || s.stats.Sent != 36 || s.stats.Rejected != 1 {
		t.Errorf("%d alerts are left, %+v", len(left), s.stats)
	}
	got := posts.names["/api/v2/alerts"]
	if want := slices.Delete(slices.Clone(names), 20, 21); !slices.Equal(got, want) {
		t.Errorf("arrived: %q", got)
	}
}

func fileOf(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "secret")
	must(t, os.WriteFile(path, []byte(text+"\n"), 0o600))
	return path
}

// A password is sent only to the server that it is configured for.
func TestWebhooks_Credentials_StayWithTheirServer(t *testing.T) {
	t.Parallel()
	var got []string
	handler := func(w http.ResponseWriter, r *http.Request) {
		user, password, _ := r.BasicAuth()
		got = append(got, r.URL.Path+" "+user+":"+password)
	}
	first, second := serve(t, handler), serve(t, handler)
	server := func(address, user string) WebhookServer {
		cfg := config.HTTPClientConfig{BasicAuth: &config.BasicAuth{Username: user, PasswordFile: fileOf(t, "pw-"+user)}}
		return WebhookServer{URL: address, HTTP: cfg}
	}
	hooks, err := NewWebhooksFor([]WebhookServer{server(first+"/team", "a"), server(first+"/team/b/", "b")})
	must(t, err)
	for _, address := range []string{first + "/team/x?q=1", first + "/team", first + "/team/b/x", first + "/teams", first, second + "/team/x"} {
		must(t, hooks.Post(t.Context(), address, "id", []byte("{}")))
	}
	want := []string{"/team/x a:pw-a", "/team a:pw-a", "/team/b/x b:pw-b", "/teams :", "/ :", "/team/x :"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
}

func TestWebhookServer_Covers(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		server, address string
		want            bool
	}{
		{"https://h.example.com", "https://H.example.com:443/a", true},
		{"https://h.example.com:443", "https://h.example.com/", true},
		{"http://h.example.com", "http://h.example.com:80", true},
		{"https://h.example.com", "http://h.example.com/", false},
		{"https://h.example.com", "https://h.example.com.evil.example/", false},
		{"https://h.example.com", "https://h.example.com:444/", false},
		{"https://h.example.com", "https://h.example.com@evil.example/", false},
	} {
		hooks, err := NewWebhooksFor([]WebhookServer{{URL: test.server}})
		must(t, err)
		req, err := http.NewRequest(http.MethodPost, test.address, http.NoBody)
		must(t, err)
		if got := hooks.clientFor(req.URL) != hooks.client; got != test.want {
			t.Errorf("%s for %s: %v", test.server, test.address, got)
		}
	}
}

// A webhook uses the proxy in its server's proxy_url.
func TestWebhooks_Proxy_IsTheOneNamed(t *testing.T) {
	t.Parallel()
	var asked []string
	proxy := serve(t, func(_ http.ResponseWriter, r *http.Request) { asked = append(asked, r.URL.String()) })
	var cfg config.HTTPClientConfig
	must(t, json.Unmarshal(fmt.Appendf(nil, `{"proxy_url": %q}`, proxy), &cfg))
	hooks, err := NewWebhooksFor([]WebhookServer{{URL: "http://hooks.example", HTTP: cfg}})
	must(t, err)
	must(t, hooks.Post(t.Context(), "http://hooks.example/a", "id", nil))
	if !slices.Equal(asked, []string{"http://hooks.example/a"}) {
		t.Errorf("the proxy was asked for %q", asked)
	}
}

func TestPage_IsRefusedOnlyFromAnAlertmanager(t *testing.T) {
	t.Parallel()
	for body, isRefused := range map[string]bool{"<form>Sign in</form>": true, "": false} {
		address := serve(t, func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", "text/html; charset=utf-8")
			_, _ = io.WriteString(w, body)
		})
		if err := SendOnce(t.Context(), Alertmanager{URL: address}, Alert{Labels: map[string]string{nameLabel: "A"}}); (err != nil) != isRefused {
			t.Errorf("test alert, answer %q: %v", body, err)
		}
		s := senderTo(t, address, config.DefaultHTTPClientConfig)
		if left := s.send(t.Context(), batchOf("A")); (len(left) > 0) != isRefused {
			t.Errorf("answer %q: %d alerts are left, %+v", body, len(left), s.stats)
		}
		hooks, err := NewWebhooksFor(nil)
		must(t, err)
		must(t, hooks.Post(t.Context(), address, "id", []byte("{}")))
	}
}
