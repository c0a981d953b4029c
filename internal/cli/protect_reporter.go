package cli

import (
	"errors"
	"fmt"
	"slices"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/ops/protect"
	"github.com/situationd/situationd/internal/peers/estate"
	"github.com/situationd/situationd/internal/util/wording"
)

// protectReporter prints the events of protect, and derives its exit code from them.
type protectReporter struct {
	env    *cmdutil.Env
	which  *daemonFlags
	hinted bool // the hint on the login was printed
	failed []string
	code   int
	// summarizes is set if notes that hold for many queues are printed once.
	summarizes bool
}

// Note prints a line.
func (r *protectReporter) Note(text string) { fmt.Fprintln(r.env.Stderr, cmdutil.OneLine(text)) }

// Progress prints the number of finished queues. On a terminal, the next line replaces it.
func (r *protectReporter) Progress(done, total int) {
	if done < total && cmdutil.IsTerminalWriter(r.env.Stderr) {
		fmt.Fprint(cmdutil.Raw(r.env.Stderr), queuesDone(done, total)+"\r")
		return
	}
	r.Note(queuesDone(done, total))
}

func queuesDone(done, total int) string {
	return wording.Number(done) + " of " + wording.NumberOf(total, "queue") + " done"
}

// Silent records a member that does not answer.
func (r *protectReporter) Silent(qmgr, reason string) {
	r.fail(qmgr, cmdutil.ExitUnreachable, "no answer: "+qmgr+": "+reason)
}

// Refused records a member that accepts no change.
func (r *protectReporter) Refused(qmgr, reason string, byLogin bool) {
	r.fail(qmgr, cmdutil.ExitRefused, "refused: "+qmgr+": "+reason)
	if !byLogin || r.hinted {
		return
	}
	r.hinted = true
	if hint := r.which.loginHint(r.env); hint != "" {
		r.Note("note: " + hint)
	}
}

// StepFailed records a request that has failed.
func (r *protectReporter) StepFailed(d *estate.Daemon, step apitype.ProtectStep, err error) {
	var o outcome
	o.failRequest(d, err)
	r.fail(d.Status.QMgr, o.code, fmt.Sprintf("%s: %s: %v", d.Status.QMgr, step, err))
}

func (r *protectReporter) fail(qmgr string, code int, line string) {
	r.Note(line)
	r.code = worseCode(r.code, code)
	if !slices.Contains(r.failed, qmgr) {
		r.failed = append(r.failed, qmgr)
	}
}

// end adds the exit code to the result of the command. A member that was left out is an error too.
func (r *protectReporter) end(err error) error {
	switch {
	case errors.As(err, new(*cmdutil.ExitError)), err == nil && len(r.failed) == 0:
		return err
	case errors.As(err, new(*protect.UndecidedError)):
		return &cmdutil.ExitError{Code: cmdutil.ExitUnreachable, Err: err}
	case err == nil:
		err = fmt.Errorf("protect has left out %s, where the rule may be missing; run protect again when that is fixed", wording.List(r.failed, maxNamed))
	}
	return &cmdutil.ExitError{Code: worseCode(r.code, cmdutil.ExitFailed), Err: err}
}

// endList is end for the list of protected queues.
func (r *protectReporter) endList(err error) error {
	if err == nil && len(r.failed) > 0 {
		err = fmt.Errorf("protect: the list lacks the answers of %s", wording.List(r.failed, maxNamed))
	}
	return r.end(err)
}

// LeftOut prints why some queues get no rule.
func (r *protectReporter) LeftOut(reasons []protect.QueueText) {
	var alike wording.Alike
	for _, reason := range reasons {
		if r.summarizes && len(reasons) >= minSummarized {
			alike.Add(reason.Queue, reason.Text)
		} else {
			r.Note("left out: " + reason.Text)
		}
	}
	for _, g := range alike.Groups {
		r.Note("left out: " + wording.List(g.Queues, fewNamed) + ": " + g.Text())
	}
}
