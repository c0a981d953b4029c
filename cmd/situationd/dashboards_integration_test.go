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
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/rogpeppe/go-internal/testscript"
)

// dashboard has the fields of Grafana's format that contain queries.
type dashboard struct {
	Templating struct {
		List []struct{ Name, Type, Definition string }
	}
	Panels []panel
}

type panel struct {
	Title, Type, Description string
	Targets                  []struct{ Expr, LegendFormat string }
	FieldConfig              struct {
		Defaults struct {
			Thresholds struct {
				Steps []struct {
					Color string
					Value *float64 // nil for the first step
				}
			}
		}
	}
}

// colour returns the colour in which the panel shows a value.
func (p *panel) colour(value float64) (colour string) {
	for _, step := range p.FieldConfig.Defaults.Thresholds.Steps {
		if step.Value == nil || value >= *step.Value {
			colour = step.Color
		}
	}
	return colour
}

func dashboardFile(ts *testscript.TestScript, name string) string {
	return filepath.Join(ts.Getenv("EXAMPLES"), "..", "packaging", "grafana", name+".json")
}

// readDashboard also returns a replacer that selects "All" for each variable, and sets Grafana's built-in variables.
func readDashboard(ts *testscript.TestScript, file string) (d dashboard, whole *strings.Replacer) {
	text, err := os.ReadFile(file)
	ts.Check(err)
	ts.Check(json.Unmarshal(text, &d))
	fill := []string{"$__rate_interval", "5s", "$__range", "1m"}
	for _, v := range d.Templating.List {
		fill = append(fill, "$"+v.Name, ".*")
	}
	return d, strings.NewReplacer(fill...)
}

// figure waits until a figure of a dashboard has a value and a colour: figure URL DASHBOARD TITLE VALUE COLOUR.
// It selects the queues that match $QUEUES.
func figure(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 5 {
		ts.Fatalf("usage: figure URL dashboard title value colour")
	}
	server, title, want := args[0], args[2], args[3]+" "+args[4]
	d, whole := readDashboard(ts, dashboardFile(ts, args[1]))
	i := slices.IndexFunc(d.Panels, func(p panel) bool { return p.Type == "stat" && p.Title == title })
	if i < 0 {
		ts.Fatalf("%s has no figure %q", args[1], title)
	}
	query := strings.ReplaceAll(d.Panels[i].Targets[0].Expr, "$queue", ts.Getenv("QUEUES"))
	waitResult(ts, server, whole.Replace(query), func(found []series) error {
		value, err := strconv.ParseFloat(fmt.Sprint(found[0].Value[1]), 64)
		if got := fmt.Sprint(value, " ", d.Panels[i].colour(value)); len(found) > 1 || got != want {
			return fmt.Errorf("%q shows %s from %v, want %s", title, got, found, want)
		}
		return err
	})
}

var (
	labelValues = regexp.MustCompile(`^label_values\((.*), (\w+)\)$`)
	legendLabel = regexp.MustCompile(`\{\{(\w+)\}\}`)
)

// panels runs all queries of the Grafana dashboards on a Prometheus: panels URL. It fails if a result is empty
// or lacks a label that the legend uses, or if it has a series of another job.
func panels(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: panels URL")
	}
	files, err := filepath.Glob(dashboardFile(ts, "*"))
	ts.Check(err)
	if len(files) != 2 {
		ts.Fatalf("%d dashboards", len(files))
	}
	queries := 0
	for _, file := range files {
		d, whole := readDashboard(ts, file)
		for _, v := range d.Templating.List {
			if v.Type != "query" {
				continue
			}
			m := labelValues.FindStringSubmatch(v.Definition)
			if m == nil {
				ts.Fatalf("%s: variable %s asks %s", file, v.Name, v.Definition)
			}
			waitResult(ts, args[0], whole.Replace(m[1]), hasLabels(m[2]))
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
				waitResult(ts, args[0], whole.Replace(target.Expr), hasLabels(labels...))
				queries++
			}
		}
	}
	ts.Logf("%d queries have an answer", queries)
}

// series is an item of a query's result.
type series struct {
	Metric map[string]string
	Value  [2]any // the time, and the value as text
}

// hasLabels returns a check that a result has these labels, and no series of another job.
func hasLabels(labels ...string) func([]series) error {
	return func(found []series) error {
		for _, label := range labels {
			if found[0].Metric[label] == "" {
				return fmt.Errorf("the answer has no label %s", label)
			}
		}
		for _, s := range found {
			if job := s.Metric["job"]; job != "" && job != "situationd" {
				return fmt.Errorf("the answer has a series of the job %s", job)
			}
		}
		return nil
	}
}

// waitResult waits until a query returns a result that is not empty, and passes a check.
func waitResult(ts *testscript.TestScript, server, query string, check func([]series) error) {
	poll := time.NewTicker(200 * time.Millisecond)
	defer poll.Stop()
	end := time.After(waitLimit)
	for {
		err := runQuery(server, query, check)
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

func runQuery(server, query string, check func([]series) error) error {
	answer, err := http.Get(server + "/api/v1/query?query=" + url.QueryEscape(query))
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	var found struct {
		Error string
		Data  struct{ Result []series }
	}
	if err := json.NewDecoder(io.LimitReader(answer.Body, 8<<20)).Decode(&found); err != nil {
		return err
	}
	if found.Error != "" || len(found.Data.Result) == 0 {
		return fmt.Errorf("no answer: %s", found.Error)
	}
	return check(found.Data.Result)
}
