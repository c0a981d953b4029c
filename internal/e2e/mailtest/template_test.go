package mailtest

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"text/template"

	"github.com/google/go-cmp/cmp"

	"github.com/situationd/situationd/examples"
	"github.com/situationd/situationd/internal/e2e/manualtest"
	"github.com/situationd/situationd/internal/util/yamlfile"
)

type alertList []alert

func (l alertList) Firing() []alert {
	return slices.DeleteFunc(slices.Clone(l), func(a alert) bool { return !a.EndsAt.IsZero() })
}

func (l alertList) Resolved() []alert {
	return slices.DeleteFunc(slices.Clone(l), func(a alert) bool { return a.EndsAt.IsZero() })
}

// render runs a template with the data and functions that it needs from Alertmanager.
func render(t *testing.T, source string, alerts alertList) string {
	t.Helper()
	parsed, err := template.New("").Option("missingkey=zero").Funcs(template.FuncMap{
		"match":       regexp.MatchString,
		"stringSlice": func(list ...string) []string { return list },
		"reReplaceAll": func(pattern, with, text string) string {
			return regexp.MustCompile(pattern).ReplaceAllString(text, with)
		},
	}).Parse(source)
	must(t, err)
	common := maps.Clone(alerts[0].Labels)
	for _, a := range alerts {
		maps.DeleteFunc(common, func(name, value string) bool { return a.Labels[name] != value })
	}
	var out strings.Builder
	must(t, parsed.Execute(&out, map[string]any{"Alerts": alerts, "CommonLabels": common}))
	return strings.TrimRight(out.String(), "\n")
}

// shippedTemplate returns the literal block that follows a key of alertmanager.yml, without its indentation.
func shippedTemplate(t *testing.T, key string) string {
	t.Helper()
	_, rest, found := strings.Cut(examples.AlertmanagerRoutes, key+" |-\n")
	if !found {
		t.Fatalf("alertmanager.yml has no block after %q", key)
	}
	indent, _, _ := strings.Cut(rest, "{{")
	var block strings.Builder
	for line := range strings.Lines(rest) {
		text, isInside := strings.CutPrefix(line, indent)
		if !isInside && line != "\n" {
			break
		}
		block.WriteString(text)
	}
	return block.String()
}

func renderMail(t *testing.T, alerts alertList) string {
	t.Helper()
	return "Subject: " + render(t, shippedTemplate(t, "Subject: &subject"), alerts) + "\n\n" + render(t, shippedTemplate(t, "text: &text"), alerts)
}

func TestTemplates_RenderTheManual(t *testing.T) {
	t.Parallel()
	manualtest.Shows(t, "../../../docs/paging.md", "page", renderMail(t, manualScene(t).alerts)+"\n")
}

func TestTemplates_RenderEachScene(t *testing.T) {
	t.Parallel()
	for _, s := range scenes(t) {
		if diff := cmp.Diff(s.mail, renderMail(t, s.alerts)); diff != "" {
			t.Errorf("%s:\n%s", s.name, diff)
		}
	}
}

// An incident of the daemon has at most 20 lines.
func TestTemplates_StayWithin25Lines(t *testing.T) {
	t.Parallel()
	for _, lines := range []int{1, 8, 9, 19, 20} {
		var alerts []alert
		for i := range 12 {
			a := idle(fmt.Sprint("Q", i), strings.Repeat("Line\n", lines-1)+"Last")
			a.GeneratorURL = "https://mq3"
			a.Annotations["runbook_url"], a.Annotations["incident_id"] = "https://wiki", fmt.Sprint(i)
			alerts = append(alerts, a, resolved(a))
		}
		mail := strings.Replace(renderMail(t, alerts), "\n\n", "\n", 1)
		isHonest := strings.Contains(mail, " of 12 alerts.") && strings.Contains(mail, "Q9 and more.")
		if strings.Count(mail, "\n") >= 25 || !strings.Contains(mail, "Last\nDetails") || !isHonest {
			t.Errorf("incidents of %d lines:\n%s", lines, mail)
		}
	}
}

func TestManual_ShowsTheShippedRouteForRestarts(t *testing.T) {
	t.Parallel()
	route := "# - " + manualBlock(t, "yaml\n- ")
	if !strings.Contains(examples.AlertmanagerRoutes, route) {
		t.Errorf("alertmanager.yml lacks the route %s", route)
	}
}

func TestManual_NestsTheShippedRoute(t *testing.T) {
	t.Parallel()
	var shipped struct{ Route map[string]any }
	var manual struct {
		Route struct{ Routes [1]map[string]any }
	}
	decodeYAML(t, strings.ReplaceAll(examples.AlertmanagerRoutes, ": pager\n", ": mq-pager\n"), &shipped)
	decodeYAML(t, "route:"+manualBlock(t, "yaml\nroute:"), &manual)
	// A nested route states Alertmanager's default times, because it would inherit the company's.
	want := map[string]any{"matchers": []any{"source = situationd"}, "group_wait": "30s", "repeat_interval": "4h"}
	maps.Copy(want, shipped.Route)
	if diff := cmp.Diff(want, manual.Route.Routes[0]); diff != "" {
		t.Errorf("alertmanager.yml (-) and docs/paging.md (+):\n%s", diff)
	}
}

func decodeYAML(t *testing.T, text string, into any) {
	t.Helper()
	doc := yamlfile.Read(yamlfile.File{Name: "test.yml", Data: []byte(text)}, &yamlfile.Kind{OfPrometheus: true})
	if doc.Root == nil {
		t.Fatalf("invalid YAML:\n%s", text)
	}
	must(t, doc.Root.Decode(into))
}
