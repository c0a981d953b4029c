package runmqsc

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/internal/util/capture"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
)

const (
	// defaultTimeout is the time limit of one process.
	defaultTimeout = 30 * time.Second
	// maxOutput bounds the output of one process. A record of a queue has about 500 bytes, so this is enough
	// for more than 200,000 queues.
	maxOutput = 128 << 20
	maxStderr = 4 << 10
	// maxCommands and maxSamples bound the processes that run at one time. Together they do not
	// exceed the ten logins that sshd accepts at once by default.
	maxCommands = 7
	maxSamples  = 3
)

// Options configure a Runner.
type Options struct {
	// Command is the command line that runs runmqsc; the name of the queue manager is appended. Empty
	// means runmqsc -e.
	Command []string
	QMgr    string
	// Via is a local queue manager that forwards the commands to the command server of QMgr (runmqsc
	// -w). It is empty for a local QMgr.
	Via string
	// Timeout is the time limit of one process, 0 for 30 seconds.
	Timeout time.Duration
}

// Runner runs MQSC commands through runmqsc. It is safe for concurrent use.
type Runner struct {
	args      []string
	qmgr      string
	forwarded bool // through another queue manager
	timeout   time.Duration
	env       []string
	// Each running process holds a token in one of these semaphores. Samples and the daemon's namelists use
	// sampleSlots, so that many slow changes cannot block sampling or the renewal of the lease.
	commandSlots, sampleSlots chan struct{}
}

// New makes a Runner. No process is started before Run.
func New(o Options) *Runner {
	r := &Runner{args: slices.Clone(o.Command), qmgr: o.QMgr, forwarded: o.Via != "", timeout: o.Timeout, env: environment(os.Environ())}
	r.commandSlots, r.sampleSlots = make(chan struct{}, maxCommands), make(chan struct{}, maxSamples)
	if len(r.args) == 0 {
		r.args = []string{"runmqsc", "-e"}
	}
	if r.timeout <= 0 {
		r.timeout = defaultTimeout
	}
	if o.Via != "" {
		// runmqsc waits this long for each reply; the process itself has the same limit.
		r.args = append(r.args, "-w", strconv.Itoa(max(1, int(r.timeout/time.Second))), "-m", o.Via)
	}
	r.args = append(r.args, o.QMgr)
	return r
}

// environment returns this process's environment, changed to select English messages and no prompt.
// runmqsc would print a prompt into its output.
func environment(base []string) []string {
	out := slices.DeleteFunc(slices.Clone(base), func(v string) bool {
		name, _, _ := strings.Cut(v, "=")
		return name == "MQPROMPT" || name == "LANG" || name == "LANGUAGE" || strings.HasPrefix(name, "LC_")
	})
	return append(out, "LC_ALL=C", "LANG=C")
}

// Close does nothing, because every process ends with its call.
func (r *Runner) Close(context.Context) error { return nil }

// Abilities returns none, because runmqsc only runs commands.
func (*Runner) Abilities() ibmmq.Abilities { return ibmmq.Abilities{} }

// Run implements ibmmq.Runner.
func (r *Runner) Run(ctx context.Context, cmds []*mqsc.Command) ([]mqsc.Result, error) {
	slots := r.commandSlots
	if len(cmds) > 1 || (len(cmds) == 1 && cmds[0].Noun == "NAMELIST") {
		slots = r.sampleSlots
	}
	select {
	case slots <- struct{}{}:
		defer func() { <-slots }()
	case <-ctx.Done():
		return nil, fmt.Errorf("%s %s: waiting for other commands to end: %w", r.args[0], r.qmgr, ctx.Err())
	}
	results := make([]mqsc.Result, 0, len(cmds))
	for len(cmds) > 0 {
		n := 0
		for n < len(cmds) && cmds[n].Verb == "DISPLAY" {
			n++
		}
		var (
			got []mqsc.Result
			err error
		)
		if n > 0 {
			got, err = r.runDisplays(ctx, cmds[:n])
		} else {
			n = 1
			got, err = r.runChange(ctx, cmds[0])
		}
		results = append(results, got...)
		if err != nil {
			return results, err
		}
		cmds = cmds[n:]
	}
	return results, nil
}

// runDisplays runs DISPLAY commands in one process. It puts a marker before the first command and after
// each one, because output without echo does not show where an answer begins and ends.
func (r *Runner) runDisplays(ctx context.Context, cmds []*mqsc.Command) ([]mqsc.Result, error) {
	var script strings.Builder
	script.WriteString(marker + "\n")
	for _, cmd := range cmds {
		if err := writeCommand(&script, cmd.Text); err != nil {
			return nil, err
		}
		script.WriteString(marker + "\n")
	}
	output, err := r.runScript(ctx, script.String())
	if err != nil {
		return nil, err
	}
	results, rest := splitAtMarkers(parse(output.stdout), len(cmds))
	if len(results) < len(cmds) {
		return results, r.detectStandby(ctx, r.unansweredError(output, rest))
	}
	return results, nil
}

