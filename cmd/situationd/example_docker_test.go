package main

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/internal/e2e/slowtest"
)

// composeService has the keys of a Compose service that fakeCompose uses. The module examples/docker/test loads
// the whole file as Compose does.
type composeService struct {
	Command     []string
	Environment map[string]string
	Volumes     []string
	DependsOn   map[string]any `yaml:"depends_on"`
	Healthcheck struct{ Test []string }
}

// fakeCompose turns the services of examples/docker into folders that the script testdata/docker/docker starts.
// It changes only hosts, ports and paths.
type fakeCompose struct {
	*manual
	services   map[string]composeService
	dockerfile string   // the Dockerfile's text; the last stage counts
	image      string   // the folder with stand-ins for IBM's programs
	library    string   // the stand-in for IBM's library
	addresses  []string // pairs of an address in the containers' network and one on loopback
}

func (r *fakeCompose) check(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

func (r *fakeCompose) read(path string) string {
	r.t.Helper()
	text, err := os.ReadFile(path)
	r.check(err)
	return string(text)
}

func (r *fakeCompose) write(path, text string) {
	r.t.Helper()
	r.check(os.MkdirAll(filepath.Dir(path), 0o755))
	r.check(os.WriteFile(path, []byte(text), 0o644))
}

// instruction returns the rest of the last Dockerfile line that begins with start.
func (r *fakeCompose) instruction(start string) string {
	r.t.Helper()
	found := regexp.MustCompile(`(?s).*\n` + start + ` ([^\n]*)`).FindStringSubmatch(r.dockerfile)
	if found == nil {
		r.t.Fatalf("the Dockerfile has no %s", start)
	}
	return found[1]
}

func newFakeCompose(t *testing.T) *fakeCompose {
	if _, err := exec.LookPath("setsid"); err != nil {
		t.Skip(err)
	}
	r := &fakeCompose{manual: newManual(t), library: standIn.Library(t)}
	var compose struct{ Services map[string]composeService }
	r.check(yaml.Unmarshal([]byte(r.read("../../examples/docker/compose.yaml")), &compose))
	r.services, r.dockerfile, r.image = compose.Services, r.read("../../examples/docker/Dockerfile"), filepath.Join(r.root, "image")

	standIns, err := filepath.Abs("testdata/docker")
	r.check(err)
	r.link(standIns+"/docker", "docker")
	r.check(os.Mkdir(r.image, 0o755))
	for program := range strings.FieldsSeq("runmqserver runmqdevserver chkmqready strmqm endmqm runmqsc runmqakm dspmqver amqsghac amqsputc situationd-mqi") {
		r.check(os.Symlink(standIns+"/image", filepath.Join(r.image, program)))
	}

	r.check(os.Symlink(standIn.Helper(t), r.root+"/situationd-mqi"))

	names := slices.Sorted(maps.Keys(r.services))
	r.choosePorts(names...)
	for _, name := range names {
		port := r.ports.Replace(name)
		r.addresses = append(r.addresses, name+"(1414)", "127.0.0.1("+port+")", name+":9420", "127.0.0.1:"+port)
		if qmgr := r.services[name].Environment["MQ_QMGR_NAME"]; qmgr != "" {
			r.write(filepath.Join(r.root, qmgr+".port"), port)
		}
	}
	for _, name := range names {
		r.create(name)
	}
	return r
}

// create makes the folder of one container.
func (r *fakeCompose) create(name string) {
	s, dir := r.services[name], filepath.Join(r.root, "containers", name)
	root := dir + "/root"
	r.check(os.MkdirAll(root+"/etc/mqm", 0o755))
	for _, mount := range s.Volumes {
		volume, target, _ := strings.Cut(mount, ":")
		target = strings.TrimSuffix(target, ":ro")
		volume = filepath.Join(r.root, "volumes", volume)
		r.check(os.MkdirAll(volume, 0o755))
		r.check(os.MkdirAll(filepath.Dir(root+target), 0o755))
		r.check(os.Symlink(volume, root+target))
	}

	local := strings.NewReplacer(append([]string{
		"/etc/mqm", root + "/etc/mqm", "/opt/mqm/samp/bin", r.image, "/var/lib/", root + "/var/lib/",
		"/example/", root + "/example/",
		"mqi: {", "mqi: {library: " + r.library + ", ", "defaults:\n", "defaults:\n  library: " + r.library + "\n",
	}, r.addresses...)...)
	copied := strings.Fields(r.instruction("COPY --chown=1001:0"))
	for _, pattern := range copied[:len(copied)-1] {
		files, err := filepath.Glob("../../" + pattern)
		r.check(err)
		for _, file := range files {
			r.write(root+copied[len(copied)-1]+filepath.Base(file), local.Replace(r.read(file)))
		}
	}

	// Compose's ${NAME:?text} has the same meaning in the shell.
	env := fmt.Sprintf("cd %s\nexport %s CONTAINER=%s PATH=%s:$PATH MQSTANDIN_QMGRS=$HOME/mq/qmgrs\n",
		root+r.instruction("WORKDIR"), local.Replace(r.instruction("ENV")), root, r.image)
	for key, value := range s.Environment {
		env += fmt.Sprintf("export %s=%q\n", key, local.Replace(value))
	}
	var entrypoint []string
	r.check(json.Unmarshal([]byte(r.instruction("ENTRYPOINT")), &entrypoint))
	r.write(dir+"/env", env)
	r.write(dir+"/command", "exec "+strings.Join(append(entrypoint, s.Command...), " "))
	r.write(dir+"/health", strings.TrimPrefix(strings.Join(s.Healthcheck.Test, " "), "CMD "))
	r.write(dir+"/needs", strings.Join(slices.Sorted(maps.Keys(s.DependsOn)), " "))
}

// dockerWaits are scripts that run after commands of the README. They do the waiting and checking that a user would.
var dockerWaits = []struct{ after, script string }{
	{"up -d --wait\n", "arrives reader2; arrives reader3\n"},
	{"operator/admin.yaml\n", "protected\n"},
	{"kill reader3\n", "moves\n"},
	{"start reader3\n", "arrives reader3\n"},
	{" pause reader3\n", "moves\n"},
	{"unpause reader3\n", "arrives reader3\n"},
	{"restart qm3\n", "arrives reader3; protected\n"},
	{"exec d3 situationd doctor\n", "{ docker compose exec d3 situationd drain --yes 2>&1 || true; } | grep 'not authorized to run SUSPEND'\n"},
	{"--undo --yes\n", "arrives reader3\n"},
	{"./accept.sh\n", "until docker compose exec d3 situationd doctor | grep '^ok: acceptance'; do sleep 1; done\n"},
}

const dockerPrelude = `
export CONTAINERS=$MANUAL_ROOT/containers
cd examples/docker
cp -p "$EXAMPLE"/*.sh .
cp "$(command -v situationd)" $MANUAL_ROOT/image/ # it looks for its helper in its own folder
sed -i 's/situationd accept \\/situationd accept --ignore-speed \\/' accept.sh # the machine may be busy
trap 'code=$?; trap - ERR; set +e; [ $code = 0 ] || tail -n 30 $CONTAINERS/*/log report/*.txt; docker compose down' EXIT
trap 'kill $(jobs -p); wait; exit 1' TERM
now() { date -u +%FT%TZ; }
protected() { until docker compose exec d3 situationd doctor | grep 'APP.TRIAL: protected'; do sleep 1; done; }
moves() { local since=$(now); until docker compose exec d3 situationd actions --since $since -o jsonl | grep '"moved":[1-9]'; do sleep 1; done; }
arrives() { local since=$(now); until [[ $(docker compose logs $1 | sed -n 's/.*message <//p' | tail -1) > "$since>" ]]; do sleep 0.5; done; }
`

// play runs a script in the example's folder, and checks that its output matches the patterns.
func (r *fakeCompose) play(script string, want ...string) {
	r.t.Helper()
	example, err := filepath.Abs("../../examples/docker")
	r.check(err)
	r.limit = 9 * time.Minute
	r.run(fmt.Sprintf("EXAMPLE=%q", example) + dockerPrelude + script)
	out := r.read(filepath.Join(r.root, "out"))
	if r.t.Failed() {
		return
	}
	r.t.Log(out)
	matchesAll(r.t, out, want...)
}

func matchesAll(t *testing.T, out string, patterns ...string) {
	t.Helper()
	for _, pattern := range patterns {
		if !regexp.MustCompile(pattern).MatchString(out) {
			t.Errorf("the output lacks %s", pattern)
		}
	}
}

// The commands of the README of examples/docker work on embedded queue managers, behind the stand-in for
// IBM's library. Those after protect take minutes at the default intervals, and need -script.long.
func TestExample_Docker(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	r := newFakeCompose(t)
	script := ""
	for line := range strings.Lines(r.read("../../examples/docker/README.md")) {
		if command, ok := strings.CutPrefix(line, "    "); ok {
			script += command
		}
	}
	for _, wait := range dockerWaits {
		if !strings.Contains(script, wait.after) {
			t.Fatalf("the README has no command %q", wait.after)
		}
		script = strings.Replace(script, wait.after, wait.after+wait.script, 1)
	}
	if !*longScripts {
		script, _, _ = strings.Cut(script, "docker compose kill")
		r.play(script, `APP.TRIAL is protected`)
		return
	}
	r.play(script, `APP.TRIAL is protected`, `ok: peer: .*is the daemon of QM2`,
		`Rules \w+: QM1, QM2, QM3`, `safe to stop`, `passed: authorities`, `passed: a restarted queue manager`, `passed: moving: `)
}

// The script that the workflow for IBM MQ calls works on the same stand-ins, and keeps the report.
// It passes whether SUSPEND needs CHG or the group mqm.
func TestExample_DockerTrial(t *testing.T) {
	t.Parallel()
	if !*longScripts {
		t.Skip("needs -script.long")
	}
	for _, c := range []struct{ name, onlyForMQM, who, answer string }{
		{"CHG", "", "the daemon", "CHG suffices"},
		{"mqm", "SUSPEND QMGR", "an administrator", "CHG does not suffice"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			newFakeCompose(t).play(`
ONLY_FOR_MQM='`+c.onlyForMQM+`' LICENSE=accept ./trial.sh &
wait $!
grep 'passed: moving:' report/accept-client.txt
grep -rq 'local binding' report/accept
grep 'ccdt.json' report/mutual-tls.txt
grep '^ok: connection' report/mutual-tls.txt
test -s report/logs/d3.log
`, `d3 has prepared the queue again`, `suspended by `+c.who, c.answer, `mutual-tls +\| passed`)
		})
	}
}
