package main

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"
)

func TestManifests_ASidecarNeverStopsItsQueueManager(t *testing.T) {
	t.Parallel()
	for _, manifest := range sidecarManifests {
		pod := podOf(t, manifest)
		for _, c := range pod.Init {
			if c.Name != "mq-library" {
				t.Fatalf("%s: the queue manager waits for %s", manifest, c.Name)
			}
			if err := exec.Command("/bin/sh", "-c", "cd() { false; }; chmod() { false; }; "+c.Command[2]).Run(); err != nil {
				t.Errorf("%s: a failed copy stops the pod: %v", manifest, err)
			}
		}
		daemon := pod.daemon()
		hasProbe := daemon.Startup != nil || daemon.Readiness != nil || daemon.Liveness != nil
		if daemon.Name != "situationd" || hasProbe {
			t.Errorf("%s: container %s must be situationd, and no probe may make the pod unready", manifest, daemon.Name)
		}
	}
}

// troubledDaemon replaces situationd. Its first start fails, its second ends with 0, and its third hangs.
// The fourth fails only every other health check, and stops the container after the eighth.
const troubledDaemon = `#!/bin/sh
count() { echo >>$1; wc -l <$1; }
if [ $1 = healthcheck ]; then
	[ -e healthy ] || exit 1
	checks=$(count checks)
	[ $checks != 8 ] || kill -TERM $(cat healthy)
	exit $((checks % 2))
fi
case $(count starts) in
1) echo fails; exit 1 ;;
2) echo ends; exit 0 ;;
3) echo hangs; : >running; exec /bin/sleep 600 ;;
esac
trap 'echo stops; kill $!; exit' TERM
/bin/sleep 600 &
echo runs
echo $PPID >healthy
: >running
wait
`

// quickSleep replaces sleep. Only the pause before a health check waits, until a daemon stays.
const quickSleep = `#!/bin/sh
if [ $1 = 10 ]; then
	rm -f running
	exit
fi
until [ -e running ]; do /bin/sleep 0.01; done
`

// This test is not parallel: a fork in another test could keep its new scripts open for writing.
func TestManifests_ASidecarRestartsItsDaemonUntilSIGTERM(t *testing.T) {
	for _, manifest := range sidecarManifests {
		dir := t.TempDir()
		err := errors.Join(
			os.WriteFile(dir+"/situationd", []byte(troubledDaemon), 0o755),
			os.WriteFile(dir+"/sleep", []byte(quickSleep), 0o755))
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		t.Cleanup(cancel)
		command := podOf(t, manifest).daemon().Command
		cmd := exec.CommandContext(ctx, command[0], command[1:]...)
		cmd.Dir = dir
		cmd.Env = []string{"PATH=" + dir + ":/usr/bin:/bin"}
		cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
		cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
		out, err := cmd.Output()
		const want = "fails ends hangs runs stops"
		if got := strings.Join(strings.Fields(string(out)), " "); got != want || ctx.Err() != nil {
			t.Errorf("%s: the daemon %q (%v), want %q", manifest, got, err, want)
		}
	}
}
