//go:build integration

package mailtest

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/situationd/situationd/examples"
	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/e2e/proctest"
)

// The company has a receiver with the name of a shipped one, and a route that would take every page.
const (
	companyRoutes = `    - {matchers: [team = db], receiver: db}
    - {matchers: [severity = critical], receiver: pager}`
	companyReceivers = `
  - name: your-default
  - name: db
  - name: pager
`
)

// fakeInit stands in for the program in the manual's commands. It writes the label to a file.
const fakeInit = `situationd() { case "$1 $2" in 'init --print') cat "shipped-$3" ;; 'init --alert-label') echo "$3" >label ;; *) exit 2 ;; esac; }` + "\n"

// sharedSetup is the result of the manual's steps for an Alertmanager that other teams use.
type sharedSetup struct {
	daemonLabels        texts
	rules, alertmanager string
}

func followSharedSetup(t *testing.T) sharedSetup {
	t.Helper()
	dir := t.TempDir()
	must(t, os.WriteFile(filepath.Join(dir, "shipped-alertmanager.yml"), []byte(examples.AlertmanagerRoutes), 0o600))
	must(t, os.WriteFile(filepath.Join(dir, "shipped-prometheus.rules.yml"), []byte(examples.PrometheusRules), 0o600))
	_, section, _ := strings.Cut(readFile(t, "../../../docs/paging.md"), "\n## An Alertmanager that other teams use\n")
	commands := regexp.MustCompile(`(?m)(^    situationd .*\n)+`).FindString(section)
	cmd := exec.Command("sh", "-ec", fakeInit+commands+"promtool check rules prometheus.rules.yml")
	cmd.Dir = dir
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%s%v: %s", commands, err, out)
	}
	name, value, _ := strings.Cut(strings.TrimSpace(readFile(t, dir, "label")), "=")
	_, appended, _ := strings.Cut(readFile(t, dir, "mq.yml"), "\ninhibit_rules:")
	route := strings.Replace(manualBlock(t, "yaml\nroute:"), "    # your routes", companyRoutes, 1)
	return sharedSetup{
		daemonLabels: texts{name: value}, rules: readFile(t, dir, "prometheus.rules.yml"),
		alertmanager: "\nroute:" + route + "\ninhibit_rules:" + appended + companyReceivers,
	}
}

func readFile(t *testing.T, path ...string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(path...))
	must(t, err)
	return string(text)
}

// ownAlerts returns each alert of the daemon in each severity, and each alert of Prometheus' rules. The latter have
// no labels of the targets, as in the worst case.
func (s sharedSetup) ownAlerts(t *testing.T) (list []texts) {
	t.Helper()
	var recipes struct{ Situations []struct{ Name string } }
	decodeYAML(t, readFile(t, "../../../examples/alerts.yaml"), &recipes)
	names := append(catalog.AlertNames(), "ORDERS.idle", "SituationdTest")
	for _, rule := range recipes.Situations {
		names = append(names, rule.Name)
	}
	for _, name := range names {
		for _, severity := range []string{"info", "warning", "critical", "fatal"} {
			list = append(list, merged(s.daemonLabels, texts{"alertname": name, "severity": severity, "qmgr": "QM3"}))
		}
	}
	var file struct {
		Groups [1]struct {
			Rules []struct {
				Alert  string
				Labels texts
			}
		}
	}
	decodeYAML(t, s.rules, &file)
	for _, rule := range file.Groups[0].Rules {
		if rule.Alert != "" {
			list = append(list, merged(rule.Labels, texts{"alertname": rule.Alert, "job": "situationd", "qmgr": "QM3"}))
		}
	}
	return list
}

func merged(labels, more texts) texts {
	out := maps.Clone(labels)
	maps.Copy(out, more)
	return out
}

// fate is the way of an alert through an Alertmanager.
type fate struct {
	receivers string
	isMuted   bool
}

