package main

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/situationd/situationd/ibmmq/mqi/mqitest"
	"github.com/situationd/situationd/internal/cli"
	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/e2e/proctest"
	"github.com/situationd/situationd/internal/e2e/slowtest"
)

// longScripts runs the scripts at full size. Without it they do the same steps with fewer messages and rounds.
var longScripts = flag.Bool("script.long", false, "run scripts in their long form")

var withSlow = flag.Bool("script.slow", proctest.RaceEnabled, "run the slow tests too, with every way to connect")

var previousRelease = flag.String("script.previous", "", "absolute path of the last release's program, for the scripts upgrade*")

// selectSlowTests turns the flags that ask for slow tests into "-run .", unless -run is given.
func selectSlowTests() error {
	flag.Parse()
	asked := *withSlow || *longScripts || *scriptWays != ""
	if !asked || slowtest.Wanted() {
		return nil
	}
	return flag.Set("test.run", ".")
}

// lightRuntimeEnv returns Go runtime settings for the programs that a plain go test starts. They are many and
// short-lived, and would spend a third of their time waking threads and collecting garbage. With the slow
// scripts enabled, programs run with the defaults, as they do for users.
func lightRuntimeEnv() []string {
	if slowtest.Wanted() {
		return nil
	}
	return []string{"GOMAXPROCS=1", "GOGC=400"}
}

// TestMain makes the test binary act as the program and as each of its links, so that scripts can call them.
func TestMain(m *testing.M) {
	// Scripts mostly wait, so run more of them in parallel than there are processors. A flag on the command line
	// is parsed later and overrides this.
	parallel := "8"
	if proctest.RaceEnabled {
		parallel = "2" // with more, the programs starve and their own time limits expire
	}
	if err := flag.Set("test.parallel", parallel); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	// By default the race detector delays the exit of each command by a second.
	if os.Getenv("GORACE") == "" {
		_ = os.Setenv("GORACE", "atexit_sleep_ms=0") // fails for invalid names only
	}
	run := func() {
		applyAuthorities()
		main()
	}
	commands := map[string]func(){"situationd": run, "htpasswd": htpasswd, "amqpclient": amqpClient}
	for link := range cli.Links {
		commands[link] = run
	}
	testscript.Main(cleanupRunner{m}, commands)
}

// TestScript runs the program as users do. Each file in testdata/script is one terminal session.
func TestScript(t *testing.T) {
	t.Parallel()
	testscript.Run(t, scriptParams("testdata/script"))
}

func scriptParams(dir string) testscript.Params {
	return testscript.Params{
		Dir:                 dir,
		RequireExplicitExec: true,
		RequireUniqueNames:  true,
		UpdateScripts:       os.Getenv("UPDATE_SCRIPTS") != "",
		Setup: func(e *testscript.Env) error {
			// Use a short data folder, because a socket path is limited to 107 bytes.
			data, err := os.MkdirTemp("", "sit")
			if err != nil {
				return err
			}
			e.Defer(func() { _ = os.RemoveAll(data) })
			e.Setenv("SITUATIOND_DATA", data)
			e.Setenv("HOME", e.WorkDir)
			e.Vars = append(e.Vars, lightRuntimeEnv()...)
			examples, err := filepath.Abs("../../examples")
			if err != nil {
				return err
			}
			e.Setenv("EXAMPLES", examples)
			e.Setenv("RELEASED", filepath.Join(filepath.Dir(examples), "testdata", "compat", "6e43e69"))
			e.Setenv("PREVIOUS", *previousRelease)
			newProcessSet(e)
			if name := filepath.Base(e.WorkDir); strings.HasPrefix(name, "script-ibm_") && name != "script-ibm_options" {
				return enforceAuthorities(e)
			}
			return setRecordVariables(e)
		},
		Condition: func(name string) (bool, error) {
			switch name {
			case "c23":
				return mqitest.HasCompiler(), nil
			case "long":
				return *longScripts, nil
			case "previous":
				return *previousRelease != "", nil
			case "slow":
				return slowtest.Wanted(), nil
			}
			return false, fmt.Errorf("no condition %q", name)
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"waitfor": waitFor,
			"status":  exitStatus,
			"hangup":  hangUp,
			"remedy":  remedy,
			"api":     callAPI,

			"spawn":    spawn,
			"feed":     feed,
			"slay":     slay,
			"await":    await,
			"lasting":  lasting,
			"settled":  settled,
			"samples":  samples,
			"waitfile": waitFile,
			"waitpage": waitPage,

			"pace":      pace,
			"pager":     pager,
			"ports":     ports,
			"mocks":     mockDaemons,
			"expand":    expand,
			"replace":   replace,
			"capture":   capture,
			"bodies":    bodies,
			"waitlines": waitLines,
			"committed": committed,
			"sameset":   sameSet,
			"beyond":    beyond,
			"issue":     issue,
			"library":   library,
		},
	}
}

