package killtest

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/situationd/situationd/internal/e2e/proctest"
	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/e2e/testdir"
)

// daemonUID is the user id of the daemon. The user need not exist.
const daemonUID = 54321

// filesOwnedByRoot lists the files under dir that root owns.
func filesOwnedByRoot(t *testing.T, dir string) (list []string) {
	t.Helper()
	err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		info, err := d.Info()
		if err != nil {
			return err
		}
		if st, ok := info.Sys().(*syscall.Stat_t); ok && st.Uid == 0 {
			list = append(list, path)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return list
}

// Root reverts the changes of a dead daemon that ran as another user. This starts the queue manager and writes a
// journal and an owner token. The daemon's user must still be able to use all these files.
func TestOwner_RootRevertsForADeadDaemon_FilesStayTheDaemons(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	if os.Geteuid() != 0 {
		t.Skip("only root can run a daemon as another user")
	}
	data := testdir.Short(t)
	write := func(name, text string) string {
		path := filepath.Join(data, name)
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		return path
	}
	write("qm.mqsc", "ALTER QMGR REPOS(C1)\nDEFINE CHANNEL(TO.QM9) CHLTYPE(CLUSRCVR) CONNAME('127.0.0.1(9)') CLUSTER(C1)\nDEFINE QLOCAL(Q) CLUSTER(C1)\n")
	write("rules.yaml", "version: 3\ndefaults: {sample: 100ms, for: 1 sample}\nsituations:\n  - {name: S, watch: {queue: Q}, formula: IPPROCS == 0, actions: [{put: DISABLED, allow_last: true}]}\n")
	file := write("d.yaml", fmt.Sprintf("queue_manager: {name: QM9, connect: hosted, hosted: {listen: none, mqsc: [qm.mqsc]}}\nrules: [rules.yaml]\ndata: %q\nstartup_grace: 0s\n", data))
	for _, dir := range []string{data, program.Bin(t)} {
		if err := os.Chmod(dir, 0o755); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Chown(data, daemonUID, daemonUID); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"qm.mqsc", "rules.yaml", "d.yaml"} {
		if err := os.Chown(filepath.Join(data, name), daemonUID, daemonUID); err != nil {
			t.Fatal(err)
		}
	}
	run := func() *proctest.Process {
		cmd := program.Command(t, data, "situationd", "run", "--config", file)
		cmd.SysProcAttr.Credential = &syscall.Credential{Uid: daemonUID, Gid: daemonUID}
		return proctest.Spawn(t, cmd)
	}
	ask := func(args ...string) proctest.Outcome {
		return proctest.Do(t, program.Command(t, data, "situationd", args...), "")
	}
	lowered := func(want string) {
		t.Helper()
		proctest.WaitFor(t, "lowered: "+want, func() (bool, error) {
			out := ask("lowered", "--qmgr", "QM9")
			return okOrOutput(strings.Contains(out.Stdout, want), out)
		})
	}
	daemon := run()
	lowered("PUT(DISABLED)")
	daemon.Kill()
	// A crash at the wrong moment can leave these files missing.
	for _, name := range []string{"actions.jsonl", "owner"} {
		if err := os.Remove(filepath.Join(data, "daemon", "QM9", name)); err != nil {
			t.Fatal(err)
		}
	}
	lowered("PUT(DISABLED)")
	if out := ask("revert", "--all", "--qmgr", "QM9"); out.Exit != 0 {
		t.Fatalf("revert: %+v", out)
	}
	lowered("nothing is lowered")
	if left := filesOwnedByRoot(t, data); len(left) > 0 {
		t.Errorf("files owned by root: %v", left)
	}
	journal, err := os.ReadFile(filepath.Join(data, "daemon", "QM9", "actions.jsonl"))
	if err != nil || !strings.Contains(string(journal), `"by":"root"`) {
		t.Errorf("the journal does not record root as the user: %v\n%s", err, journal)
	}
	daemon = run()
	proctest.WaitFor(t, "the daemon at work again", func() (bool, error) {
		out := ask("status", "--qmgr", "QM9", "-o", "json")
		return okOrOutput(strings.Contains(strings.ReplaceAll(out.Stdout, " ", ""), `"ready":true`), out)
	})
	daemon.Stop(t)
}

// Root tries the daemon in the service's folder. The service starts afterwards, or else after the printed chown.
func TestOwner_RootRunsTheDaemon_TheServiceStillStarts(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	if os.Geteuid() != 0 {
		t.Skip("only root can run a daemon as another user")
	}
	const mqm = 54399
	etc := testdir.Short(t)
	data, file, rules := filepath.Join(etc, "data"), filepath.Join(etc, "d.yaml"), filepath.Join(etc, "rules.yaml")
	must := func(errs ...error) {
		t.Helper()
		if err := errors.Join(errs...); err != nil {
			t.Fatal(err)
		}
	}
	must(os.Chmod(etc, 0o755), os.Chmod(program.Bin(t), 0o755), os.Mkdir(data, 0o750), os.Chown(data, daemonUID, daemonUID),
		os.WriteFile(file, []byte("queue_manager: {name: QM9, connect: hosted, hosted: {listen: none}}\nrules: [rules.yaml]\nstartup_grace: 0s\n"), 0o600),
		os.WriteFile(rules, []byte("version: 3\nsituations:\n  - {name: S, watch: {qmgr: '*'}, formula: STATUS == 'DOWN', alert: {summary: down}}\n"), 0o600))
	root, service := &syscall.Credential{Groups: []uint32{mqm}}, &syscall.Credential{Uid: daemonUID, Gid: daemonUID}
	as := func(user *syscall.Credential, args ...string) *exec.Cmd {
		cmd := program.Command(t, data, "situationd", append(args, "--config", file)...)
		cmd.SysProcAttr.Credential = user
		return cmd
	}
	start := func(run *exec.Cmd) *proctest.Process {
		daemon := proctest.Spawn(t, run)
		proctest.WaitFor(t, "a ready daemon", func() (bool, error) {
			out := proctest.Do(t, as(root, "healthcheck", "--ready"), "")
			return okOrOutput(out.Exit == 0, out)
		})
		return daemon
	}

	run := as(root, "run") // only root can read the files so far
	daemon := start(run)
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", run.Process.Pid))
	if !strings.Contains(string(status), fmt.Sprint("Groups:\t", mqm)) {
		t.Errorf("the daemon has lost its group: %s%v", status, err)
	}
	if out := proctest.Do(t, as(root, "hold", "Q", "--for", "1h", "--reason", "a later file"), ""); out.Exit != 0 {
		t.Fatalf("hold: %+v", out)
	}
	proctest.WaitFor(t, "no file of root", func() (bool, error) {
		out, err := exec.CommandContext(t.Context(), "find", data, "-uid", "0").CombinedOutput()
		return okOrOutput(err == nil && len(out) == 0, proctest.Outcome{Stdout: string(out)})
	})
	daemon.Kill()
	start(as(root, "run")).Stop(t)
	if left := filesOwnedByRoot(t, data); len(left) > 0 {
		t.Errorf("files owned by root: %v", left)
	}
	must(os.Chmod(file, 0o644), os.Chmod(rules, 0o644))
	start(as(service, "run")).Stop(t)

	// An earlier release has left root's files.
	must(os.Chown(filepath.Join(data, "daemon/QM9/state.db"), 0, 0), os.Chown(filepath.Join(data, "qmgrs"), 0, 0))
	refusal := proctest.Do(t, as(service, "run"), "")
	chown := regexp.MustCompile(`chown .*`).FindString(refusal.Stderr)
	if refusal.Exit != 5 || chown == "" {
		t.Fatalf("run: %+v", refusal)
	}
	for _, user := range []*syscall.Credential{root, service} {
		out := proctest.Do(t, as(user, "doctor"), "")
		if !regexp.MustCompile(`missing: data folder: .*` + regexp.QuoteMeta(chown)).MatchString(out.Stdout) {
			t.Errorf("doctor as %d: %+v", user.Uid, out)
		}
	}
	must(exec.CommandContext(t.Context(), "sh", "-c", chown).Run())
	start(as(service, "run")).Stop(t)
}

// okOrOutput returns the result for a WaitFor condition, with the command's output as the error if ok is false.
func okOrOutput(ok bool, out proctest.Outcome) (bool, error) {
	if ok {
		return true, nil
	}
	return false, fmt.Errorf("%+v", out)
}
