package main

import (
	"context"
	"crypto/rand"
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/cli"
	"github.com/situationd/situationd/internal/e2e/slowtest"
)

// manual runs the commands of a document verbatim and in order, as a reader would.
type manual struct {
	t    *testing.T
	root string // the fake clone of the repository; the host's folders are under host/
	bin  string
	// ports replaces the ports in documents and examples with free ones.
	ports *strings.Replacer
	limit time.Duration // ends a script that hangs; on a busy machine, promtool alone takes minutes
}

// newManual creates a folder that looks like a fresh clone. It installs stubs for the commands that would change
// the host or take minutes.
func newManual(t *testing.T) *manual {
	t.Helper()
	// The path of t.TempDir is too long for a socket, and that of MkdirTemp may contain a port that gets replaced.
	root := filepath.Join(os.TempDir(), "manual-"+rand.Text()[:10])
	if err := os.Mkdir(root, 0o700); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(root) })
	m := &manual{t: t, root: root, bin: filepath.Join(root, "host/usr/local/bin"), limit: 6 * time.Minute}
	for _, dir := range []string{"host/usr/local/bin", "host/etc/systemd/system", "host/var/lib", "host/backup", "host/run"} {
		if err := os.MkdirAll(filepath.Join(root, dir), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	m.choosePorts("1414", "1415", "1416", "9420", "9421")
	m.copyExamples()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	m.link(self, "situationd")
	for name := range cli.Links {
		m.link(self, name)
	}
	stubs, err := os.ReadDir("testdata/manual")
	if err != nil {
		t.Fatal(err)
	}
	for _, entry := range stubs {
		text, err := os.ReadFile(filepath.Join("testdata/manual", entry.Name()))
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(m.bin, entry.Name()), text, 0o755); err != nil {
			t.Fatal(err)
		}
	}
	return m
}

func (m *manual) choosePorts(named ...string) {
	m.t.Helper()
	var pairs []string
	for _, port := range named {
		free, err := freePort()
		if err != nil {
			m.t.Fatal(err)
		}
		pairs = append(pairs, port, strconv.Itoa(free))
	}
	m.ports = strings.NewReplacer(pairs...)
}

func (m *manual) copyExamples() {
	m.t.Helper()
	err := filepath.WalkDir("../../examples", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		text, err := os.ReadFile(name)
		if err != nil {
			return err
		}
		to := filepath.Join(m.root, strings.TrimPrefix(name, "../.."))
		return errors.Join(os.MkdirAll(filepath.Dir(to), 0o755), os.WriteFile(to, []byte(m.ports.Replace(string(text))), 0o644))
	})
	if err != nil {
		m.t.Fatal(err)
	}
}

func (m *manual) link(self, name string) {
	m.t.Helper()
	if err := os.Symlink(self, filepath.Join(m.bin, name)); err != nil {
		m.t.Fatal(err)
	}
}

var (
	shellWords = regexp.MustCompile(`^(\./)?(situationd|go|export|printf|echo|sleep|until|kill|cat|useradd|install|sed|systemctl|curl|openssl|promtool|tar|mv|cp|sudo|runmqsc|dmpmqcfg|cd|rm|api)([^:\w]|$)`)
	mqscWords  = regexp.MustCompile(`^(ALTER|DEFINE|DELETE|DISPLAY|REFRESH|RESET|RESUME|START|STOP|SUSPEND) `)
	unitName   = regexp.MustCompile("`(/etc/systemd/system/[^`]+)`")
	hostPath   = regexp.MustCompile(`(^|[ ='"])/(etc/situationd|var/lib/situationd|usr/local/bin|backup|etc/systemd)`)
)

