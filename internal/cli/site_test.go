package cli

import (
	"bytes"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/cli/cmdutil"
)

func TestSite_UsesTheInstalledMembersAndTheBestLogin(t *testing.T) {
	t.Parallel()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		user, _, _ := r.BasicAuth()
		http.Error(w, `{"error":"asked as `+user+`"}`, http.StatusConflict)
	}))
	defer server.Close()
	dir := t.TempDir()
	login := func(user string) string { return "basic_auth: {username: " + user + ", password_file: members.yaml}\n" }
	for _, step := range []struct{ file, text, command, want string }{
		{"other.yaml", login("other"), "status --site", "members.yaml; run situationd init"},
		{"members.yaml", "- {targets: [\"" + server.Listener.Addr().String() + "\"], labels: {__qmgr: QM1}}\n", "status --site", "there is no login in"},
		{"client.yaml", login("peer"), "status --site", "asked as peer"},
		{"admin.yaml", login("admin"), "hold Q --site", "asked as admin"},
		{"", "", "lowered --site --http-config " + dir + "/other.yaml", "asked as other"},
		{"", "", "status --site --members x", "use one of them"},
		{"", "", "status --site --data x", "leave out --data or --site"},
	} {
		if step.file != "" {
			if err := os.WriteFile(filepath.Join(dir, step.file), []byte(step.text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		var out bytes.Buffer
		Run(t.Context(), strings.Fields("situationd "+step.command), &cmdutil.Env{Stdout: &out, Stderr: &out, Environ: []string{"SITUATIOND_CONFIG_DIR=" + dir}})
		if !strings.Contains(out.String(), step.want) {
			t.Errorf("%s prints %q, want %q", step.command, &out, step.want)
		}
	}
}
