package daemon

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

// An alert reaches an Alertmanager that requires a password. The alert's link opens a page of the daemon, and
// starts with external_url if that is set.
func TestAlerts_LinkOpens(t *testing.T) {
	t.Parallel()
	links := make(chan string, 100)
	manager := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if user, password, _ := r.BasicAuth(); user != "mq" || password != "secret" {
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		var alerts []struct{ GeneratorURL string }
		if err := json.NewDecoder(r.Body).Decode(&alerts); err != nil || len(alerts) == 0 {
			t.Errorf("alerts %v, %v", alerts, err)
			return
		}
		select {
		case links <- alerts[0].GeneratorURL:
		default: // the test needs only the first link
		}
	}))
	t.Cleanup(manager.Close)
	const rules = "version: 3\ndefaults: {sample: 5m, for: 1 sample}\nsituations:\n  - {name: Idle, watch: {queue: A/B}, sample: 100ms, formula: IPPROCS == 0, severity: warning}\n"
	for external, want := range map[string]string{"": "http://127.0.0.1:", "https://mq.example/sd": "https://mq.example/sd/"} {
		file := hostedFile + "alertmanagers: [{url: \"" + manager.URL + "\", basic_auth: {username: mq, password_file: pw}}]\n"
		if external != "" {
			file = strings.Replace(file, `0"}`, `0", external_url: "`+external+`"}`, 1)
		}
		w := newFixture(t, file, rules)
		w.write("qm2.mqsc", "DEFINE QLOCAL(A/B)\n")
		w.write("pw", "secret\n")
		d := w.start(Options{})
		link := <-links
		path, ok := strings.CutPrefix(link, want)
		if !ok {
			t.Errorf("the link is %s, want %s", link, want)
		}
		if external != "" {
			link = "http://" + d.Addr() + "/" + path // rewrite the URL as a reverse proxy would
		}
		answer, err := http.Get(link)
		if err != nil {
			t.Fatal(err)
		}
		page, err := io.ReadAll(answer.Body)
		answer.Body.Close()
		if err != nil || answer.StatusCode != http.StatusOK || !strings.Contains(string(page), "A/B") {
			t.Errorf("%s: %s, %v", link, answer.Status, err)
		}
		if err := d.stop(); err != nil {
			t.Fatal(err)
		}
		for len(links) > 0 {
			<-links
		}
	}
}
