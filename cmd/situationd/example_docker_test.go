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
	library    string   // the keys that name the stand-in for IBM's library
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
	r := &fakeCompose{manual: newManual(t), library: fmt.Sprintf("library: %s, helper: %s, ", standIn.Library(t), standIn.Helper(t))}
	var compose struct{ Services map[string]composeService }
	r.check(yaml.Unmarshal([]byte(r.read("../../examples/docker/compose.yaml")), &compose))
	r.services, r.dockerfile, r.image = compose.Services, r.read("../../examples/docker/Dockerfile"), filepath.Join(r.root, "image")

	standIns, err := filepath.Abs("testdata/docker")
	r.check(err)
	r.link(standIns+"/docker", "docker")
	r.check(os.Mkdir(r.image, 0o755))
	for _, program := range strings.Fields("runmqserver runmqdevserver chkmqready strmqm endmqm amqsghac amqsphac") {
		r.check(os.Symlink(standIns+"/image", filepath.Join(r.image, program)))
	}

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
		volume = filepath.Join(r.root, "volumes", volume)
		r.check(os.MkdirAll(volume, 0o755))
		r.check(os.MkdirAll(filepath.Dir(root+target), 0o755))
		r.check(os.Symlink(volume, root+target))
	}

	local := strings.NewReplacer(append([]string{
		"/etc/mqm", root + "/etc/mqm", "/opt/mqm/samp/bin", r.image, "/var/lib/", root + "/var/lib/",
		`":9420"`, `"127.0.0.1:` + r.ports.Replace(name) + `"`, "mqi: {", "mqi: {" + r.library,
	}, r.addresses...)...)
	// The stand-in for IBM's library finds a queue manager by its name, and accepts only this address.
	clientHost := regexp.MustCompile(`host: "127\.0\.0\.1\(\d+\)"`)
	copied := strings.Fields(r.instruction("COPY --chown=1001:0"))
	for _, pattern := range copied[:len(copied)-1] {
		files, err := filepath.Glob("../../" + pattern)
		r.check(err)
		for _, file := range files {
			text := clientHost.ReplaceAllString(local.Replace(r.read(file)), `host: "127.0.0.1(1414)"`)
			r.write(root+copied[len(copied)-1]+filepath.Base(file), text)
		}
	}

	// Compose's ${NAME:?text} has the same meaning in the shell.
	env := fmt.Sprintf("cd %s\nexport %s CONTAINER=%s PATH=%s:$PATH MQSTANDIN_QMGRS=$HOME/mq/qmgrs SITUATIOND_PRINCIPAL=%s\n",
		root+r.instruction("WORKDIR"), local.Replace(r.instruction("ENV")), root, r.image, r.daemonUser())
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

// daemonUser returns the MCAUSER of the daemons' channel.
func (r *fakeCompose) daemonUser() string {
	found := regexp.MustCompile(`CHANNEL\(SITD\.SVRCONN\).* MCAUSER\('(\w+)'\)`).FindStringSubmatch(r.read("../../examples/docker/files/shared.mqsc"))
	if found == nil {
		r.t.Fatal("the daemons' channel has no MCAUSER")
	}
	return found[1]
}

// dockerWaits are scripts that run after commands of the README. They do the waiting and checking that a user would.
var dockerWaits = []struct{ after, script string }{
	{"docker compose up -d --wait\n", `
until docker compose exec d2 situationd doctor --config d2.yaml | grep 'APP.TRIAL: protected' >/dev/null; do sleep 0.5; done
until [ -n "$(messages reader2)" ]; do sleep 0.1; done
`},
	{"docker compose stop reader2\n", `
until did d2 '"moved":[1-9]'; do sleep 1; done
until did d1 '"action":"priority 0"'; do sleep 1; done
arrives reader3
`},
	{"docker compose start reader2\n", `
arrives reader2
sent=$(messages sender | tail -1)
until messages reader2 reader3 | grep -x "$sent" >/dev/null; do sleep 0.5; done
diff <(seq "$sent") <(messages reader2 reader3 | head -n "$sent")
`},
	{"./accept.sh\n", `
before=$(messages reader2 | wc -l)
until [ $(messages reader2 | wc -l) -gt $before ]; do sleep 0.5; done
until docker compose exec d2 situationd doctor --config d2.yaml | grep '^ok: acceptance'; do sleep 0.5; done
`},
}

const dockerPrelude = `
export CONTAINERS=$MANUAL_ROOT/containers
cd examples/docker
cp $EXAMPLE/accept.sh .
[ ! -x $EXAMPLE/accept.sh ] || chmod +x accept.sh
trap 'code=$?; trap - ERR; [ $code = 0 ] || tail -n 30 $CONTAINERS/*/log; docker compose down' EXIT
trap 'docker compose exec d2 situationd doctor --config d2.yaml; exit 1' TERM
messages() { for service; do docker compose logs $service; done | sed -n 's/^Message //p' | sort -n; }
did() { docker compose exec $1 situationd actions --result done -o jsonl | grep "$2" >/dev/null; }
# arrives READER: waits until that reader gets a message that was sent after this call.
arrives() { local last=$(messages sender | tail -1); until [ "0$(messages $1 | tail -1)" -gt $last ]; do sleep 0.5; done; }
`

// The commands of the README of examples/docker work on embedded queue managers, behind the stand-in for
// IBM's library. The move and accept take minutes at the example's own intervals, and need -script.long.
func TestExample_Docker(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	if _, err := exec.LookPath("setsid"); err != nil {
		t.Skip(err)
	}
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
	script = strings.Replace(script, "./accept.sh\n", "./accept.sh --ignore-speed\n", 1) // the machine may be busy
	want := []string{`ok: peer: .*is the daemon of QM1`, `ok: peer: .*is the daemon of QM3`}
	if *longScripts {
		r.limit = 8 * time.Minute
		want = append(want, `3 of 3 queue managers answer.* 2 instances are lowered`,
			`passed: authorities`, `passed: a restarted queue manager`, `passed: moving: `)
	} else {
		script, _, _ = strings.Cut(script, dockerWaits[1].after)
	}
	example, err := filepath.Abs("../../examples/docker")
	r.check(err)
	r.run(fmt.Sprintf("EXAMPLE=%q", example) + dockerPrelude + script)
	out := r.read(filepath.Join(r.root, "out"))
	t.Log(out)
	for _, pattern := range want {
		if !regexp.MustCompile(pattern).MatchString(out) {
			t.Errorf("the commands do not print %s", pattern)
		}
	}
}

// The script that the workflow for IBM MQ calls works on the same stand-ins, and keeps the report.
func TestExample_DockerTrial(t *testing.T) {
	t.Parallel()
	if !*longScripts {
		t.Skip("needs -script.long")
	}
	if _, err := exec.LookPath("setsid"); err != nil {
		t.Skip(err)
	}
	r := newFakeCompose(t)
	r.limit = 8 * time.Minute
	example, err := filepath.Abs("../../examples/docker")
	r.check(err)
	r.run(fmt.Sprintf("EXAMPLE=%q", example) + dockerPrelude + `
cp -p $EXAMPLE/trial.sh .
if LICENSE=view ./trial.sh || [ -e report ]; then exit 1; fi
LICENSE=accept ./trial.sh
grep 'passed: moving' report/accept.txt
grep -r moving report/accept
test -s report/d2.log
`)
}
