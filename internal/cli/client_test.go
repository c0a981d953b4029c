package cli

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/cli/cmdutil"
)

// The client rejects a server that is not a daemon. Otherwise its answer could be shown as a daemon without queues,
// or as a successful change.
func TestURL_OfAnotherServer_IsRefused(t *testing.T) {
	t.Parallel()
	page := func(kind, text string) http.HandlerFunc {
		return func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", kind)
			_, _ = w.Write([]byte(text))
		}
	}
	for name, handler := range map[string]http.HandlerFunc{
		"an empty document": page("application/json", "{}"),
		"another document":  page("application/json", `{"status":"success","data":{"queues":[]}}`),
		"a list":            page("application/json", "[]"),
		"a page":            page("text/html", "<html>welcome</html>"),
		"nothing":           page("text/plain", ""),
		"no such page":      http.NotFound,
	} {
		server := httptest.NewServer(handler)
		t.Cleanup(server.Close)
		for _, verb := range []string{"status", "actions", "lowered", "hold Q --for 1m", "release Q", "redistribute Q", "revert Q"} {
			got := call(t, t.TempDir(), append(strings.Fields(verb), "--url", server.URL)...)
			wantOneLine(t, got, cmdutil.ExitUnreachable)
			if got.stdout != "" || !strings.Contains(got.stderr, "is not the address of a daemon") {
				t.Fatalf("%s from %s: %+v", verb, name, got) // stop here, because redistribute would poll forever
			}
		}
	}
}

// A redirect must not turn a POST into a GET, whose answer would look like a successful change.
func TestURL_Redirect_IsFollowedOnlyForGET(t *testing.T) {
	t.Parallel()
	var methods []string
	daemon := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		methods = append(methods, r.Method)
		_, _ = w.Write([]byte(`{"qmgr": "QM2"}`))
	}))
	t.Cleanup(daemon.Close)
	front := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		http.Redirect(w, r, daemon.URL+r.URL.RequestURI(), http.StatusMovedPermanently)
	}))
	t.Cleanup(front.Close)
	got := call(t, t.TempDir(), "hold", "Q", "--for", "1m", "--url", front.URL)
	wantOneLine(t, got, cmdutil.ExitFailed)
	if !strings.Contains(got.stderr, "give --url "+daemon.URL) || len(methods) != 1 || methods[0] != http.MethodGet {
		t.Errorf("%+v after %q", got, methods)
	}
}
