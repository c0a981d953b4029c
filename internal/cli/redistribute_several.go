package cli

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/util/wording"
)

// queueMove is the result of redistribute for one queue. At most one of Forecast, Run and Cancelled is set.
type queueMove struct {
	Queue string `json:"queue"`
	// ExitCode and Error are those of a command for this queue alone.
	ExitCode  int                     `json:"exit_code"`
	Error     string                  `json:"error,omitempty"`
	Forecast  *apitype.Forecast       `json:"forecast,omitempty"`
	Run       *apitype.Redistribution `json:"run,omitempty"`
	Cancelled *apitype.Cancelled      `json:"cancelled,omitempty"`
	err       error
}

// queueMoves is the output of redistribute -o json for several queues.
type queueMoves struct {
	Queues []queueMove `json:"queues"`
}

// moveFunc carries out the request for one queue. The end of ctx ends a run after its unit of work.
type moveFunc func(ctx context.Context, ask apitype.RedistributeRequest) queueMove

// runAll carries out the request for each queue, and prints the results.
func (f *redistributeFlags) runAll(ctx context.Context, env *cmdutil.Env, move moveFunc) error {
	ctx, stop := cmdutil.UntilSignal(ctx)
	defer stop()
	results := f.moveInTurn(ctx, env, move)
	if len(f.queues) == 1 {
		if err := printMove(env.Stdout, f.format, &results[0]); err != nil {
			return err
		}
		return results[0].err
	}
	var err error
	switch f.format {
	case "json":
		err = writeJSON(env.Stdout, queueMoves{results})
	case "jsonl":
		err = writeLines(env, results)
	default:
		err = printTotals(env.Stdout, results)
	}
	return errors.Join(reportFailures(env, results), err)
}

// severalProgressEvery is how often a command for several queues reports how many are done.
const severalProgressEvery = 10 * time.Second

// newProgress returns the progress of one run. Among several queues, a short run prints no line.
func (f *redistributeFlags) newProgress(env *cmdutil.Env) *moveProgress {
	quietUntil := time.Now()
	if len(f.queues) > 1 {
		quietUntil = quietUntil.Add(severalProgressEvery)
	}
	return newMoveProgress(env.Stderr, cmdutil.IsTerminalWriter(env.Stderr), quietUntil)
}

// moveInTurn takes one queue at a time, so that --rate holds for the whole command. Only a person stops it.
func (f *redistributeFlags) moveInTurn(ctx context.Context, env *cmdutil.Env, move moveFunc) (results []queueMove) {
	queues := withoutRepeats(f.queues)
	lastProgress := time.Now()
	var stopped error
	for done, queue := range queues {
		if stopped == nil && time.Since(lastProgress) >= severalProgressEvery {
			lastProgress = time.Now()
			fmt.Fprintln(env.Stderr, queuesDone(done, len(queues)))
		}
		result := queueMove{err: stopped}
		if stopped == nil {
			ask := f.ask
			ask.Queue = queue
			result = move(ctx, ask)
		}
		result.Queue = queue
		if result.err != nil {
			result.ExitCode, _ = cmdutil.ExitCode(result.err)
			result.Error = result.err.Error()
		}
		results = append(results, result)
		if ctx.Err() != nil || result.isCancelledByPerson() {
			stopped = errors.New("not started, because the command was cancelled; run it again")
		}
	}
	return results
}

// isCancelledByPerson distinguishes --cancel from a hold or a rule that has ended the run of this queue only.
func (m *queueMove) isCancelledByPerson() bool {
	return m.Run != nil && m.Run.State == actions.RunCancelled && strings.HasPrefix(m.Run.Reason, wording.CancelledBy)
}

func withoutRepeats(names []string) (out []string) {
	seen := map[string]bool{}
	for _, name := range names {
		if !seen[name] {
			seen[name] = true
			out = append(out, name)
		}
	}
	return out
}

// reportFailures prints each distinct error once, and returns the worst exit code.
func reportFailures(env *cmdutil.Env, results []queueMove) error {
	hasCancelled := slices.ContainsFunc(results, func(m queueMove) bool { return m.Cancelled != nil })
	var failures wording.Alike
	code, failed := cmdutil.ExitOK, 0
	for _, m := range results {
		hadNoRun := hasCancelled && isStatus(m.err, http.StatusNotFound) // a command moves only one of its queues at a time
		if m.err == nil || hadNoRun {
			continue
		}
		text := strings.TrimPrefix(m.Error, "redistribute "+m.Queue+": ")
		failures.Add(m.Queue, strings.TrimPrefix(text, m.Queue+": "))
		code = worseCode(worseCode(code, cmdutil.ExitFailed), m.ExitCode)
		failed++
	}
	if failed == 0 {
		return nil
	}
	for _, g := range failures.Groups {
		fmt.Fprintln(env.Stderr, cmdutil.OneLine(wording.List(g.Queues, maxNamed)+": "+g.Text()))
	}
	return &cmdutil.ExitError{Code: code, Err: fmt.Errorf("redistribute is incomplete for %d of %s", failed, wording.Count(len(results), "queue"))}
}
