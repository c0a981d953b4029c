package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/situationd/situationd/ibmmq/mqi/mqitest"
	"github.com/situationd/situationd/internal/e2e/manualtest"
	"github.com/situationd/situationd/internal/e2e/slowtest"
)

// productionHosts is a script that runs after ibmExampleCluster. It defines
// ORDERS with IBM's defaults on QM2 and QM3. Each of the two instances has a reader.
const productionHosts = `
on() {
	export MANUAL_ROOT=$top/mq$1 SITUATIOND_DATA=$top/mq$1/data MQSTANDIN_QMGRS=$top/mq/qmgrs
	QMGR=QM$1
	cd $MANUAL_ROOT/host/etc/situationd
	export SITUATIOND_CONFIG_DIR=$PWD
}
systemctl() {
	[ $1 = enable ] || mv $top/host/run/$QMGR.pid $top/host/run/situationd.pid
	# As IBM MQ does, the queue manager refuses the service's user unless the system lists it in mqm.
	SITUATIOND_PRINCIPAL=$(grep -qsx 'mqm situationd' $MANUAL_ROOT/groups || echo situationd) command systemctl "$@"
	mv $top/host/run/situationd.pid $top/host/run/$QMGR.pid
	situationd status --qmgr $QMGR --wait 1m >/dev/null
}
usermod() { echo "$2 $3" >>$MANUAL_ROOT/groups; }
await() { local want=$1; shift; until "$@" 2>&1 | grep -E "$want" >/dev/null; do sleep 0.2; done; }
on 1
for n in 2 3; do
	echo 'DEFINE QLOCAL(ORDERS) CLUSTER(C1)' | $STANDINS/runmqsc QM$n
	$STANDINS/dmpmqmsg -m QM$n -I ORDERS -w 600 >$top/read$n &
	reader[n]=$!
done
`

// pageSteps maps the headings of pages to their indented code, with the paths and addresses of the test.
type pageSteps map[string]string

func readSteps(t *testing.T, pages ...string) pageSteps {
	t.Helper()
	adapt := strings.NewReplacer(
		" /etc/", " $MANUAL_ROOT/host/etc/", " /usr/share/doc/situationd/examples/systemd/", " $PACKAGING/systemd/",
		" /opt/mqm/bin/", " $STANDINS/", " /opt/mqm/samp/bin/", " $STANDINS/",
		"mq1:9420", "127.0.0.1:@mq1", "mq2:9420", "127.0.0.1:@mq2", "mq3:9420", "127.0.0.1:@mq3",
		"DNS:mq1,DNS:mq2,DNS:mq3", "IP:127.0.0.1", "max_wait: 1m", "max_wait: 6s", "QMGR=QM2\n", "",
	)
	realPath := regexp.MustCompile(`[ >]/[a-z]+/`)
	steps, title := pageSteps{}, ""
	for _, page := range pages {
		for line := range strings.Lines(readText(t, "../../"+page)) {
			if strings.HasPrefix(line, "#") {
				title = strings.Trim(line, "# \n")
			} else if code, ok := strings.CutPrefix(line, "    "); ok {
				if code = adapt.Replace(code); realPath.MatchString(code) {
					t.Fatalf("this command would use a path of the real host: %s", code)
				}
				steps[title] += code
			}
		}
	}
	return steps
}

// take removes the code under a heading, and returns it.
func (s pageSteps) take(t *testing.T, title string) string {
	t.Helper()
	code, ok := s[title]
	if !ok {
		t.Fatalf("there is no code under the heading %q", title)
	}
	delete(s, title)
	return code
}

func (s pageSteps) requireAllTaken(t *testing.T) {
	t.Helper()
	if len(s) > 0 {
		t.Fatalf("the test does not run this code: %q", s)
	}
}

func productionSteps(t *testing.T) pageSteps {
	t.Helper()
	return readSteps(t, "docs/by-hand.md")
}

func onEach(commands string) string { return "for n in 1 2 3; do\non $n\n" + commands + "done\n" }

