package main

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/rogpeppe/go-internal/testscript"
)

// pager starts a fake Alertmanager and sets ALERTS to its URL: pager FILE. It writes one line to FILE for each
// posted alert: firing or resolved, the sorted labels, and the summary. An alert that the daemon resends is
// written again. FILE.steps has the same lines with the next step instead of the summary.
func pager(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: pager file")
	}
	file, err := os.Create(ts.MkAbs(args[0]))
	ts.Check(err)
	steps, err := os.Create(file.Name() + ".steps")
	ts.Check(err)
	alerts := &postedAlerts{ends: map[string]time.Time{}}
	processes := processSetOf(ts)
	processes.pagers = append(processes.pagers, alerts)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var posted []struct {
			Labels, Annotations map[string]string
			EndsAt              time.Time
		}
		if r.Method == http.MethodGet && r.URL.Path == "/-/ready" {
			return
		}
		if r.Method != http.MethodPost || r.URL.Path != "/api/v2/alerts" {
			http.NotFound(w, r)
			return
		}
		if err := json.NewDecoder(io.LimitReader(r.Body, 1<<20)).Decode(&posted); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		alerts.mu.Lock()
		defer alerts.mu.Unlock()
		for _, a := range posted {
			alerts.ends[sortedPairs(a.Labels)] = a.EndsAt
			word := "firing"
			if !a.EndsAt.After(time.Now()) {
				word = "resolved"
			}
			fmt.Fprintf(file, "%s %s: %s\n", word, sortedPairs(a.Labels), a.Annotations["summary"])
			fmt.Fprintf(steps, "%s %s: %s\n", word, sortedPairs(a.Labels), a.Annotations["next_step"])
		}
	}))
	ts.Defer(func() {
		server.Close()
		file.Close()
		steps.Close()
	})
	ts.Setenv("ALERTS", server.URL)
}

// postedAlerts has the end of each alert that a pager has received, by its labels.
type postedAlerts struct {
	mu   sync.Mutex
	ends map[string]time.Time
}

// open returns the labels of the alerts that are neither resolved nor expired.
func (p *postedAlerts) open() []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.DeleteFunc(slices.Sorted(maps.Keys(p.ends)), func(labels string) bool { return !p.ends[labels].After(time.Now()) })
}

// sortedPairs formats labels as name=value, sorted by name.
func sortedPairs(m map[string]string) string {
	var pairs []string
	for _, k := range slices.Sorted(maps.Keys(m)) {
		pairs = append(pairs, k+"="+m[k])
	}
	return strings.Join(pairs, " ")
}
