package cli

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/ops/siteinit"
)

func TestInitWithout_ObjectsToWaitingMessages(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		depth         int
		stalled       []apitype.StalledChannel
		silent, force bool
		refusal, note string
	}{
		"empty":           {},
		"messages":        {depth: 5, refusal: "still wait on QM3: 5 on ORDERS"},
		"stalled channel": {stalled: []apitype.StalledChannel{{XmitQ: "XQ"}}, refusal: "some on XQ"},
		"forced":          {depth: 5, force: true},
		"silent":          {depth: 5, silent: true, note: "unknown whether messages still wait on QM3"},
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			var answer any = apitype.Status{Protocol: apitype.CurrentProtocol, QMgr: "QM3", Ready: true, StalledChannels: c.stalled}
			if r.URL.Path == "/api/v1/peer" && r.URL.Query().Has("now") { // the last sample may be a minute old
				answer = apitype.PeerStatus{Protocol: apitype.CurrentProtocol, QMgr: "QM3", Queues: []apitype.PeerQueue{{Queue: "ORDERS", CurDepth: c.depth}}}
			}
			if c.silent {
				w.WriteHeader(http.StatusServiceUnavailable)
			}
			_ = json.NewEncoder(w).Encode(answer) // the client reports a broken answer
		}))
		t.Cleanup(server.Close)
		host := &siteinit.Host{Place: siteinit.Place{Dir: t.TempDir()}, State: &siteinit.State{Site: siteinit.Site{Members: []siteinit.Member{{QMgr: "QM3"}}}}}
		for file, text := range map[string]string{
			"members.yaml": fmt.Sprintf("- {targets: [%q], labels: {__qmgr: QM3}}\n", server.Listener.Addr()),
			"admin.yaml":   "basic_auth: {username: admin, password_file: members.yaml}\n",
		} {
			if err := os.WriteFile(filepath.Join(host.Dir, file), []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		flags := initFlags{request: siteinit.Request{Without: []string{"QM9", "QM3"}, Force: c.force}}
		var plan siteinit.Plan
		refusal := ""
		if err := flags.checkLeaving(t.Context(), &cmdutil.Env{Stdout: io.Discard, Stderr: io.Discard}, host, &plan); err != nil {
			refusal = err.Error()
		}
		matches := func(got, want string) bool { return strings.Contains(got, want) && (got == "") == (want == "") }
		if !matches(refusal, c.refusal) || !matches(strings.Join(plan.Notes, " "), c.note) {
			t.Errorf("%s: refusal %q, notes %q", name, refusal, plan.Notes)
		}
	}
}