// productionSetup returns a script for the pages up to the point where ORDERS is protected. It has their code
// blocks, and commands for the steps that they describe in words.
func productionSetup(t *testing.T, steps pageSteps) string {
	t.Helper()
	mqitest.NeedCompiler(t)
	if _, err := exec.LookPath("openssl"); err != nil {
		t.Skip(err)
	}
	library, helper, err := standIn.Make()
	if err != nil {
		t.Fatal(err)
	}
	here, err := filepath.Abs(".")
	if err != nil {
		t.Fatal(err)
	}
	members, login := steps.take(t, "The members file"), steps.take(t, "1. Make the logins")
	start := steps.take(t, "2. Grant access to the queue manager") + steps.take(t, "3. Start the daemons")
	check, act := steps.take(t, "4. Check them"), steps.take(t, "6. Allow changes")
	prepare, rule, install := steps.take(t, "Prepare the instances"), steps.take(t, "Write the rule"), steps.take(t, "Install it")
	return fmt.Sprintf("PACKAGING=%q STANDINS=%q\n", here+"/../../packaging", here+"/testdata/ibm-mq") + ibmExampleCluster + productionHosts +
		"cat >members.yaml <<'END'\n" + members + "END\n" +
		fmt.Sprintf("sed -i 's|^  connect: mqi.*|&\\n  mqi: {library: %s, helper: %s}|' situationd.yaml\n", library, helper) + login +
		onEach("ports=(0 @mq1 @mq2 @mq3)\nsed -i \"s|:9420|127.0.0.1:${ports[n]}|\" situationd.yaml\n"+start) +
		onEach(check) +
		"for n in 2 3; do $STANDINS/runmqsc QM$n <<'END'\n" + prepare + "END\ndone\n" +
		onEach("cat >rules.yaml <<'END'\n"+rule+"END\n"+install+act) +
		"await 'ORDERS: protected' situationd doctor --config situationd.yaml\n"
}

// These scripts save the output that the runbook shows, once the daemons have settled.
const (
	runbookDoctor = `on 2
await 'Nothing needs you.* 1 queue protected' situationd status
curl -fsS -o /dev/null -A Prometheus/3 -H "X-Prometheus-Scrape-Timeout-Seconds: 10" -u peer:$(cat peer.password) --cacert ca.pem https://127.0.0.1:@mq2/metrics
save() { local file=$top/$1; shift; "$@" | tee $file; }
await 'ORDERS: protected' save doctor situationd doctor --config $PWD/situationd.yaml
sed -i '/^ok: protection/!{/^ok: /d}' $top/doctor
`
	runbookStatus = `await 'Moved 1 message' situationd status
await '1 queue unprotected .no spare reader' situationd status
await ^HANDLED save status situationd status
`
)

// asOnAHost replaces the parts of an output that depend on the test's machine, user or time.
func asOnAHost(output string) string {
	for _, change := range [][2]string{
		{`\S+/mq2/host/`, "/"},
		{`(?m)^\w+: clock: .*\n`, ""},
		{`\(since [^)]+\)`, "(since 16:40:00)"},
		{`(has rules) \w+`, "$1 5f3a9c1e"},
		{`(?m)^Rules \w+`, "Rules 5f3a9c1e07b2"},
	} {
		output = regexp.MustCompile(change[0]).ReplaceAllString(output, change[1])
	}
	return output
}

// productionUse returns a script for an outage and a freeze.
func productionUse(freeze string) string {
	const doctor, actions = "situationd doctor --config situationd.yaml\n", "situationd actions --site\n"
	return "on 1\n" + doctor + "on 3\n" + doctor + runbookDoctor +
		"kill ${reader[2]}\necho stranded | $STANDINS/amqsput ORDERS QM2\nawait stranded cat $top/read3\n" +
		"await 'redistribute +done +1 ' " + actions + actions + runbookStatus +
		"on 1\n" + freeze + "situationd status --all --members members.yaml --http-config client.yaml\n"
}

// A user who follows docs/by-hand.md with the packaged files gets a message moved and can freeze all daemons.
// The test runs on the stand-in for IBM's library, and changes only hosts, ports, paths and max_wait.
func TestManual_Production(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	steps := productionSteps(t)
	freeze := regexp.MustCompile(`(?m)^    situationd hold .*\n`).FindString(readText(t, "../../docs/patching.md"))
	script := productionSetup(t, steps) + productionUse(freeze)
	steps.requireAllTaken(t)
	m := newManual(t)
	m.choosePorts("@1414", "@1415", "@1416", "@mq1", "@mq2", "@mq3")
	m.run(m.ports.Replace(script))

	out, err := os.ReadFile(filepath.Join(m.root, "out"))
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"doctor", "status"} {
		manualtest.Shows(t, "../../docs/operations.md", name, asOnAHost(readText(t, filepath.Join(m.root, name))))
	}
	for _, want := range []string{
		`3 of 3 queue managers, samples for`, `ok: protection: ORDERS: protected`, `note: queues: other members have ORDERS`,
		`QM2/ORDERS .* redistribute +done +1 `, `held on 3 of 3 queue managers`, `Rules \w+: QM1, QM2, QM3\b`,
	} {
		if !regexp.MustCompile(want).Match(out) {
			t.Errorf("the commands do not print %s:\n%s", want, out)
		}
	}
}
