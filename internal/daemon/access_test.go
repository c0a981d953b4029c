package daemon

import (
	"encoding/json"
	"io"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"golang.org/x/crypto/bcrypt"
)

// Over a real port, every route that changes something rejects a viewer. It also rejects a cross-site form
// that an operator's browser submits.
func TestAccess_ChangingRoutesAreForOperators(t *testing.T) {
	t.Parallel()
	w := newFixture(t, strings.Replace(hostedFile, `http: {listen: "127.0.0.1:0"}`, `http: {listen: "127.0.0.1:0", web_config: web.yml, operators: [alice]}`, 1), idleRules)
	hash, err := bcrypt.GenerateFromPassword([]byte("secret"), bcrypt.MinCost)
	if err != nil {
		t.Fatal(err)
	}
	w.write("web.yml", "basic_auth_users: {alice: "+string(hash)+", bob: "+string(hash)+"}\n")
	d := w.start(Options{})
	w.eventually("put DISABLED done", func() bool { return contains(w.results(d.Daemon), "put DISABLED done") })
	root := strings.TrimSuffix(d.ConsoleURL(), "/")
	do := func(user, method, path, kind, body, origin string) (int, string) {
		req, err := http.NewRequest(method, root+path, strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		req.SetBasicAuth(user, "secret")
		req.Header.Set("Content-Type", kind)
		if origin != "" {
			req.Header.Set("Origin", origin)
		}
		answer, err := http.DefaultTransport.RoundTrip(req) // RoundTrip does not follow redirects
		if err != nil {
			t.Fatal(err)
		}
		defer answer.Body.Close()
		text, err := io.ReadAll(answer.Body)
		if err != nil {
			t.Fatal(err)
		}
		return answer.StatusCode, string(text)
	}
	_, text := do("bob", "GET", "/api/v1/openapi.json", "", "", "")
	var doc struct {
		Paths map[string]map[string]json.RawMessage
	}
	if err := json.Unmarshal([]byte(text), &doc); err != nil {
		t.Fatal(err)
	}
	if code, text := do("nobody", "GET", "/api/v1/status", "", "", ""); code != http.StatusUnauthorized || !strings.HasPrefix(text, `{"error":"401`) {
		t.Errorf("an unknown user: %d %s", code, text)
	}
	const form = "application/x-www-form-urlencoded"
	refused := 0
	for path, methods := range doc.Paths {
		if methods["post"] == nil {
			continue
		}
		refused++
		path = strings.ReplaceAll(path, "{change}", "revert")
		if code, text := do("bob", "POST", path, form, "queue=Q", ""); code != http.StatusForbidden || !strings.Contains(text, "bob may not change anything") {
			t.Errorf("a viewer: POST %s: %d %s", path, code, text)
		}
		if code, text := do("alice", "POST", path, form, "queue=Q", "https://evil.example"); code != http.StatusForbidden || !strings.Contains(text, "another site") {
			t.Errorf("another site: POST %s: %d %s", path, code, text)
		}
	}
	if refused < 7 {
		t.Errorf("found only %d POST routes", refused)
	}
	if got := w.put(d.hosted); got != "DISABLED" {
		t.Errorf("PUT(%s) after the rejected requests, want DISABLED", got)
	}
	if code, text := do("alice", "POST", "/change/revert", form, url.Values{"queue": {"Q"}, "reason": {"reader is back"}}.Encode(), root); code != http.StatusSeeOther {
		t.Errorf("the operator: %d %s", code, text)
	}
	if got := w.put(d.hosted); got != "ENABLED" {
		t.Errorf("PUT(%s) after an operator restored it", got)
	}
	if _, text := do("bob", "GET", "/api/v1/actions?by=people", "", "", ""); !strings.Contains(text, `"by":"alice"`) || !strings.Contains(text, "reader is back") {
		t.Errorf("the journal: %s", text)
	}
}
