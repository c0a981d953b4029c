package main

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/e2e/manualtest"
	"github.com/situationd/situationd/internal/e2e/slowtest"
)

const (
	withoutIBM   = "../../docs/without-ibm-mq.md"
	applications = "../../docs/applications.md"
)

// embeddedSite runs the commands of docs/without-ibm-mq.md and docs/applications.md.
// packaging/test/guest/embedded.sh runs the services under systemd.
type embeddedSite struct{ *manual }

func newEmbeddedSite(t *testing.T) embeddedSite {
	t.Helper()
	m := newManual(t)
	m.choosePorts("1414", "1415", "1416", "1417", "9420", "9421", "9422", "9423", "9443", "8025", "9193", "5672", "5673", "5674")
	if err := os.CopyFS(filepath.Join(m.root, "units"), os.DirFS("../../packaging/systemd")); err != nil {
		t.Fatal(err)
	}
	s := embeddedSite{m}
	s.build("examples/amqp")
	return s
}

// build compiles an example for the scripts' stand-in of go build.
func (s embeddedSite) build(example string) {
	s.t.Helper()
	build := exec.CommandContext(s.t.Context(), "go", "build", "-o", filepath.Join(s.root, "built", example), "../../"+example)
	if out, err := build.CombinedOutput(); err != nil {
		s.t.Fatalf("%v\n%s", err, out)
	}
}

// withoutAMQP returns the commands that start the services with REST on QM1, and with the readers of examples/client.
func (s embeddedSite) withoutAMQP() string {
	s.t.Helper()
	if _, err := exec.LookPath("python3"); err != nil {
		s.t.Skip("no python3")
	}
	s.build("examples/client")
	readers := strings.NewReplacer("examples/amqp", "examples/client", "bin/amqp-client", "mq-client",
		s.ports.Replace("orders@5673 orders@5674"), "orders@QM2 orders@QM3")
	return s.ports.Replace(`go build -o mq-client ./examples/client
sed -i 's/name: QM1,/& rest: "127.0.0.1:9443",/' cluster.yaml
`) + readers.Replace(s.commands("Start the services"))
}

// tutorial returns the commands that start the tutorial's cluster.
func (s embeddedSite) tutorial() string {
	return "systemctl() { :; }\n" + s.commands("Build", "Describe the cluster", "Start the cluster")
}

// commands returns the commands under the headings, with the folders and ports of the test.
func (s embeddedSite) commands(headings ...string) string {
	s.t.Helper()
	var script strings.Builder
	for _, heading := range headings {
		_, section, _ := strings.Cut(readText(s.t, withoutIBM)+readText(s.t, applications), "\n## "+heading+"\n")
		section, _, _ = strings.Cut(section, "\n## ")
		blocks := regexp.MustCompile("(?s)```sh\n(.*?)```").FindAllStringSubmatch(section, -1)
		if blocks == nil {
			s.t.Fatalf("the page has no commands under %q", heading)
		}
		for _, block := range blocks {
			script.WriteString(block[1])
		}
	}
	return s.ports.Replace(regexp.MustCompile(`([ >=])/(etc|usr)/`).ReplaceAllString(script.String(), "$1$$MANUAL_ROOT/host/$2/"))
}

func (s embeddedSite) play(parts ...string) {
	s.t.Helper()
	s.run(s.ports.Replace(readText(s.t, "testdata/embedded/host.sh")) + strings.Join(parts, "\n"))
}

// alertmanager starts a fake Alertmanager that appends the requests to the file alerts, and returns its URL.
func (s embeddedSite) alertmanager() string {
	s.t.Helper()
	file, err := os.Create(filepath.Join(s.root, "alerts"))
	if err != nil {
		s.t.Fatal(err)
	}
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { _, _ = io.Copy(file, r.Body) }))
	s.t.Cleanup(func() {
		server.Close()
		file.Close()
	})
	return server.URL
}

func TestManual_EmbeddedOneHost(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	s := newEmbeddedSite(t)
	s.play(
		s.commands("Build", "Describe the cluster", "Start the services", "Protect the queue"),
		"eventually grep 'got: first order' host/run/orders@*.log",
		"situationd init --yes --alertmanager "+s.alertmanager(),
		s.ports.Replace("systemctl stop orders@5673; echo stranded | amqp-client put amqp://localhost:5673 ORDERS"),
		s.ports.Replace("eventually grep stranded host/run/orders@5674.log"),
		"eventually grep -q ORDERS alerts",
		s.commands("Add a queue"),
		"[ $(depth QM3 CARTS) = 0 ]",
	)
}

// The backup of docs/site.md stops all that uses the data, and its restore brings back messages and rules.
func TestManual_EmbeddedBackup(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	s := newEmbeddedSite(t)
	_, section, _ := strings.Cut(s.script("../../docs/site.md"), "# ## Backup and restore\n")
	restoreAt := strings.LastIndex(section, "systemctl stop")
	s.play(
		s.commands("Build", "Describe the cluster", "Start the services", "Protect the queue", "Add a queue"),
		`tar() { if situationd dspmq | grep Running; then return 1; fi; command tar "$@"; }`,
		"seq 20 | situationd q -oCARTS -mQM2",
		section[:restoreAt],
		"seq 5 | situationd q -oCARTS -mQM2; [ $(depth QM2 CARTS) = 25 ]",
		section[restoreAt:],
		"[ $(depth QM2 CARTS) = 20 ]",
		"for qm in QM1 QM2 QM3 QM4; do echo 'REFRESH CLUSTER(C1)' | situationd mqsc $qm; done",
		"eventually situationd q -oCARTS -mQM1 -Mlater",
		"has_arrived() { [ $(($(depth QM2 CARTS) + $(depth QM3 CARTS))) = 21 ]; }; eventually has_arrived",
		"situationd protect | grep ORDERS",
	)
}