// runChange runs one command that changes something.
func (r *Runner) runChange(ctx context.Context, cmd *mqsc.Command) ([]mqsc.Result, error) {
	var script strings.Builder
	script.WriteString(marker + "\n")
	if err := writeCommand(&script, cmd.Text); err != nil {
		return nil, err
	}
	output, err := r.runScript(ctx, script.String())
	if err != nil {
		return nil, err
	}
	responses, begun := skipToFirstMarker(parse(output.stdout))
	if !begun || len(responses) == 0 || output.exit == mqsc.ExitNotRun || connectionFailure(responses) != mqi.MQRC_NONE {
		return nil, r.detectStandby(ctx, r.unansweredError(output, responses))
	}
	return []mqsc.Result{{Failed: changeFailed(output.exit, responses), Responses: responses}}, nil
}

// processOutput is the output and exit code of one process.
type processOutput struct {
	stdout, stderr string
	exit           int
}

// runScript runs runmqsc once with the script as its input.
func (r *Runner) runScript(ctx context.Context, script string) (processOutput, error) {
	return r.execute(ctx, r.args, script)
}

// execute runs a command line within the limits of time and output.
func (r *Runner) execute(ctx context.Context, args []string, script string) (processOutput, error) {
	limitedCtx, cancel := context.WithTimeout(ctx, r.timeout)
	defer cancel()
	cmd := exec.CommandContext(limitedCtx, args[0], args[1:]...)
	cmd.Env = r.env
	cmd.Stdin = strings.NewReader(script)
	stdout, stderr := &boundedBuffer{limit: maxOutput, onOverflow: cancel}, &boundedBuffer{limit: maxStderr}
	setProcessGroup(cmd)
	err := capture.Run(cmd, stdout, stderr)
	if err != nil && cmd.Process == nil {
		if ctx.Err() != nil {
			return processOutput{}, ctx.Err()
		}
		return processOutput{}, r.startError(err)
	}
	killProcessGroup(cmd) // the command line may have left processes behind
	if stdout.full {
		return processOutput{}, fmt.Errorf("%s %s: the answer is longer than %d MiB; watch fewer queues", r.args[0], r.qmgr, maxOutput>>20)
	}
	output := processOutput{stdout: stdout.kept.String(), stderr: stderr.kept.String(), exit: cmd.ProcessState.ExitCode()}
	switch {
	case ctx.Err() != nil:
		return output, ctx.Err()
	case limitedCtx.Err() != nil:
		return output, mqi.Errorf(r.args[0], r.qmgr, mqi.MQRC_NO_MSG_AVAILABLE,
			"no answer within %v; the process was killed%s", r.timeout, stderrSuffix(output.stderr))
	}
	return output, nil
}

// startError explains why the process could not be started.
func (r *Runner) startError(err error) error {
	if errors.Is(err, exec.ErrNotFound) || errors.Is(err, os.ErrNotExist) {
		return mqi.Errorf(r.args[0], r.qmgr, mqi.MQRC_MODULE_NOT_FOUND,
			"there is no program %s; set queue_manager.runmqsc.command to the runmqsc of the queue manager's installation", r.args[0])
	}
	return mqi.Errorf(r.args[0], r.qmgr, mqi.MQRC_MODULE_NOT_FOUND, "%v", err)
}

// unansweredError is the error of a process that didn't answer every command.
func (r *Runner) unansweredError(output processOutput, rest []mqsc.Response) error {
	reason := connectionFailure(rest)
	if reason == mqi.MQRC_NONE && onlyNotAuthorized(rest) {
		reason = mqi.MQRC_NOT_AUTHORIZED
	}
	if reason != mqi.MQRC_NONE {
		return mqi.Errorf(r.args[0], r.qmgr, reason, "%s", joinResponses(rest))
	}
	detail := fmt.Sprintf("the command ended with exit code %d before it answered", output.exit)
	switch {
	case output.stderr != "":
		detail += stderrSuffix(output.stderr)
	case len(rest) > 0:
		detail += ": " + joinResponses(rest)
	case strings.TrimSpace(output.stdout) != "":
		detail += "; it printed: " + firstLine(output.stdout)
	}
	return mqi.Errorf(r.args[0], r.qmgr, mqi.MQRC_CONNECTION_BROKEN, "%s", detail)
}

func stderrSuffix(stderr string) string {
	if strings.TrimSpace(stderr) == "" {
		return ""
	}
	return ": " + firstLine(stderr)
}

// firstLine is the first line with text, short enough for an error message.
func firstLine(s string) string {
	line, _, _ := strings.Cut(strings.TrimSpace(s), "\n")
	line = strings.TrimSpace(line)
	if len(line) > 300 {
		line = strings.ToValidUTF8(line[:300], "") + "..."
	}
	return line
}

// boundedBuffer keeps the first bytes of a stream and discards the rest.
type boundedBuffer struct {
	// kept is not embedded: io.Copy would call its ReadFrom instead of Write, and ignore the limit.
	kept  bytes.Buffer
	limit int
	full  bool
	// onOverflow is called when the limit is exceeded; it may be nil.
	onOverflow func()
}

// Write never fails, so that the writing process can run to completion.
func (b *boundedBuffer) Write(p []byte) (int, error) {
	keep := p
	if room := b.limit - b.kept.Len(); len(keep) > room {
		keep, b.full = keep[:room], true
		if b.onOverflow != nil {
			b.onOverflow()
		}
	}
	b.kept.Write(keep)
	return len(p), nil
}
