package daemon

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/alerting/notify"
	"github.com/situationd/situationd/internal/alerting/triage"
)

const (
	prometheusRules = "../../examples/prometheus.rules.yml"
	prometheusTests = "../../examples/prometheus.rules_test.yml"
)

// alertingRule is a rule as Prometheus reads it.
type alertingRule struct {
	Alert, Record, Expr string // either Alert or Record is set
	Annotations         map[string]string
}

func readYAML(t *testing.T, name string, into any) {
	t.Helper()
	text, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	if err := yaml.Unmarshal(text, into); err != nil {
		t.Fatalf("%s: %v", name, err)
	}
}

func alertingRules(t *testing.T) []alertingRule {
	t.Helper()
	var file struct {
		Groups []struct{ Rules []alertingRule }
	}
	readYAML(t, prometheusRules, &file)
	var rules []alertingRule
	for _, g := range file.Groups {
		rules = append(rules, g.Rules...)
	}
	if len(rules) == 0 {
		t.Fatalf("%s has no rules", prometheusRules)
	}
	return rules
}

// These match the parts of PromQL that are not metric names. They cover only the syntax that the rules use.
var (
	promString    = regexp.MustCompile(`"[^"]*"`)
	promMatchers  = regexp.MustCompile(`([a-z_:]+)\{([^}]*)\}`)
	promOnLabels  = regexp.MustCompile(`\b(?:on|by|ignoring|without) \(([^)]*)\)`)
	promRange     = regexp.MustCompile(`\[[0-9a-z]+\]|\boffset [0-9a-z]+`)
	promWord      = regexp.MustCompile(`[a-zA-Z_:][a-zA-Z0-9_:]*`)
	promMatcher   = regexp.MustCompile(`([a-z_]+)=`)
	promGuards    = regexp.MustCompile(`guard=~?"([^"]*)"`)
	promLanguage  = []string{"absent", "and", "changes", "count", "group", "group_left", "increase", "label_replace", "last_over_time", "max_over_time", "or", "sum", "time", "unless"}
	scrapeLabels  = []string{"job", "instance"}
	scrapeMetrics = []string{"up"} // Prometheus's own
)

// metricsOf returns the metrics in an expression, each with the labels that its selectors use.
func metricsOf(expr string) map[string][]string {
	found := map[string][]string{}
	expr = promString.ReplaceAllString(expr, "")
	for _, m := range promMatchers.FindAllStringSubmatch(expr, -1) {
		for _, label := range promMatcher.FindAllStringSubmatch(m[2], -1) {
			found[m[1]] = append(found[m[1]], label[1])
		}
	}
	expr = promMatchers.ReplaceAllString(expr, "$1")
	expr = promOnLabels.ReplaceAllString(expr, "")
	expr = promRange.ReplaceAllString(expr, "")
	for _, word := range promWord.FindAllString(expr, -1) {
		if !slices.Contains(promLanguage, word) && found[word] == nil {
			found[word] = []string{}
		}
	}
	return found
}

// The example Prometheus rules use only metrics, labels and guards that the daemon has. An alert on a
// misspelled name would never fire.
func TestApp_PrometheusRules_UseOnlyExportedMetrics(t *testing.T) {
	t.Parallel()
	w := newFixture(t, hostedFile+"alertmanagers: [{url: \"http://127.0.0.1:9\"}]\n", idleRules)
	d := w.start(Options{})
	w.eventually("ready", func() bool { return d.Ready() == nil })
	exposed := map[string][]string{}
	_, page := get(t, "http://"+d.Addr()+"/metrics") // includes the process metrics
	for _, m := range regexp.MustCompile(`(?m)^# TYPE (\S+) `).FindAllStringSubmatch(page, -1) {
		exposed[m[1]] = nil
	}
	for _, f := range d.metricFamilies() { // includes metrics that currently have no value
		exposed[f.Name] = f.Labels
	}
	for _, name := range scrapeMetrics {
		exposed[name] = nil
	}
	for _, rule := range alertingRules(t) {
		for name, labels := range metricsOf(rule.Expr) {
			have, ok := exposed[name]
			if !ok {
				t.Errorf("%s uses the metric %s, which the daemon does not export", rule.Alert, name)
				continue
			}
			exposed[rule.Record] = slices.Concat(exposed[rule.Record], have) // for the rules that follow
			for _, label := range labels {
				if !slices.Contains(have, label) && !slices.Contains(scrapeLabels, label) {
					t.Errorf("%s uses the label %s, which %s does not have", rule.Alert, label, name)
				}
			}
		}
		guards := []string{
			string(decide.HoldBreaker), string(decide.HoldConflict), string(decide.HoldPeers), string(decide.HoldRepository),
			string(decide.HoldUnknown), string(decide.HoldJournal), string(decide.HoldLastInstance), string(decide.HoldBound),
		}
		for _, m := range promGuards.FindAllStringSubmatch(rule.Expr, -1) {
			for guard := range strings.SplitSeq(m[1], "|") {
				if !slices.Contains(guards, guard) {
					t.Errorf("%s uses the unknown guard %q", rule.Alert, guard)
				}
			}
		}
	}
}

