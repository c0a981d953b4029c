package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"time"

	"github.com/rogpeppe/go-internal/testscript"
)

// procedureLimit ends a hanging step. It is longer than waitLimit, because each script has six or more servers.
var procedureLimit = flag.Duration("procedures.limit", 3*time.Minute, "the longest wait of a procedure's step")

// procedure is the state of one script. Member N is the queue manager QMN on the host mqN. Its listener has the
// port $PN, and its daemon $HN. The script sees the host's root as the folder mqN.
type procedure struct {
	dir     string // $SITE, which has the hosts and the queue managers; the script's folder is too long for sockets
	section string // the text of the chosen section
	sent    int    // the number of the last message

	readers map[string]queueInstance // by the name of the process
}

// queueInstance is a queue on one queue manager.
type queueInstance struct{ queue, qmgr string }

type procedureKey struct{}

func newProcedure(e *testscript.Env) error {
	p := &procedure{dir: e.Getenv("SITUATIOND_DATA"), readers: map[string]queueInstance{}}
	e.Values[procedureKey{}] = p
	program, err := exec.LookPath("situationd")
	if err != nil {
		return err
	}
	bin := filepath.Join(p.dir, "bin")
	e.Setenv("SITE", p.dir)
	e.Setenv("PROGRAM", program)
	e.Setenv("PATH", bin+":"+e.Getenv("PATH"))
	// Other processes write the programs. A file that this one has open during a fork could not be run.
	if err := exec.Command("cp", "-R", filepath.Join(proceduresDir, "bin"), bin).Run(); err != nil {
		return err
	}
	for _, name := range []string{"runmqsc", "runmqdlq", "dspmq", "endmqm", "q"} {
		if err := os.Symlink("mq", filepath.Join(bin, "host", name)); err != nil {
			return err
		}
	}
	if err := os.Mkdir(filepath.Join(e.WorkDir, "received"), 0o700); err != nil {
		return err
	}
	if err := os.WriteFile(filepath.Join(e.WorkDir, "sent"), nil, 0o600); err != nil {
		return err
	}
	return p.startJanitor(e)
}

func procedureOf(ts *testscript.TestScript) *procedure {
	p, ok := ts.Value(procedureKey{}).(*procedure)
	if !ok {
		ts.Fatalf("this script is no procedure")
	}
	return p
}

func (p *procedure) root(n string) string { return filepath.Join(p.dir, "mq"+n) }

// startJanitor starts a process that kills the daemons when its input ends. That also happens if this one is killed.
func (p *procedure) startJanitor(e *testscript.Env) error {
	janitor := exec.Command("sh", "-c", `read -r _; exec "$0"/bin/power-off "$0"/mq[0-9]`, p.dir)
	janitor.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // survives Ctrl-C
	input, err := janitor.StdinPipe()
	if err != nil {
		return err
	}
	if err := janitor.Start(); err != nil {
		return err
	}
	e.Defer(func() {
		if err := errors.Join(input.Close(), janitor.Wait()); err != nil {
			e.T().Log("stop the daemons: ", err)
		}
		if t, ok := e.T().(interface{ Failed() bool }); ok && t.Failed() {
			p.showLogs(e.T())
		}
	})
	return nil
}

func (p *procedure) showLogs(t testscript.T) {
	names, _ := filepath.Glob(filepath.Join(p.root("[0-9]"), "run/situationd.log")) // fails for a wrong pattern only
	for _, name := range names {
		log, err := os.ReadFile(name)
		t.Log(fmt.Sprintf("%s (%v):\n%s", name, err, log[max(0, len(log)-3000):]))
	}
}

// siteCommand does what cluster does, and then sets up the hosts with init: site [FLAG OF INIT...].
// mq1 is the first host. The daemons run afterwards.
func siteCommand(ts *testscript.TestScript, neg bool, args []string) {
	clusterCommand(ts, neg, nil)
	first := []string{"1", "situationd", "init", "--yes", "--alertmanager", ts.Getenv("ALERTS")}
	for _, n := range []string{"1", "2", "3"} {
		first = append(first, "--member", "QM"+n+"=127.0.0.1:"+ts.Getenv("H"+n))
	}
	onCommand(ts, false, append(first, args...))
	for _, n := range []string{"2", "3"} {
		onCommand(ts, false, []string{n, "situationd", "init", "--yes", "--from", "../mq1/site.tar"})
	}
	waitUpToLimit(ts, `^3 of 3 `, "on", "1", "situationd", "status", "--site", "--all")
}

// clusterCommand starts the members 1, 2 and 3, and a mock Alertmanager at $ALERTS that writes the file alerts.
// QM1 is the full repository, and the senders use it.
func clusterCommand(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) > 0 {
		ts.Fatalf("usage: cluster")
	}
	pager(ts, false, []string{"alerts"})
	memberCommand(ts, false, []string{"1", "2", "3"})
}

const memberMQSC = `ALTER QMGR DEADQ(SYSTEM.DEAD.LETTER.QUEUE)
DEFINE CHANNEL(TO.QM%[1]s) CHLTYPE(CLUSRCVR) CONNAME('127.0.0.1(%[2]s)') CLUSTER(C1) SHORTTMR(1) SHORTRTY(999)
`