// fates posts alerts, and returns their fates by their printed labels. The mark makes an alert one of situationd's.
func (am *alertmanager) fates(mark texts, list ...texts) map[string]fate {
	am.t.Helper()
	am.awaitInhibition(mark, "FIRST")
	var alerts []alert
	for _, labels := range list {
		alerts = append(alerts, alert{Labels: labels})
	}
	am.post(alerts...)
	am.awaitInhibition(mark, "LAST")
	return am.currentFates()
}

// awaitInhibition posts two alerts, and waits until one mutes the other. A running inhibitor takes in alerts in order,
// so it then knows all earlier ones.
func (am *alertmanager) awaitInhibition(mark texts, qmgr string) {
	am.t.Helper()
	target := merged(mark, texts{"alertname": "ActionBlocked", "qmgr": qmgr})
	am.post(alert{Labels: target}, alert{Labels: merged(target, texts{"alertname": "CannotAct"})})
	proctest.WaitFor(am.t, "the inhibition on "+qmgr, func() (bool, error) { return am.currentFates()[fmt.Sprint(target)].isMuted, nil })
}

func (am *alertmanager) currentFates() map[string]fate {
	am.t.Helper()
	answer, err := http.Get(am.url + "/api/v2/alerts")
	must(am.t, err)
	defer answer.Body.Close()
	var list []struct {
		Labels    texts
		Receivers []struct{ Name string }
		Status    struct{ InhibitedBy []string }
	}
	must(am.t, json.NewDecoder(answer.Body).Decode(&list))
	fates := map[string]fate{}
	for _, a := range list {
		var names []string
		for _, receiver := range a.Receivers {
			names = append(names, receiver.Name)
		}
		fates[fmt.Sprint(a.Labels)] = fate{strings.Join(names, " "), len(a.Status.InhibitedBy) > 0}
	}
	return fates
}

func TestPaging_SharedAlertmanager_SeparatesTheTeams(t *testing.T) {
	t.Parallel()
	setup := followSharedSetup(t)
	own := append(setup.ownAlerts(t), merged(setup.daemonLabels, texts{"alertname": "ActionFailed", "severity": "warning", "qmgr": "QM7"}))
	foreign := []texts{
		{"alertname": "PostgresDown", "severity": "critical", "team": "db"},
		{"alertname": "ActionFailed", "severity": "warning"},
		{"alertname": "ExporterDown", "severity": "critical", "qmgr": "QM7", "team": "mq"}, // it must not mute the failed action there
	}
	for _, labels := range own { // other teams may use the same names
		foreign = append(foreign, merged(labels, texts{"source": "exporter"}))
	}
	alone := startAlertmanager(t).fates(setup.daemonLabels, own...)
	shared := startWithFile(t, debians, setup.alertmanager).fates(setup.daemonLabels, append(foreign, own...)...)
	for _, labels := range own {
		want := alone[fmt.Sprint(labels)]
		want.receivers = texts{"pager": "mq-pager", "mq-team": "mq-team"}[want.receivers]
		if got, ok := shared[fmt.Sprint(labels)]; !ok || got != want {
			t.Errorf("%v: %+v, want %+v", labels, got, want)
		}
	}
	for _, labels := range foreign {
		want := fate{receivers: "your-default"}
		if labels["team"] == "db" {
			want.receivers = "db"
		} else if labels["severity"] == "critical" {
			want.receivers = "pager"
		}
		if got := shared[fmt.Sprint(labels)]; got != want {
			t.Errorf("%v: %+v, want %+v", labels, got, want)
		}
	}
}

func TestPaging_SharedAlertmanager_SendsThePage(t *testing.T) {
	t.Parallel()
	setup, scene := followSharedSetup(t), manualScene(t)
	am := startWithFile(t, debians, setup.alertmanager)
	am.post(alert{Labels: texts{"alertname": "PostgresDown", "severity": "critical", "qmgr": "QM3"}})
	for i := range scene.alerts {
		maps.Copy(scene.alerts[i].Labels, setup.daemonLabels)
	}
	am.post(scene.alerts...)
	am.expect(pager, scene.mail)
}