// Every alert fires in at least one rule test, and has a heading in docs/alerts.md.
func TestApp_PrometheusRules_AreTestedAndDocumented(t *testing.T) {
	t.Parallel()
	var file struct {
		Tests []struct {
			Cases []struct {
				Alert  string      `yaml:"alertname"`
				Expect []yaml.Node `yaml:"exp_alerts"`
			} `yaml:"alert_rule_test"`
		}
	}
	readYAML(t, prometheusTests, &file)
	fires := map[string]bool{}
	for _, test := range file.Tests {
		for _, c := range test.Cases {
			fires[c.Alert] = fires[c.Alert] || len(c.Expect) > 0
		}
	}
	text, err := os.ReadFile("../../docs/alerts.md")
	if err != nil {
		t.Fatal(err)
	}
	have := []string{"SituationdTest"} // init sends it
	var documented []string
	for _, rule := range alertingRules(t) {
		if rule.Record != "" {
			continue
		}
		have = append(have, rule.Alert)
		if !fires[rule.Alert] {
			t.Errorf("no test in %s expects %s to fire", prometheusTests, rule.Alert)
		}
	}
	for _, m := range regexp.MustCompile(`(?m)^### (Situationd[A-Za-z]+)$`).FindAllStringSubmatch(string(text), -1) {
		documented = append(documented, m[1])
	}
	slices.Sort(have)
	slices.Sort(documented)
	if !slices.Equal(have, documented) {
		t.Errorf("alerts in docs/alerts.md:\n%v\nalerts in the rules:\n%v", documented, have)
	}
}

func TestApp_PrometheusRules_RepeatNoWarningWithAnAlert(t *testing.T) {
	t.Parallel()
	rules := alertingRules(t)
	expr := rules[slices.IndexFunc(rules, func(r alertingRule) bool { return r.Alert == "SituationdWarning" })].Expr
	for _, kind := range catalog.Kinds() {
		exception := regexp.MustCompile(`unless .*["|]` + kind.Code + `["|].*"` + kind.Alert + `"`)
		if kind.IsWarning && kind.Alert != "" && !exception.MatchString(expr) {
			t.Errorf("SituationdWarning repeats %s; add a line for %s to it in %s", kind.Alert, kind.Code, prometheusRules)
		}
	}
}

func TestAlerts_EveryLinkHasItsHeading(t *testing.T) {
	t.Parallel()
	headings := append(notify.OwnAlertNames(), triage.UnservedHeading)
	for _, rule := range alertingRules(t) {
		if rule.Record != "" {
			continue
		}
		headings = append(headings, rule.Alert)
		if got, want := rule.Annotations[notify.AnnotationRunbook], triage.AlertSectionURL(rule.Alert); got != want {
			t.Errorf("%s links to %q, want %q", rule.Alert, got, want)
		}
	}
	var shipped struct {
		Situations []struct {
			Name  string
			Alert struct{ Runbook string }
		}
	}
	readYAML(t, "../../examples/alerts.yaml", &shipped)
	for _, rule := range shipped.Situations {
		headings = append(headings, rule.Name)
		if want := triage.AlertSectionURL(rule.Name); rule.Alert.Runbook != want {
			t.Errorf("%s links to %q, want %q", rule.Name, rule.Alert.Runbook, want)
		}
	}
	var pkg struct{ Homepage string }
	readYAML(t, "../../packaging/nfpm.yaml", &pkg)
	page, err := os.ReadFile("../../docs/alerts.md")
	if err != nil {
		t.Fatal(err)
	}
	var sections []string
	for _, m := range regexp.MustCompile("(?m)^#+ `?(.+?)`?$").FindAllStringSubmatch(string(page), -1) {
		sections = append(sections, triage.AlertSectionURL(m[1]))
	}
	for _, heading := range headings {
		link := triage.AlertSectionURL(heading)
		if !strings.HasPrefix(link, pkg.Homepage+"/blob/main/docs/alerts.md#") || !slices.Contains(sections, link) {
			t.Errorf("%s is not a section of docs/alerts.md at the package's homepage", link)
		}
	}
}

func TestMetricsOf_Expressions(t *testing.T) {
	t.Parallel()
	got := metricsOf(`(time() - a_b{x="1", y=~"up|to"} > 9 or c == 0) unless on (job, instance) increase(d[15m] offset 2h) > 0`)
	for name, labels := range map[string][]string{"a_b": {"x", "y"}, "c": {}, "d": {}} {
		if !slices.Equal(got[name], labels) {
			t.Errorf("%s: %v, want %v", name, got[name], labels)
		}
	}
	if len(got) != 3 {
		t.Errorf("found %v", got)
	}
}