// waitFor polls a command until its stdout matches: waitfor [-TIMEOUT] REGEXP COMMAND ARG...
// With ! it waits until stdout does not match. The command's exit status is ignored.
func waitFor(ts *testscript.TestScript, neg bool, args []string) {
	end, args := deadline(ts, args, waitLimit)
	if len(args) < 2 {
		ts.Fatalf("usage: waitfor [-timeout] regexp command args...")
	}
	want, err := regexp.Compile("(?m)" + args[0])
	ts.Check(err)
	pollOutput(ts, end, args[1:], func(out []byte) bool { return want.Match(out) != neg })
}

// committed waits until a queue has no uncommitted get or put: committed [-TIMEOUT] QUEUE QMGR.
// q writes a message before it commits the get. A script that kills q after that line needs this wait, or the
// message may return to the queue.
func committed(ts *testscript.TestScript, neg bool, args []string) {
	end, args := deadline(ts, args, waitLimit)
	if neg || len(args) != 2 {
		ts.Fatalf("usage: committed [-timeout] queue qmgr")
	}
	display := []string{"sh", "-c", `echo "DISPLAY QSTATUS('$0') UNCOM" | runmqsc "$1"`, args[0], args[1]}
	pollOutput(ts, end, display, func(out []byte) bool { return bytes.Contains(out, []byte("UNCOM(NO)")) })
}

// pollOutput repeats a command until accept takes its stdout, and returns that output.
func pollOutput(ts *testscript.TestScript, end time.Time, command []string, accept func([]byte) bool) []byte {
	begin := time.Now()
	for {
		out := observe(ts, command)
		if accept(out) {
			return out
		}
		if time.Now().After(end) {
			ts.Fatalf("after %v the output of %v is\n%s", time.Since(begin), command, out)
		}
		proctest.Backoff(begin)
	}
}

// observe returns the stdout of a polled command, whatever its exit status. The most frequently polled verbs run
// in this process, because thousands of process starts would double the tests' time.
func observe(ts *testscript.TestScript, args []string) []byte {
	cmd := scriptCommand(ts, args)
	if line := strings.Join(args, " "); !pollsInProcess.MatchString(line) {
		out, err := cmd.Output()
		var exit *exec.ExitError
		if err != nil && !errors.As(err, &exit) {
			ts.Fatalf("%s: %v", line, err)
		}
		return out
	}
	args = slices.Clone(args)
	for i := 1; i < len(args); i++ {
		if slices.Contains([]string{"-f", "--data", "--config", "--members", "--http-config"}, args[i-1]) {
			args[i] = ts.MkAbs(args[i])
		}
	}
	var out bytes.Buffer
	cli.Run(context.Background(), args, &cmdutil.Env{Stdin: strings.NewReader(""), Stdout: &out, Stderr: io.Discard, UID: os.Getuid(), Environ: cmd.Env})
	return out.Bytes()
}

var pollsInProcess = regexp.MustCompile(`^(runmqsc|situationd (mqsc|status|actions))\b`)

// exitStatus runs a command and checks its exit status: status CODE COMMAND ARG...
// Later stdout and stderr checks see its output.
func exitStatus(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: status code command args...")
	}
	err := ts.Exec(args[1], args[2:]...)
	got := "0"
	if err != nil {
		var exit *exec.ExitError
		if !errors.As(err, &exit) {
			ts.Fatalf("%v: %v", args[1:], err)
		}
		got = strings.TrimPrefix(exit.Error(), "exit status ")
	}
	if got != args[0] {
		ts.Fatalf("%v: exit status %s, want %s", args[1:], got, args[0])
	}
}

// scriptCommand prepares a command with the script's folder and environment.
func scriptCommand(ts *testscript.TestScript, args []string) *exec.Cmd {
	program := args[0]
	if program == "on" { // only the script's own PATH has it
		program = filepath.Join(ts.Getenv("SITE"), "bin", program)
	}
	path, err := exec.LookPath(program)
	ts.Check(err)
	cmd := exec.Command(path, args[1:]...)
	cmd.Dir, cmd.Env = ts.MkAbs("."), lightRuntimeEnv()
	for _, name := range []string{"PATH", "HOME", "SITUATIOND_DATA", "SITUATIOND_CONFIG_DIR", "TMPDIR", "GORACE", "SITE", "PROGRAM", authoritiesVariable} {
		cmd.Env = append(cmd.Env, name+"="+ts.Getenv(name))
	}
	return cmd
}

// hangUp sends SIGHUP to the process whose id is in a file: hangup FILE.
func hangUp(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: hangup file")
	}
	pid, err := strconv.Atoi(strings.TrimSpace(ts.ReadFile(args[0])))
	ts.Check(err)
	process, err := os.FindProcess(pid)
	ts.Check(err)
	ts.Check(process.Signal(syscall.SIGHUP))
}
