//go:build integration

package main

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"
)

// TestIntegration_Scripts runs scripts with Debian's prometheus and prometheus-alertmanager, which must be in PATH.
func TestIntegration_Scripts(t *testing.T) {
	t.Parallel()
	p := scriptParams("testdata/integration")
	p.Cmds["hook"] = hook
	p.Cmds["alerts"] = alerts
	p.Cmds["page"] = page
	p.Cmds["panels"] = panels
	p.Cmds["figure"] = figure
	testscript.Run(t, p)
}

func TestIntegration_Recipes(t *testing.T) {
	t.Parallel()
	p := scriptParams(writeRecipeScripts(t, `hook alerts
ports AM
expand am.yml
spawn am prometheus-alertmanager --config.file=am.yml --storage.path=am --web.listen-address=127.0.0.1:$AM --cluster.listen-address=
env ALERTS=http://127.0.0.1:$AM
waitpage OK $ALERTS/-/ready
`))
	p.Cmds["hook"] = hook
	testscript.Run(t, p)
}

// hook starts a webhook receiver for Alertmanager: hook FILE. It sets HOOK to the receiver's URL, and writes one
// line to FILE for each alert.
func hook(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: hook file")
	}
	file, err := os.Create(ts.MkAbs(args[0]))
	ts.Check(err)
	var mu sync.Mutex
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var note struct{ Alerts []reportedAlert }
		if err := json.NewDecoder(io.LimitReader(r.Body, 1<<20)).Decode(&note); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		mu.Lock()
		defer mu.Unlock()
		for _, a := range note.Alerts {
			fmt.Fprintf(file, "%s %s %v\n", a.Status, sortedPairs(a.Labels), a.Annotations["summary"])
		}
	}))
	ts.Defer(func() {
		server.Close()
		file.Close()
	})
	ts.Setenv("HOOK", server.URL)
}

// reportedAlert is an alert as Alertmanager reports it.
type reportedAlert struct {
	Status              any // a string in a webhook, an object in the API
	Labels, Annotations map[string]string
	StartsAt, EndsAt    time.Time
}

// alerts writes the alerts of an Alertmanager to a file: alerts FILE URL. Each line has an alert's labels and
// start time. The script fails if an alert would expire before the daemon has resent it twice.
func alerts(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 {
		ts.Fatalf("usage: alerts file url")
	}
	client := http.Client{Timeout: 10 * time.Second}
	body, err := fetch(&client, args[1]+"/api/v2/alerts")
	ts.Check(err)
	var list []reportedAlert
	ts.Check(json.Unmarshal(body, &list))
	var lines []string
	for _, a := range list {
		if left := time.Until(a.EndsAt); left < 2*time.Minute {
			ts.Fatalf("%s: unless it is resent, the alert expires in %v", args[1], left)
		}
		lines = append(lines, sortedPairs(a.Labels)+" since "+a.StartsAt.Format(time.RFC3339Nano)+"\n")
	}
	slices.Sort(lines)
	ts.Check(os.WriteFile(ts.MkAbs(args[0]), []byte(strings.Join(lines, "")), 0o600))
}

// page saves the response from a URL in a file: page FILE URL.
func page(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 {
		ts.Fatalf("usage: page file url")
	}
	client := http.Client{Timeout: 10 * time.Second}
	body, err := fetch(&client, args[1])
	ts.Check(err)
	ts.Check(os.WriteFile(ts.MkAbs(args[0]), body, 0o600))
}
