package main

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"golang.org/x/crypto/bcrypt"

	"github.com/situationd/situationd/ibmmq/mqi/mqitest"
	"github.com/situationd/situationd/internal/e2e/slowtest"
)

// htpasswd stands in for htpasswd -niBC COST USER, which few hosts have.
func htpasswd() {
	password, err := io.ReadAll(os.Stdin)
	if err != nil {
		panic(err)
	}
	hash, err := bcrypt.GenerateFromPassword(bytes.TrimSpace(password), bcrypt.MinCost)
	if err != nil {
		panic(err)
	}
	fmt.Printf("%s:%s\n\n", os.Args[len(os.Args)-1], hash)
}

// ibmExampleCluster is a script that starts the cluster that the README expects. It defines the function on,
// which switches to one of the hosts. Each host has its own folders, with the package installed.
const ibmExampleCluster = `
top=$MANUAL_ROOT
for n in 1 2 3; do
	case $n in 1) port=@1414;; 2) port=@1415;; 3) port=@1416;; esac
	role="ALTER QMGR REPOS(C1)"
	[ $n = 1 ] || role="DEFINE CHANNEL(C1.QM1) CHLTYPE(CLUSSDR) CONNAME('127.0.0.1(@1414)') CLUSTER(C1) SHORTTMR(1)"
	printf '%s\n' "DEFINE CHANNEL(C1.QM$n) CHLTYPE(CLUSRCVR) CONNAME('127.0.0.1($port)') CLUSTER(C1)" "$role" >qm$n.mqsc
	SITUATIOND_DATA=$top/mq situationd strmqm QM$n --create --listen 127.0.0.1:$port --mqsc qm$n.mqsc >qm$n.log 2>&1 &
	until grep -qs ^ready qm$n.log; do sleep 0.1; done
	mkdir -p mq$n/host/etc/situationd mq$n/host/etc/systemd/system
	cp $PACKAGING/etc/* mq$n/host/etc/situationd
	ln -s $top/host/run mq$n/host/run
	sed -n 's|^ExecStart=/usr/bin/\(.*\) /etc|ExecStart=\1 '$top/mq$n'/host/etc|p' $PACKAGING/systemd/situationd.service >mq$n/host/etc/systemd/system/situationd.service
done
on() { export MANUAL_ROOT=$top/$1 SITUATIOND_DATA=$top/$1/data MQSTANDIN_QMGRS=$top/mq/qmgrs SITUATIOND_PRINCIPAL=sitd SITUATIOND_CONFIG_DIR=$top/$1/host/etc/situationd; }
chgrp() { [ $1 = situationd ] && [ -f $2 ]; }
scp() { local to=${@: -1}; cp "${@:1:$#-1}" $top/${to%%:*}/host${to#*:}; }
systemctl() {
	MQSTANDIN_USER=$(cat $MANUAL_ROOT/login) command systemctl "$@"
	mv $top/host/run/situationd.pid $top/host/run/$QMGR.pid
	mv $top/host/run/situationd.log $top/$QMGR.log
}
cd examples/ibm-mq
`

// A user who follows examples/ibm-mq gets messages moved. The test runs on the stand-in for IBM's library, and
// changes only hosts, ports and paths.
func TestExample_IBMMQ(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	mqitest.NeedCompiler(t)
	if _, err := exec.LookPath("openssl"); err != nil {
		t.Skip(err)
	}
	library, helper, err := standIn.Make()
	if err != nil {
		t.Fatal(err)
	}
	var alerted atomic.Bool
	alertmanager := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if body, err := io.ReadAll(r.Body); err == nil && strings.Contains(string(body), `"queue":"APP.TRIAL"`) {
			alerted.Store(true)
		}
	}))
	defer alertmanager.Close()
	here, err := filepath.Abs(".")
	if err != nil {
		t.Fatal(err)
	}
	m, steps, byHand := newManual(t), readSteps(t, "examples/ibm-mq/README.md"), readSteps(t, "docs/by-hand.md")
	m.choosePorts("@1414", "@1415", "@1416", "@mq1", "@mq2", "@mq3")
	script := fmt.Sprintf("PACKAGING=%q STANDINS=%q\n", here+"/../../packaging", here+"/testdata/ibm-mq") +
		"cp $STANDINS/chpasswd " + m.bin + "\n" + ibmExampleCluster +
		fmt.Sprintf("cp %q/* .\n", here+"/../../examples/ibm-mq") +
		"sed -i 's|mq1.example.com:9420|127.0.0.1:@mq1|; s|mq2.example.com:9420|127.0.0.1:@mq2|; s|mq3.example.com:9420|127.0.0.1:@mq3|' members.yaml\n" +
		fmt.Sprintf("sed -i 's|http://monitor.example.com:9093|%s|; s|mqi: {|&library: %s, helper: %s, |' situationd.yaml\n", alertmanager.URL, library, helper) +
		"on mq1\n" + steps.take(t, "Adapt the files") + byHand.take(t, "1. Make the logins") + "cd $top/examples/ibm-mq\n"
	setUp := steps.take(t, "Set up each host") + byHand.take(t, "3. Start the daemons")
	for _, n := range []string{"1", "2", "3"} {
		script += "on mq" + n + "\nsed -i 's|listen: \"[^\"]*\"|listen: \"127.0.0.1:@mq" + n + "\"|' $SITUATIOND_CONFIG_DIR/situationd.yaml\n" +
			strings.Replace(setUp, "QMGR=QM1", "QMGR=QM"+n, 1)
	}
	script += "on mq2\n" + strings.TrimSpace(steps.take(t, "See messages move")) + " >$top/read &\n" +
		"until [ $(grep -s '^order from' $top/read | sort -u | wc -l) = 3 ]; do sleep 0.2; done\n" +
		"on mq1\nuntil situationd actions -o jsonl | grep '\"moved\":1' >/dev/null; do sleep 0.2; done\n" +
		steps.take(t, "Look at the result")
	steps.requireAllTaken(t)
	m.run(m.ports.Replace(script))

	out, err := os.ReadFile(filepath.Join(m.root, "out"))
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{`APP.TRIAL: unprotected \(no spare reader\)`, `ok: peer: .*is the daemon of QM2`, `ok: peer: .*is the daemon of QM3`, `3 of 3 queue managers answer.* 2 instances are lowered`} {
		if !regexp.MustCompile(want).Match(out) {
			t.Errorf("the commands do not print %s:\n%s", want, out)
		}
	}
	if !alerted.Load() {
		t.Error("the Alertmanager got no alert about the queue")
	}
}
