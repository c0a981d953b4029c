//go:build integration

package main

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/rogpeppe/go-internal/testscript"
)

// dashboard has the fields of Grafana's format that contain queries.
type dashboard struct {
	Templating struct {
		List []struct{ Name, Type, Definition string }
	}
	Panels []struct {
		Title, Type, Description string
		Targets                  []struct{ Expr, LegendFormat string }
	}
}

var (
	labelValues = regexp.MustCompile(`^label_values\((.*), (\w+)\)$`)
	legendLabel = regexp.MustCompile(`\{\{(\w+)\}\}`)
)

// panels runs all queries of the Grafana dashboards on a Prometheus: panels URL. It fails if a result is empty
// or lacks a label that the legend uses.
func panels(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: panels URL")
	}
	files, err := filepath.Glob(filepath.Join(ts.Getenv("EXAMPLES"), "..", "packaging", "grafana", "*.json"))
	ts.Check(err)
	if len(files) != 2 {
		ts.Fatalf("%d dashboards", len(files))
	}
	queries := 0
	for _, file := range files {
		text, err := os.ReadFile(file)
		ts.Check(err)
		var d dashboard
		ts.Check(json.Unmarshal(text, &d))
		// Select "All" for each dashboard variable, and set Grafana's built-in variables.
		fill := []string{"$__rate_interval", "5s", "$__range", "1m"}
		for _, v := range d.Templating.List {
			fill = append(fill, "$"+v.Name, ".*")
		}
		whole := strings.NewReplacer(fill...)
		for _, v := range d.Templating.List {
			if v.Type != "query" {
				continue
			}
			m := labelValues.FindStringSubmatch(v.Definition)
			if m == nil {
				ts.Fatalf("%s: variable %s asks %s", file, v.Name, v.Definition)
			}
			waitResult(ts, args[0], whole.Replace(m[1]), []string{m[2]})
			queries++
		}
		for _, p := range d.Panels {
			if p.Type == "row" {
				continue
			}
			if p.Description == "" || len(p.Targets) == 0 {
				ts.Fatalf("%s: panel %s has no description or no query", file, p.Title)
			}
			for _, target := range p.Targets {
				var labels []string
				for _, m := range legendLabel.FindAllStringSubmatch(target.LegendFormat, -1) {
					labels = append(labels, m[1])
				}
				waitResult(ts, args[0], whole.Replace(target.Expr), labels)
				queries++
			}
		}
	}
	ts.Logf("%d queries have an answer", queries)
}

// waitResult waits until a query returns a result with these labels.
func waitResult(ts *testscript.TestScript, server, query string, labels []string) {
	poll := time.NewTicker(200 * time.Millisecond)
	defer poll.Stop()
	end := time.After(waitLimit)
	for {
		err := runQuery(server, query, labels)
		if err == nil {
			return
		}
		select {
		case <-poll.C:
		case <-end:
			ts.Fatalf("%s: %v", query, err)
		}
	}
}

func runQuery(server, query string, labels []string) error {
	answer, err := http.Get(server + "/api/v1/query?query=" + url.QueryEscape(query))
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	var found struct {
		Error string
		Data  struct {
			Result []struct{ Metric map[string]string }
		}
	}
	if err := json.NewDecoder(io.LimitReader(answer.Body, 8<<20)).Decode(&found); err != nil {
		return err
	}
	if found.Error != "" || len(found.Data.Result) == 0 {
		return fmt.Errorf("no answer: %s", found.Error)
	}
	for _, label := range labels {
		if found.Data.Result[0].Metric[label] == "" {
			return fmt.Errorf("the answer has no label %s", label)
		}
	}
	return nil
}
