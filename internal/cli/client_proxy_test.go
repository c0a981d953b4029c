package cli

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/e2e/slowtest"
)

// callThrough runs a command in a process of its own, because net/http reads the proxy's variables only once.
func callThrough(t *testing.T, proxy string, args ...string) (output string, code int) {
	t.Helper()
	proxy = strings.Replace(proxy, "//", "//ops:secret@", 1)
	cmd := exec.CommandContext(t.Context(), os.Args[0], args...)
	cmd.Args[0] = "situationd"
	cmd.Env = []string{"HTTP_PROXY=" + proxy, "HTTPS_PROXY=" + proxy, "SITUATIOND_DATA=" + t.TempDir()}
	out, _ := cmd.CombinedOutput()
	if strings.Contains(string(out), "secret") {
		t.Errorf("%v shows the proxy's password: %s", args, out)
	}
	return string(out), cmd.ProcessState.ExitCode()
}

func newProxy(t *testing.T, status int, contentType, body string) *httptest.Server {
	t.Helper()
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", contentType)
		w.WriteHeader(status)
		io.WriteString(w, body)
	}))
	t.Cleanup(proxy.Close)
	return proxy
}

func TestProxy_ItsFailureNamesIt(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	dir := t.TempDir()
	client, members := filepath.Join(dir, "client.yaml"), filepath.Join(dir, "members.yaml")
	for file, text := range map[string]string{
		client:  "proxy_from_environment: true\n",
		members: "- {targets: ['mq2.invalid:9420'], labels: {__qmgr: QM2}}\n",
	} {
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	proxies := []*httptest.Server{
		newProxy(t, http.StatusForbidden, "text/html", "<html>denied"),
		newProxy(t, http.StatusProxyAuthRequired, "text/plain", "log in"),
		newProxy(t, http.StatusServiceUnavailable, "text/html", "<html>no such host"),
		newProxy(t, http.StatusOK, "", ""),
	}
	proxies[3].Close()
	for _, proxy := range proxies {
		for _, args := range [][]string{
			{"status", "--url", "http://mq2.invalid:9420"},
			{"status", "--url", "https://mq2.invalid:9420"},
			{"healthcheck", "--url", "http://mq2.invalid:9420"},
			{"reload", "--url", "http://mq2.invalid:9420"},
			{"lowered", "--url", "http://mq2.invalid:9420", "--http-config", client},
			{"status", "--all", "--members", members, "--http-config", client},
		} {
			out, code := callThrough(t, proxy.URL, args...)
			out = strings.Join(strings.Fields(out), " ") // status folds its lines
			isNamed := strings.Contains(out, "cannot reach mq2.invalid:9420 through the proxy "+proxy.URL+": ")
			if !isNamed || !strings.Contains(out, "add mq2.invalid to NO_PROXY") || code == 0 {
				t.Errorf("%v ends with %d: %s", args, code, out)
			}
		}
	}
}

func TestProxy_OtherAnswersKeepTheirMeaning(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	for _, c := range []struct {
		verb  string
		proxy *httptest.Server
		code  int
		want  string
	}{
		{"status", newProxy(t, http.StatusForbidden, "application/json", `{"error":"no operator"}`), cmdutil.ExitRefused, "refuses: no operator"},
		{"reload", newProxy(t, http.StatusForbidden, "text/plain", "reload: no operator"), cmdutil.ExitRefused, "no operator"},
		{"status", newProxy(t, http.StatusOK, "text/html", "<html>log in"), cmdutil.ExitUnreachable, "is not the address of a daemon"},
	} {
		out, code := callThrough(t, c.proxy.URL, c.verb, "--url", "http://mq2.invalid:9420")
		if code != c.code || !strings.Contains(out, c.want) || !strings.Contains(out, "(through the proxy "+c.proxy.URL+")") {
			t.Errorf("%s ends with %d: %s", c.verb, code, out)
		}
	}
}