// The programs of examples/client read each other's messages, over REST with a login.
func TestManual_EmbeddedWithoutAMQP(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	s := newEmbeddedSite(t)
	s.play(s.commands("Describe the cluster"), s.withoutAMQP(), s.ports.Replace(readText(t, "testdata/embedded/rest.sh")))
}

// The hosts are folders here. packaging/test/hosts.sh plays the page's own commands in network namespaces.
// The examples of the HTTP API then run on this site.
func TestManual_EmbeddedThreeHosts(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	s := newEmbeddedSite(t)
	onFirstHost := strings.NewReplacer(s.root+"/host/", s.root+"/mq1/host/", "https://mq1:", "https://127.0.0.1:")
	s.play(
		s.commands("Build", "Describe the cluster"),
		s.ports.Replace(readText(t, "testdata/embedded/hosts.sh")),
		"(\n"+onFirstHost.Replace(s.script("../../docs/reference/http-api.md"))+") >answers",
	)
	answers := readText(t, filepath.Join(s.root, "answers"))
	for _, want := range []string{`"openapi": "3.1`, `{"qmgr":"QM1","ready":true`, `{"holds":[{"queue":"ORDERS","by":"admin"`} {
		if !strings.Contains(answers, want) {
			t.Errorf("the examples of http-api.md do not print %s; their output ends with:\n%s", want, answers[max(len(answers)-1000, 0):])
		}
	}
	manualtest.Shows(t, "../../docs/install.md", "status", asOnAHost(readText(t, filepath.Join(s.root, "status"))))
}

func TestManual_ThreeHostsTakeSixteenCommands(t *testing.T) {
	t.Parallel()
	_, section, _ := strings.Cut(readText(t, withoutIBM), "\n## Three hosts\n")
	notCommands := regexp.MustCompile(`(?ms)<<'?END'?\n.*?^END$|\\\n|^done\n`)
	commands := 0
	for _, block := range regexp.MustCompile("(?s)```sh\n(.*?)```").FindAllStringSubmatch(section, -1) {
		commands += strings.Count(notCommands.ReplaceAllString(block[1], ""), "\n")
	}
	if commands == 0 || commands > 16 {
		t.Errorf("the section has %d commands, want at most 16", commands)
	}
}

func TestManual_EmbeddedWithoutSystemd(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	s := newEmbeddedSite(t)
	s.play(
		s.tutorial(),
		s.commands("Protect the queue"),
		"eventually grep -qx 'got: first order' out",
		"if grep -E 'ERROR|as root|systemctl|chown|refused' out >complaints; then false; fi",
		`eventually eval "situationd cluster lint 2>&1 | grep '^4 queue managers, 0 errors, 0 warnings$'"`,
		"situationd init --yes --alertmanager "+s.alertmanager(),
		"kill $daemons; wait $daemons; start_daemons",
		s.commands("Try an outage", "Add a queue"),
		"eventually grep -q ORDERS alerts",
		"eventually grep -qx 'got: stranded' out",
		"[ $(depth QM3 CARTS) = 0 ]",
		"SITUATIOND_CONFIG_DIR=elsewhere situationd protect --config try-data/etc/QM2.yaml | grep ORDERS",
	)
}

func TestManual_ApplicationsShowTheExamples(t *testing.T) {
	t.Parallel()
	for language, file := range map[string]string{"java": "spring/src/main/java/shop/Checkout.java", "python": "client.py", "go": "main.go"} {
		for _, shown := range fenced(t, applications, language) {
			if !strings.Contains(readText(t, "../../examples/amqp/"+file), shown) {
				t.Errorf("docs/applications.md shows code that examples/amqp/%s does not have:\n%s", file, shown)
			}
		}
	}
}

// Readers, daemons and queue managers of the page's site are killed under traffic. Each message is committed once.
func TestEmbeddedSite_Kills(t *testing.T) {
	if !*longScripts {
		t.Skip("needs -script.long")
	}
	s := newEmbeddedSite(t)
	s.limit = 20 * time.Minute
	s.play(
		s.commands("Describe the cluster"),
		`printf '%s\n' 'DEFINE QLOCAL(DONE) MAXDEPTH(999999)' 'ALTER QLOCAL(ORDERS) MAXDEPTH(999999)' >>orders.mqsc`,
		"sed -i '/^ExecStart/s/$/ DONE/' examples/client/orders@.service",
		s.withoutAMQP(),
		s.ports.Replace(readText(t, "testdata/embedded/kills.sh")),
	)
	t.Log(regexp.MustCompile(`(?m)^result: .*`).FindString(readText(t, filepath.Join(s.root, "out"))))
}
