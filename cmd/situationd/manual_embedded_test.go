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

	"github.com/situationd/situationd/internal/e2e/slowtest"
)

const withoutIBM = "../../docs/without-ibm-mq.md"

// embeddedSite runs the commands of docs/without-ibm-mq.md. packaging/test/guest/embedded.sh runs them under systemd.
type embeddedSite struct{ *manual }

func newEmbeddedSite(t *testing.T) embeddedSite {
	t.Helper()
	if _, err := exec.LookPath("python3"); err != nil {
		t.Skip("no python3")
	}
	m := newManual(t)
	m.choosePorts("1414", "1415", "1416", "9420", "9421", "9422", "9443", "9444", "9445")
	build := exec.CommandContext(t.Context(), "go", "build", "-o", filepath.Join(m.root, "built/examples/client"), "../../examples/client")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	if err := os.CopyFS(filepath.Join(m.root, "units"), os.DirFS("../../packaging/systemd")); err != nil {
		t.Fatal(err)
	}
	return embeddedSite{m}
}

// commands returns the commands under the headings, with the folders and ports of the test.
func (s embeddedSite) commands(headings ...string) string {
	s.t.Helper()
	var script strings.Builder
	for _, heading := range headings {
		_, section, _ := strings.Cut(readText(s.t, withoutIBM), "\n## "+heading+"\n")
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
	const hashOfSecret = "$2a$04$rRg/4.pnPFz9ObNVNd3MMeM.9YquXmZ3RLORrZWqgZhcevJHXvhaC"
	s := newEmbeddedSite(t)
	s.play(
		s.commands("Describe the cluster", "Start the services", "Protect the queue"),
		"eventually grep 'from Python' host/run/orders@*.log",
		strings.ReplaceAll(s.commands("Get alerts"), "http://127.0.0.1:9093", s.alertmanager()),
		s.commands("Try an outage"),
		"eventually grep stranded host/run/orders@QM3.log",
		"eventually grep -q ORDERS alerts",
		strings.TrimSpace(s.commands("Add a queue", "Write your programs"))+" >python.out &",
		"eventually grep 'from Go' python.out",
		"sed -i 's/name: QM1,/& web_config: rest.yaml,/' host/etc/situationd/cluster.yaml",
		"echo '"+strings.Replace(fenced(t, withoutIBM, "yaml")[0], "HASH", hashOfSecret, 1)+"' >host/etc/situationd/rest.yaml",
		"systemctl restart situationd-cluster@QM1",
		s.commands("REST with a login"),
		"eventually grep 'with a login' host/run/orders@*.log",
		"("+strings.Replace(s.commands("REST with a login"), "=secret", "=wrong", 1)+") 2>refused || true",
		"grep 'Error 401' refused",
	)
}

func TestManual_EmbeddedThreeHosts(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	s := newEmbeddedSite(t)
	installs, _, _ := strings.Cut(s.commands("Start the services"), "systemctl")
	s.play(
		s.commands("Describe the cluster"),
		"for host in mq1 mq2 mq3; do on $host\n"+installs+"done",
		regexp.MustCompile(`(?m)^(mq\d)#`).ReplaceAllString(strings.ReplaceAll(s.commands("Three hosts"), " && ", "; "), "on $1;"),
		"ls mq2/host/etc/situationd/{situationd.yaml,member.pem}",
		"seq 10 | ./mq-client put QM1 ORDERS",
		"eventually grep -x 10 mq?/host/run/orders@*.log",
	)
}

func TestManual_EmbeddedWithoutSystemd(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	s := newEmbeddedSite(t)
	s.play(
		"systemctl() { :; }",
		s.commands("Describe the cluster", "Without root or systemd", "Protect the queue"),
		"eventually grep -qx 'from Python' out",
		"SITUATIOND_CONFIG_DIR=elsewhere situationd protect --config try-data/etc/QM2.yaml | grep ORDERS",
	)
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
		s.commands("Start the services"),
		s.ports.Replace(readText(t, "testdata/embedded/kills.sh")),
	)
	t.Log(regexp.MustCompile(`(?m)^result: .*`).FindString(readText(t, filepath.Join(s.root, "out"))))
}
