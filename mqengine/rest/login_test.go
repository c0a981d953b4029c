package rest

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func TestLogin(t *testing.T) {
	t.Parallel()
	c := newClient(t, users(t))
	c.wantError(c.do("GET", "v2/admin/qmgr", ""), http.StatusUnauthorized, "MQWB0104E")
	c.wantError(c.do("GET", "v2/admin/qmgr", "", "Authorization", "Basic YWRtaW46d3Jvbmc="), http.StatusUnauthorized, "MQWB0104E")
	if a := c.do("GET", "v2/admin/qmgr", "", "Authorization", "Basic YWRtaW46c2VjcmV0"); a.StatusCode != http.StatusOK {
		t.Errorf("password: %s", a.Status)
	}
	c.wantError(c.do("POST", "v2/login", `{"username":"admin","password":"wrong"}`), http.StatusUnauthorized, "MQWB0104E")
	c.wantError(c.do("POST", "v2/login", `{"username":"admin"`), http.StatusBadRequest, "MQWB0006E")
	a := c.do("POST", "v2/login", `{"username":"admin","password":"secret"}`)
	cookie := a.Header.Get("Set-Cookie")
	if a.StatusCode != http.StatusNoContent || !strings.HasPrefix(cookie, "LtpaToken2_") || !strings.HasSuffix(cookie, "; Path=/; HttpOnly; SameSite=Strict") {
		t.Fatalf("%s, cookie %q", a.Status, cookie)
	}
	token, _, _ := strings.Cut(cookie, ";")
	if a = c.do("GET", "v2/login", "", "Cookie", token); !strings.Contains(a.body, `"name":"admin"`) {
		t.Errorf("%s %s", a.Status, a.body)
	}
	if a = c.do("POST", "v3/admin/action/qmgr/QM1/mqsc", displayDepth, "Cookie", token); a.StatusCode != http.StatusOK {
		t.Errorf("command: %s", a.Status)
	}
	if a = c.do("DELETE", "v2/login", "", "Cookie", token); a.StatusCode != http.StatusNoContent || !strings.Contains(a.Header.Get("Set-Cookie"), "Max-Age=0") {
		t.Errorf("%s %v", a.Status, a.Header)
	}
	c.wantError(c.do("GET", "v2/admin/qmgr", "", "Cookie", "LtpaToken2_1=made-up"), http.StatusUnauthorized, "MQWB0112E")
}

func TestLogoutEndsOnlyItsOwnLogin(t *testing.T) {
	t.Parallel()
	c := newClient(t, users(t))
	logIn := func() string {
		token, _, _ := strings.Cut(c.do("POST", "v2/login", `{"username":"admin","password":"secret"}`).Header.Get("Set-Cookie"), ";")
		return token
	}
	plain, withPassword, kept := logIn(), logIn(), logIn()
	c.do("DELETE", "v2/login", "", "Cookie", plain)
	c.do("DELETE", "v2/login", "", "Cookie", withPassword, "Authorization", "Basic YWRtaW46c2VjcmV0")
	for token, want := range map[string]int{plain: http.StatusUnauthorized, withPassword: http.StatusUnauthorized, kept: http.StatusOK} {
		if a := c.do("GET", "v2/login", "", "Cookie", token); a.StatusCode != want {
			t.Errorf("%s, want %d", a.Status, want)
		}
	}
}

func TestLoginsAreBounded(t *testing.T) {
	t.Parallel()
	l, now := newLogins(), time.Now()
	first := l.add("a", "", now)
	for range 3 * maxLogins {
		l.add("b", "", now)
	}
	if len(l.tokens) > maxLogins {
		t.Errorf("%d logins", len(l.tokens))
	}
	last := l.add("c", "", now)
	if _, ok := l.find(last, now.Add(loginLifetime+1)); ok {
		t.Error("an expired login is still valid")
	}
	if entry, ok := l.find(last, now); !ok || entry.user != "c" || first == last {
		t.Error("the last login is gone")
	}
}

// Without authentication, a foreign web page could otherwise reach the API through DNS rebinding.
func TestForeignHostNameIsRefused(t *testing.T) {
	t.Parallel()
	c := newClient(t, nil)
	r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, c.server.URL+"/ibmmq/rest/v3/admin/qmgr", nil)
	if err != nil {
		t.Fatal(err)
	}
	for host, want := range map[string]int{"evil.example:9443": 403, "localhost:9443": 200, "[::1]:1": 200} {
		r.Host = host
		resp, err := c.server.Client().Do(r)
		if err != nil {
			t.Fatal(err)
		}
		_ = resp.Body.Close()
		if resp.StatusCode != want {
			t.Errorf("%s: %s", host, resp.Status)
		}
	}
}

func TestBadWebConfigs(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"basic_auth_users: {}\n": "no user can log in", "users: 1\n": "has no key users", "tls_server_config: {cert_file: x}\n": "key",
	} {
		file := filepath.Join(t.TempDir(), "web.yaml")
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := ReadWeb(file); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "\n") {
			t.Errorf("%q: %v", text, err)
		}
	}
}

func TestBadCommands(t *testing.T) {
	t.Parallel()
	c := newClient(t, nil)
	for body, id := range map[string]string{
		``: "MQWB0006E", `[]`: "MQWB0006E", `{"type":"runCommand"} x`: "MQWB0006E", `{"kind":"x"}`: "MQWB0006E", `{"type":"run"}`: "MQWB0119E",
		`{"type":"runCommand"}`: "MQWB0119E", `{"type":"runCommandJSON","command":"display"}`: "MQWB0119E",
		`{"type":"runCommandJSON","command":"display","qualifier":"qlocal","name":"A","responseParameters":["maxmsglen"]}`: "MQWB0120E",
		`{"type":"runCommandJSON","command":"display","qualifier":"tables"}`:                                               "MQWB0120E",
		`{"type":"runCommandJSON","command":"display","qualifier":"qlocal","name":"A","parameters":{"where":"curdepth"}}`:  "MQWB0120E",
		`{"type":"runCommandJSON","command":"define","qualifier":"qlocal","name":"A","parameters":{"descr":{"a":1}}}`:      "MQWB0120E",
		`{"type":"runCommandJSON","command":"define","qualifier":"qlocal","name":"A","parameters":{"trigger":"perhaps"}}`:  "MQWB0120E",
		`{"type":"runCommand","parameters":{"command":"` + strings.Repeat("x", maxCommand) + `"}}`:                         "MQWB0006E",
	} {
		c.wantError(c.do("POST", "v3/admin/action/qmgr/QM1/mqsc", body), http.StatusBadRequest, id)
	}
	// A name cannot inject a second command.
	r := c.command(`{"type":"runCommandJSON","command":"display","qualifier":"qlocal","name":"A') DELETE QLOCAL(APP.IN"}`)
	if r.OverallCompletionCode != 2 || len(c.mqsc("DISPLAY QLOCAL(APP.IN)").Responses) != 1 {
		t.Errorf("%+v", r)
	}
}
