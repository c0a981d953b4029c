package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/e2e/slowtest"
)

// runWithDocker runs a script in a copy of examples/docker, where docker is a shell script. It returns the output.
func runWithDocker(t *testing.T, docker, script string) string {
	t.Helper()
	dir := t.TempDir()
	// The shell writes the programs: a file that this process has open for writing could not be run by its children.
	const prepare = `cp -p ../../examples/docker/*.{sh,awk} "$1" && cd "$1" && printf '#!/bin/sh\n%s\n' "$2" >docker && chmod +x docker || exit
`
	cmd := exec.CommandContext(t.Context(), "bash", "-c", prepare+script, "bash", dir, docker)
	cmd.Env = append(os.Environ(), "PATH="+dir+string(filepath.ListSeparator)+os.Getenv("PATH"), "LICENSE=accept")
	out, err := cmd.CombinedOutput()
	t.Logf("%s", out)
	if err != nil {
		t.Fatal(err)
	}
	return string(out)
}

func TestDockerTrial_ContinuesAfterFailedSteps(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	out := runWithDocker(t, `case $* in
*version | *build | *down*) ;;
*"situationd accept"*) echo "passed: suspending and resuming"; echo "1 passed, 0 failed, 0 skipped" ;;
*run\ --rm*) printf '\nthe-password-of-admin\n' ;;
*logs*) printf 'harmless\nlogin the-password-of-admin\n' ;;
*) echo "no such container" >&2; exit 1 ;;
esac`, `./trial.sh; echo "exit $?"; cat report/logs/d1.log; ! grep -r the-password report`)
	for name := range strings.FieldsSeq(`start protect healthy dead-reader reader-returns hanging-reader reader-wakes
		restart-qmgr restart-daemon drain undo messages suspend-authority mutual-tls logs secrets as-mqm/start`) {
		matchesAll(t, out, `\| `+name+` +\| FAILED \| +\d+ \| \w`)
	}
	matchesAll(t, out, `\| accept-local +\| passed`, `\| accept-client +\| passed`, `as-mqm/remove +\| passed.*\nexit 1\nharmless\n$`)
}

func TestDockerTrial_EndsAHangingStep(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	out := runWithDocker(t, `[ "$*" != "compose restart d3" ] || sleep 600; exit 1`, `STEP_LIMIT=1 ./trial.sh; echo "exit $?"`)
	matchesAll(t, out, `restart-daemon +\| FAILED .* timed out`, `\| remove .*\nexit 1`)
}

func TestDockerTrial_CleansUpAfterAnInterrupt(t *testing.T) {
	t.Parallel()
	out := runWithDocker(t, `[ "$2" != up ] || { echo >started; sleep 600; }`,
		`mkfifo started; ./trial.sh & read -r <started; kill $!; wait $!; echo "exit $?"`)
	matchesAll(t, out, `\| start +\| FAILED.*\n\| logs `, `\| remove +\| passed.*\n\| interrupted .*\nexit 1`)
}

func TestDockerTrial_NeedsTheLicence(t *testing.T) {
	t.Parallel()
	matchesAll(t, runWithDocker(t, "exit 1", `LICENSE=view ./trial.sh; echo "exit $?"; [ ! -e report ]`), `LICENSE=accept.*\nexit 2`)
}

func TestDockerTrial_ComparesSentWithReceived(t *testing.T) {
	t.Parallel()
	const (
		sent     = "sender 2027-01-01T23:59:58Z 2027-01-01T23:59:58.1Z\n"
		received = "reader2 2027-01-01T23:59:58Z 2027-01-02T00:00:09.1Z\n"
	)
	for _, c := range []struct{ lines, from, want string }{
		{sent + received, "", `1 sent, 0 not received, 0 received twice, longest wait 11 s\nexit 0`},
		{sent, "", `1 not received.*\nexit 1`},
		{sent + received + received, "", `1 received twice.*\nexit 1`},
		{sent + received, "2027-01-01T23:59:58Z", `0 sent.*\nexit 1`},
	} {
		script := `printf '` + c.lines + `' | awk -v from=` + c.from + ` -v to=2027-02 -v allowed=0 -f tally.awk; echo "exit $?"`
		matchesAll(t, runWithDocker(t, "exit 1", script), c.want)
	}
}
