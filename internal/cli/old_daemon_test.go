package cli

import (
	"bytes"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/cli/cmdutil"
)

func TestOldDaemon_IsRefusedBeforeAnyChange(t *testing.T) {
	t.Parallel()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodGet {
			t.Errorf("%s %s was sent", r.Method, r.URL)
		}
		fmt.Fprint(w, `{"protocol":5,"qmgr":"QM2","ready":true}`)
	}))
	defer server.Close()
	for _, command := range []string{"status", "drain --yes --timeout 1s"} {
		var out bytes.Buffer
		code := Run(t.Context(), strings.Fields("situationd "+command+" --url "+server.URL), &cmdutil.Env{Stdout: &out, Stderr: &out})
		if code != cmdutil.ExitFailed || !strings.Contains(out.String(), "upgrade that daemon") {
			t.Errorf("%s: exit code %d: %s", command, code, &out)
		}
	}
}