// script turns the code blocks of documents into one shell script. The script checks the syntax of MQSC commands,
// and writes systemd units to the paths that the text names.
func (m *manual) script(documents ...string) string {
	m.t.Helper()
	var text []byte
	for _, document := range documents {
		page, err := os.ReadFile(document)
		if err != nil {
			m.t.Fatal(err)
		}
		text = append(text, page...)
	}
	var b strings.Builder
	unit := ""
	for line := range strings.SplitSeq(printedOutput.ReplaceAllString(string(text), ""), "\n") {
		code, isCode := strings.CutPrefix(line, "    ")
		if found := unitName.FindStringSubmatch(line); found != nil && !isCode {
			unit = found[1]
			continue
		}
		code = hostPath.ReplaceAllString(code, "${1}"+m.root+"/host/$2")
		switch {
		case !isCode:
			if strings.HasPrefix(line, "#") {
				b.WriteString("# " + line + "\n")
			}
		case unit != "" && !shellWords.MatchString(code):
			b.WriteString("cat >>" + m.root + "/host" + unit + " <<'UNIT'\n" + code + "\nUNIT\n")
		case mqscWords.MatchString(code):
			command, _, _ := strings.Cut(code, "  #")
			b.WriteString("situationd mqsc -v >/dev/null <<'MQSC'\n" + strings.TrimSpace(command) + "\nMQSC\n")
		case shellWords.MatchString(code):
			unit = ""
			if command, _, _ := strings.Cut(code, "  #"); strings.Contains(command, "--watch") {
				// Press Ctrl-C after a second. On a slow machine the command may not have started by then.
				code = "timeout --preserve-status -s INT 1 " + command + " || [ $? = 130 ]"
			}
			b.WriteString(code + "\n")
		}
	}
	return m.ports.Replace(b.String())
}

// run runs a script in the clone. Every command must exit with status 0.
func (m *manual) run(script string) {
	m.t.Helper()
	prelude := `set -Eeuo pipefail; set -m
trap 'code=$?; echo "exit $code: line $LINENO: $BASH_COMMAND" >&2' ERR
trap 'trap - ERR; for p in $(jobs -p) $(cat ` + m.root + `/host/run/*.pid 2>/dev/null); do kill $p 2>/dev/null || true; done; wait || true' EXIT
`
	ctx, cancel := context.WithTimeout(context.Background(), m.limit)
	defer cancel()
	cmd := exec.CommandContext(ctx, "bash", "-c", prelude+script)
	// With SIGKILL, bash could not stop the processes that the script started.
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	cmd.WaitDelay = 20 * time.Second
	cmd.Dir = m.root
	cmd.Env = append(os.Environ(), "PATH="+m.bin+":"+os.Getenv("PATH"), "MANUAL_ROOT="+m.root, "HOME="+m.root, "SITUATIOND_DATA="+m.root+"/host/var/lib/situationd")
	cmd.Env = append(cmd.Env, lightRuntimeEnv()...)
	out, err := os.Create(filepath.Join(m.root, "out"))
	if err != nil {
		m.t.Fatal(err)
	}
	defer out.Close()
	cmd.Stdout, cmd.Stderr = out, out
	if err = cmd.Run(); err != nil {
		output, _ := os.ReadFile(out.Name())
		m.t.Errorf("%v\n%s", err, output)
		logs, _ := filepath.Glob(filepath.Join(m.root, "host/run/*.log"))
		for _, name := range logs {
			text, _ := os.ReadFile(name)
			m.t.Logf("%s:\n%s", filepath.Base(name), text)
		}
	}
}

// Every command of the README works as printed, one after the other, and its rules are valid.
func TestManual_README(t *testing.T) {
	t.Parallel()
	m := newManual(t)
	const page = "../../README.md"
	rules := "version: 3\nsituations:\n" + strings.Join(fenced(t, page, "yaml"), "")
	if err := os.WriteFile(filepath.Join(m.root, "readme.yaml"), []byte(rules), 0o644); err != nil {
		t.Fatal(err)
	}
	m.run(m.script(page) + "situationd check readme.yaml\n")
}

