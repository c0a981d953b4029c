package doctor

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/config/datadir"
	"github.com/situationd/situationd/internal/ops/accept"
)

func TestAccepted_OnlyForTheTestedConnection(t *testing.T) {
	t.Parallel()
	data, tested := t.TempDir(), config.QueueManager{Name: "QM2", Connect: config.MQI}
	folder, err := datadir.AcceptDir(data, tested.Name)
	if err != nil {
		t.Fatal(err)
	}
	report := accept.Report{QMgr: "QM2", Connect: "mqi", Details: accept.Details(&tested), Time: time.Now(), Steps: []accept.Step{{Result: accept.Passed}}}
	if _, err := report.Write(folder); err != nil {
		t.Fatal(err)
	}
	client, web := tested, tested
	client.MQI.Binding, web.Connect = "client", config.MQWeb
	for want, q := range map[string]config.QueueManager{
		"ok: acceptance": tested, "unknown: acceptance: this connection (client, ": client, "unknown: acceptance: the daemon has not yet been tested": web,
	} {
		x := &examination{cfg: &config.Config{QueueManager: q}, data: data, report: &Report{}}
		x.accepted()
		if got := x.report.Findings[0].String(); !strings.HasPrefix(got, want) {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestReadRules_WarnsOfRulesWithoutEffect(t *testing.T) {
	t.Parallel()
	for _, receivers := range []string{"", "alertmanagers: [{url: 'http://127.0.0.1:9'}]\n"} {
		dir := t.TempDir()
		for name, text := range map[string]string{
			"d.yaml": "queue_manager: {name: QM2}\nrules: [r.yaml]\n" + receivers,
			"r.yaml": "version: 3\nsituations:\n  - availability: {queue: A, by: priority, alert: never}\n" +
				"  - {name: Full, watch: {queue: A}, formula: CURDEPTH / MAXDEPTH > 80, actions: [event: full]}\n",
		} {
			if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		cfg, problems, err := config.Load(filepath.Join(dir, "d.yaml"))
		if cfg == nil {
			t.Fatal(problems, err)
		}
		x := &examination{cfg: cfg, report: &Report{QMgr: "QM2", Connect: "local"}}
		x.readRules()
		got := x.report.Findings
		if len(got) != 2 || !strings.Contains(got[1].Text, "r.yaml:4) cannot work as it is written: this formula is never true") {
			t.Errorf("with %q: %v", receivers, got)
		}
	}
}

func TestAskReady_RefusesALoginPage(t *testing.T) {
	t.Parallel()
	mux := http.NewServeMux()
	mux.HandleFunc("/real/", func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "OK") })
	mux.HandleFunc("/login/", func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "<html>Sign in</html>") })
	mux.Handle("/to-login/", http.RedirectHandler("/login/", http.StatusFound))
	mux.Handle("/to-real/", http.RedirectHandler("/real/", http.StatusFound))
	server := httptest.NewServer(mux)
	defer server.Close()
	for path, isReady := range map[string]bool{"/real": true, "/to-real": true, "/login": false, "/to-login": false} {
		endpoint := &config.Endpoint{URL: server.URL + path}
		endpoint.HTTP.FollowRedirects = true
		if _, err := askReady(t.Context(), endpoint); (err == nil) != isReady {
			t.Errorf("%s: %v", path, err)
		}
	}
}