// memberCommand creates queue managers in the cluster C1, each with a new host: member N...
// All but QM1 have the cluster queue DCQ1, and then run the script's file queues.mqsc if it has one.
func memberCommand(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) == 0 {
		ts.Fatalf("usage: member n...")
	}
	for _, n := range args {
		ports(ts, false, []string{"P" + n, "H" + n})
		hostCommand(ts, false, []string{n})
		text := fmt.Sprintf(memberMQSC, n, ts.Getenv("P"+n))
		if n == "1" {
			text += "ALTER QMGR REPOS(C1)\n"
		} else {
			text += fmt.Sprintf("DEFINE CHANNEL(TO.QM1) CHLTYPE(CLUSSDR) CONNAME('127.0.0.1(%s)') CLUSTER(C1) SHORTTMR(1) SHORTRTY(999)\n", ts.Getenv("P1"))
			text += "DEFINE QLOCAL(DCQ1) CLUSTER(C1) DEFPSIST(YES) DEFBIND(NOTFIXED)\n"
			queues, _ := os.ReadFile(ts.MkAbs("queues.mqsc")) // optional
			text += string(queues)
		}
		ts.Check(os.WriteFile(ts.MkAbs("qm"+n+".mqsc"), []byte(text), 0o600))
		qmgrCommand(ts, false, []string{n, "--create", "--mqsc", "qm" + n + ".mqsc"})
	}
	for _, n := range args {
		if n != "1" {
			waitUpToLimit(ts, `CLUSQMGR\(QM`+n+`\)`, "sh", "-c", "echo 'DISPLAY QCLUSTER(DCQ1) CLUSQMGR' | runmqsc QM1")
		}
	}
}

// qmgrCommand starts a member's queue manager as the process qmN: qmgr N [FLAG OF STRMQM...].
func qmgrCommand(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) == 0 {
		ts.Fatalf("usage: qmgr n [flag...]")
	}
	n := args[0]
	spawn(ts, false, append([]string{"qm" + n, "situationd", "strmqm", "QM" + n, "--listen", "127.0.0.1:" + ts.Getenv("P"+n)}, args[1:]...))
	waitFile(ts, false, []string{"-" + procedureLimit.String(), "^ready ", "qm" + n + ".out"})
}

// hostCommand makes a host on which IBM MQ and the package are installed, and init has not run: host N.
// An earlier host of that number is lost with its daemon and files. Its queue manager keeps running.
func hostCommand(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: host n")
	}
	library(ts, false, nil)
	p := procedureOf(ts)
	n := args[0]
	root := p.root(n)
	ts.Check(ts.Exec("power-off", root))
	ts.Check(os.RemoveAll(root))
	ts.Check(os.RemoveAll(ts.MkAbs("mq" + n)))
	for _, dir := range []string{"opt/mqm/bin", "opt/mqm/lib64", "usr/libexec/situationd", "var/lib/situationd", "backup", "run"} {
		ts.Check(os.MkdirAll(filepath.Join(root, dir), 0o755))
	}
	ts.Check(os.Symlink(root, ts.MkAbs("mq"+n)))
	ts.Check(os.Symlink(ts.Getenv("LIBRARY"), filepath.Join(root, "opt/mqm/lib64/libmqm_r.so")))
	ts.Check(os.Symlink(ts.Getenv("HELPER"), filepath.Join(root, "usr/libexec/situationd/situationd-mqi")))
	programs := map[string]string{
		"dspmq":   fmt.Sprintf("echo 'QMNAME(QM%s) STATUS(RUNNING) INSTPATH(%s/opt/mqm)'", n, root),
		"runmqsc": fmt.Sprintf(`SITUATIOND_DATA=%s exec %s mqsc "$@"`, p.dir, ts.Getenv("PROGRAM")),
	}
	for name, line := range programs {
		ts.Check(ts.Exec("sh", "-c", `printf '#!/bin/sh\n%s\n' "$1" >"$0" && chmod 755 "$0"`, filepath.Join(root, "opt/mqm/bin", name), line))
	}
}

// onCommand runs a command on a host: on N COMMAND ARG... With ! it must fail.
// on is also a program, for waitfor, status and spawn. Its stand-ins are in testdata/procedures/bin.
func onCommand(ts *testscript.TestScript, neg bool, args []string) {
	if err := ts.Exec("on", args...); (err != nil) != neg {
		ts.Fatalf("on %s: unexpected result: %v", strings.Join(args, " "), err)
	}
}

// mqscCommand runs a command that must succeed on a member's queue manager: mqsc N COMMAND.
func mqscCommand(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 {
		ts.Fatalf("usage: mqsc n command")
	}
	ts.Check(ts.Exec("sh", "-c", `printf '%s\n' "$1" | runmqsc "$0"`, "QM"+args[0], args[1]))
}

// protectCommand runs protect on the first host, once the daemons know the instances on QM2 and QM3:
// protect QUEUE [FLAG...]. It waits until both have loaded the rule.
func protectCommand(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) == 0 {
		ts.Fatalf("usage: protect queue [flag...]")
	}
	waitUpToLimit(ts, `(?s)QM2.*QM3`, "on", "1", "situationd", "protect", args[0], "--dry-run")
	onCommand(ts, false, append([]string{"1", "situationd", "protect", "--yes"}, args...))
	for _, n := range []string{"2", "3"} {
		waitUpToLimit(ts, `"situation": *"`+regexp.QuoteMeta(args[0])+`\.idle"`, "on", n, "situationd", "status", "-o", "json")
	}
}

func waitUpToLimit(ts *testscript.TestScript, pattern string, command ...string) {
	waitFor(ts, false, append([]string{"-" + procedureLimit.String(), pattern}, command...))
}