func TestManual_Cluster(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	m := newManual(t)
	m.run("ln -s \"$(readlink -f \"$(command -v situationd)\")\" situationd\n" + m.script("../../examples/cluster/README.md"))
}

// docs/rules.md shows rule files and a test. The commands on that page must work with them.
func TestManual_Rules(t *testing.T) {
	t.Parallel()
	m := newManual(t)
	page, err := os.ReadFile("../../docs/rules.md")
	if err != nil {
		t.Fatal(err)
	}
	files := regexp.MustCompile("(?s)```yaml\n# (\\S+)\n(.*?)```").FindAllStringSubmatch(string(page), -1)
	recipes := len(recipeBlock.FindAll(page, -1)) // TestRecipes runs these
	if blocks := strings.Count(string(page), "```yaml") - recipes; len(files) != blocks {
		t.Fatalf("only %d of the %d examples in docs/rules.md begin with a file name", len(files), blocks)
	}
	for _, file := range files {
		if err := os.WriteFile(filepath.Join(m.root, file[1]), []byte(file[2]), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	m.run(rulesDaemon + m.script("../../docs/rules.md"))
}

// rulesDaemon installs the page's rules.yaml and starts a daemon on it, which the dry run needs.
const rulesDaemon = `
mkdir host/etc/situationd
mv rules.yaml host/etc/situationd/
echo '{queue_manager: {name: QM2}, rules: [rules.yaml]}' >host/etc/situationd/situationd.yaml
situationd strmqm QM2 --create --listen none >qm2.log 2>&1 &
until echo 'DEFINE QLOCAL(PAY.IN) CLUSTER(C1)' | situationd mqsc QM2 >/dev/null 2>&1; do sleep 0.1; done
situationd run --config host/etc/situationd/situationd.yaml >host/run/situationd.log 2>&1 &
until situationd explain situation AlmostFull PAY.IN >/dev/null 2>&1; do sleep 0.1; done
`

// install puts the packaged units and the example files where packages put them.
func (m *manual) install() {
	m.t.Helper()
	host := filepath.Join(m.root, "host")
	paths := strings.NewReplacer(
		"/usr/bin", m.bin, "/etc/situationd", host+"/etc/situationd", "/var/lib/situationd", host+"/var/lib/situationd",
		"${LISTEN}", "127.0.0.1:1414", "${TLS}", "", " run ", " run --observe ",
	)
	put := func(from, to string, change *strings.Replacer) {
		text, err := os.ReadFile(from)
		if err != nil {
			m.t.Fatal(err)
		}
		if err = os.MkdirAll(filepath.Dir(to), 0o755); err != nil {
			m.t.Fatal(err)
		}
		if err = os.WriteFile(to, []byte(m.ports.Replace(change.Replace(string(text)))), 0o644); err != nil {
			m.t.Fatal(err)
		}
	}
	for _, unit := range []string{"situationd.service", "situationd-qmgr@.service"} {
		put("../../packaging/systemd/"+unit, host+"/etc/systemd/system/"+unit, paths)
	}
	put("../../examples/situationd.yaml", host+"/etc/situationd/situationd.yaml", strings.NewReplacer())
	put("../../packaging/etc/rules.yaml", host+"/etc/situationd/rules.yaml", strings.NewReplacer(
		"\nsituations:", "\nsituations: [availability: {queue: DCQ1, cluster: C1, by: priority, max_wait: 6s}]"))
}

// operationsCluster starts the manual's queue managers and daemon, and defines the queues.
const operationsCluster = `
systemctl enable --now situationd-qmgr@QM2 situationd
situationd status --wait 1m
situationd strmqm QM1 --create --listen 127.0.0.1:1415 >qm1.log 2>&1 &
situationd strmqm QM3 --create --listen 127.0.0.1:1416 >qm3.log 2>&1 &
for qm in QM1 QM3; do until echo 'DISPLAY QMGR' | situationd mqsc $qm >/dev/null 2>&1; do sleep 0.1; done; done
situationd mqsc QM1 <<'MQSC'
ALTER QMGR REPOS(C1)
DEFINE CHANNEL(TO.QM1) CHLTYPE(CLUSRCVR) CONNAME('127.0.0.1(1415)') CLUSTER(C1)
DEFINE QLOCAL(REPLIES)
MQSC
for qm in QM2:1414 QM3:1416; do situationd mqsc ${qm%:*} <<MQSC
DEFINE CHANNEL(TO.${qm%:*}) CHLTYPE(CLUSRCVR) CONNAME('127.0.0.1(${qm#*:})') CLUSTER(C1)
DEFINE CHANNEL(TO.QM1) CHLTYPE(CLUSSDR) CONNAME('127.0.0.1(1415)') CLUSTER(C1)
DEFINE QLOCAL(DCQ1) CLUSTER(C1) DEFBIND(NOTFIXED) CLWLPRTY(5) MONQ(MEDIUM)
ALTER QMGR DEADQ(SYSTEM.DEAD.LETTER.QUEUE)
MQSC
done
until situationd explain routing DCQ1 --from QM2 | grep -q QM3; do sleep 0.1; done
until situationd explain situation DCQ1.idle DCQ1 >/dev/null 2>&1; do sleep 0.1; done
`

// operationsActs removes --observe, as the manual instructs, and puts messages for the daemon to move.
const operationsActs = `
sed -i 's/ --observe//' host/etc/systemd/system/situationd.service
systemctl restart situationd
situationd status --wait 1m
echo '#60' | situationd q -oDCQ1 -mQM2
`

// The commands of the runbook work, and so do those for clusters, metrics, maintenance and uninstalling.
func TestManual_Operations(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	m := newManual(t)
	m.limit = 15 * time.Minute // if promtool is installed, it plays a day of metrics
	m.install()
	// The cluster calls the runbook's queue DCQ1. The commands in numbered steps are indented further than the others.
	runbook := filepath.Join(t.TempDir(), "operations.md")
	text := strings.NewReplacer("ORDERS", "DCQ1", "\n       ", "\n    ").Replace(readText(t, "../../docs/operations.md"))
	if err := os.WriteFile(runbook, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	script := m.ports.Replace(operationsCluster) + operationsActs +
		m.script(runbook, "../../docs/engine/cluster.md", "../../docs/reference/metrics.md", "../../docs/site.md")
	_, uninstall, _ := strings.Cut(m.script("../../docs/install.md"), "# ## Uninstalling\n")
	uninstall, _, _ = strings.Cut(uninstall, "# ## ")
	// This site has never run protect, so the page skips the steps before the daemon's stop. TestProcedures plays those.
	uninstall = uninstall[max(0, strings.Index(uninstall, "systemctl disable")):]
	if !strings.Contains(uninstall, "situationd revert --all") {
		t.Fatal("the manual does not say how to uninstall")
	}
	m.run(script + uninstall)
}

// docs/engine/library.md shows the same code that examples/orders compiles and tests.
func TestManual_Library(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../docs/engine/library.md")
	if err != nil {
		t.Fatal(err)
	}
	blocks := regexp.MustCompile("(?s)```go\n(.*?)```").FindAllSubmatch(page, -1)
	if len(blocks) == 0 {
		t.Fatal("docs/engine/library.md shows no code")
	}
	for name, shown := range map[string][]byte{"orders_test.go": blocks[0][1], "http_test.go": blocks[len(blocks)-1][1]} {
		text, err := os.ReadFile("../../examples/orders/" + name)
		if err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(string(text), string(shown)) {
			t.Errorf("docs/engine/library.md does not show %s as it is", name)
		}
	}
}

// printedOutput matches a block of output, whose indented lines are no commands of the page.
var printedOutput = regexp.MustCompile("(?s)```text\n.*?```")
