package httpconfig

import (
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
)

func TestDirectOrProxy_UsesProxyOnlyIfDialFails(t *testing.T) {
	t.Parallel()
	serve := func(name string) *httptest.Server {
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/abort" && name == "server" {
				panic(http.ErrAbortHandler)
			}
			body, _ := io.ReadAll(r.Body) // a short body fails the comparison
			_, _ = io.WriteString(w, name+" got "+string(body))
		}))
		t.Cleanup(s.Close)
		return s
	}
	server, proxy := serve("server"), serve("proxy")
	client := http.Client{Transport: DirectOrProxy(func(*http.Request) (*url.URL, error) { return url.Parse(proxy.URL) })}
	post := func(path string) string {
		resp, err := client.Post(server.URL+path, "text/plain", strings.NewReader("a notice"))
		if err != nil {
			return "error"
		}
		defer resp.Body.Close()
		answer, err := io.ReadAll(resp.Body)
		if err != nil {
			t.Error(err)
		}
		return string(answer)
	}
	if got := post("/"); got != "server got a notice" {
		t.Errorf("while the server listens: %s", got)
	}
	if got := post("/abort"); got != "error" {
		t.Errorf("a request that reached the server was repeated through the proxy: %s", got)
	}
	if err := server.Listener.Close(); err != nil {
		t.Fatal(err)
	}
	if got := post("/"); got != "proxy got a notice" {
		t.Errorf("after the server stopped listening: %s", got)
	}
}
