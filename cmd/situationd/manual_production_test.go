package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/e2e/slowtest"
)

// productionHosts is a script that runs after ibmExampleCluster. It installs the packaged files, and defines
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
scp() { local to=${@: -1}; cp "${@:1:$#-1}" $top/${to%%:*}/host${to#*:}; }
await() { local want=$1; shift; until "$@" 2>&1 | grep -E "$want" >/dev/null; do sleep 0.2; done; }
on 1
cp $PACKAGING/etc/* .
for n in 2 3; do
	echo 'DEFINE QLOCAL(ORDERS) CLUSTER(C1)' | $STANDINS/runmqsc QM$n
	$STANDINS/dmpmqmsg -m QM$n -I ORDERS -w 600 >$top/read$n &
	reader[n]=$!
done
`

// productionBlocks returns the code blocks of docs/production.md, with the paths and addresses of the test.
func productionBlocks(t *testing.T) []string {
	t.Helper()
	page, err := os.ReadFile("../../docs/production.md")
	if err != nil {
		t.Fatal(err)
	}
	if words := len(strings.Fields(string(page))); words > 1700 {
		t.Errorf("the page has %d words, and may have 1,700", words)
	}
	adapt := strings.NewReplacer(
		" /etc/", " $MANUAL_ROOT/host/etc/", " /usr/share/doc/situationd/examples/systemd/", " $PACKAGING/systemd/", " /opt/mqm/bin/", " $STANDINS/",
		"mq1:9420", "127.0.0.1:@mq1", "mq2:9420", "127.0.0.1:@mq2", "mq3:9420", "127.0.0.1:@mq3",
		"max_wait: 1m", "max_wait: 6s", "    QMGR=QM2\n", "",
	)
	var blocks []string
	for _, block := range regexp.MustCompile(`(?m)(^    .*\n)+`).FindAllString(string(page), -1) {
		if block = adapt.Replace(block); regexp.MustCompile(`[ >]/[a-z]+/`).MatchString(block) {
			t.Fatalf("these commands would use a path of the real host: %s", block)
		}
		blocks = append(blocks, regexp.MustCompile(`(?m)^    `).ReplaceAllString(block, ""))
	}
	if len(blocks) != 11 {
		t.Fatalf("the page has %d code blocks, and the test knows 11", len(blocks))
	}
	return blocks
}

func onEach(commands string) string { return "for n in 1 2 3; do\non $n\n" + commands + "done\n" }

// productionSetup returns a script for the page up to the point where ORDERS is protected. It has the page's code
// blocks, and commands for the steps that the page describes in words.
func productionSetup(t *testing.T, blocks []string) string {
	t.Helper()
	for _, program := range []string{"cc", "openssl"} {
		if _, err := exec.LookPath(program); err != nil {
			t.Skip(err)
		}
	}
	library, helper, err := standIn.Make()
	if err != nil {
		t.Fatal(err)
	}
	here, err := filepath.Abs(".")
	if err != nil {
		t.Fatal(err)
	}
	members, login, start, report, prepare, rule, act := blocks[0], blocks[1], blocks[2], blocks[3], blocks[4], blocks[5], blocks[6]
	return fmt.Sprintf("PACKAGING=%q STANDINS=%q\n", here+"/../../packaging", here+"/testdata/ibm-mq") + ibmExampleCluster + productionHosts +
		"cat >members.yaml <<'END'\n" + members + "END\n" +
		fmt.Sprintf("sed -i 's|^  connect: mqi.*|&\\n  mqi: {library: %s, helper: %s}|' situationd.yaml\n", library, helper) + login +
		onEach("ports=(0 @mq1 @mq2 @mq3)\nsed -i \"s|:9420|127.0.0.1:${ports[n]}|\" situationd.yaml\n"+start) +
		report +
		"for n in 2 3; do $STANDINS/runmqsc QM$n <<'END'\n" + prepare + "END\ndone\n" +
		onEach("cat >rules.yaml <<'END'\n"+rule+"END\nsed -i 's/observe: true/redistribute: {nonpersistent: true}/' rules.yaml\n"+act) +
		"await 'ORDERS: protected' situationd doctor --config situationd.yaml\n"
}

// productionUse returns a script for the rest of the page: an outage and a freeze.
func productionUse(blocks []string) string {
	doctor, actions, admin, freeze := blocks[7], blocks[8], blocks[9], blocks[10]
	return "on 1\n" + doctor + "on 3\n" + doctor +
		"kill ${reader[2]}\necho stranded | $STANDINS/amqsput ORDERS QM2\nawait stranded cat $top/read3\n" +
		"await 'redistribute +done +1 ' " + actions + actions +
		"on 1\n" + admin + "cp web.yaml $top/web.yaml\n" +
		onEach("cp $top/web.yaml .\nsed -i 's/operators: \\[\\]/operators: [admin]/' situationd.yaml\nsystemctl restart situationd\n") +
		"on 1\n" + freeze + "situationd status --members members.yaml --http-config client.yaml\n"
}

// A user who follows docs/production.md with the packaged files gets a message moved and can freeze all daemons.
// The test runs on the stand-in for IBM's library, and changes only hosts, ports, paths and max_wait.
func TestManual_Production(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	blocks := productionBlocks(t)
	m := newManual(t)
	m.choosePorts("@1414", "@1415", "@1416", "@mq1", "@mq2", "@mq3")
	m.run(m.ports.Replace(productionSetup(t, blocks) + productionUse(blocks)))

	out, err := os.ReadFile(filepath.Join(m.root, "out"))
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		`3 of 3 queue managers, samples for`, `ok: protection: ORDERS: protected`, `note: queues: other members have ORDERS`,
		`QM2/ORDERS .* redistribute +done +1 `, `held on 3 of 3 queue managers`, `rules in 1 revision\b`,
	} {
		if !regexp.MustCompile(want).Match(out) {
			t.Errorf("the commands do not print %s:\n%s", want, out)
		}
	}
}
