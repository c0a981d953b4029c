package cli

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/spf13/cobra"

	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations"
)

// drainPause is the shortest time between two readings of a drain. The queues must be empty in two readings in a
// row, because senders learn of a suspension with a delay.
const drainPause = time.Second

// drainFlags are the flags of the command drain.
type drainFlags struct {
	which             daemonFlags
	format, timeout   string
	undo, yes, dryRun bool
	ask               httpapi.DrainRequest
}

func newDrainCommand(env *cmdutil.Env) *cobra.Command {
	f := &drainFlags{}
	cmd := &cobra.Command{
		Use:   "drain [--undo] [--yes | --dry-run] [--force] [--timeout D] [-o table|json]",
		Short: "Make a queue manager safe to stop, or bring it back with --undo",
		Long: "drain suspends the queue manager in its clusters, and waits until its cluster queues and transmission\n" +
			"queues are empty. It moves messages where a rule allows that, and lists what remains and why. It refuses\n" +
			"if a cluster queue has no served instance elsewhere. Readers may stay connected.\n" +
			"\n" +
			"The queue manager stays drained until --undo, also after a restart or a timeout. Meanwhile missing\n" +
			"readers raise no alert, but late messages do. --undo resumes only what drain has suspended.\n" +
			"\n" +
			"Exit codes: 0 safe to stop (with --dry-run: the drain could begin), 1 not safe yet, 2 wrong usage,\n" +
			"4 the daemon or the queue manager does not answer, 5 refused.",
		Example: "  situationd drain --dry-run\n  situationd drain --yes --timeout 15m && endmqm -w QM1\n  situationd drain --undo --yes",
		Args:    cmdutil.Exactly(0),
		RunE:    func(cmd *cobra.Command, _ []string) error { return f.run(cmd.Context(), env) },
	}
	f.which.register(cmd)
	flags := cmd.Flags()
	flags.BoolVar(&f.undo, "undo", false, "end the drain, and resume what it has suspended")
	flags.BoolVar(&f.yes, "yes", false, "make the change without asking")
	flags.BoolVar(&f.dryRun, "dry-run", false, "show what would be done, and change nothing")
	flags.BoolVar(&f.ask.Force, "force", false, "drain even if a cluster queue has no served instance elsewhere")
	flags.StringVar(&f.timeout, "timeout", "10m", "stop waiting for empty queues after this time")
	flags.StringVar(&f.ask.Reason, "reason", "", "reason, for the journal")
	flags.StringVarP(&f.format, "output", "o", "table", "table or json")
	return cmd
}

func (f *drainFlags) run(ctx context.Context, env *cmdutil.Env) error {
	timeout, err := situations.ParseDuration(f.timeout)
	switch {
	case err != nil || timeout <= 0:
		return cmdutil.Usagef("drain: --timeout is a duration such as 30s or 10m, not %q", f.timeout)
	case f.format != "table" && f.format != "json":
		return cmdutil.Usagef("drain: -o is table or json, not %q", f.format)
	case f.yes && f.dryRun:
		return cmdutil.Usagef("drain: use either --yes or --dry-run")
	case f.undo && f.ask.Force:
		return cmdutil.Usagef("drain: --force has no effect with --undo; leave it out")
	}
	client, err := f.which.find(env)
	if err != nil {
		return err
	}
	client = client.within(httpapi.DrainTimeout + clientTimeout)
	if f.undo {
		err = f.runUndo(ctx, env, client)
	} else {
		err = f.runDrain(ctx, env, client, timeout)
	}
	if isStatus(err, http.StatusNotFound) {
		return cmdutil.Failedf("drain: the release of the daemon %s cannot drain; upgrade it, and restart it", client.name)
	}
	return err
}

func (f *drainFlags) runDrain(ctx context.Context, env *cmdutil.Env, client *daemonClient, timeout time.Duration) error {
	var report drainReport
	if err := client.get(ctx, "/api/v1/drain", &report.DrainState); err != nil {
		return err
	}
	obstacle := report.Obstacle(f.ask.Force)
	if f.dryRun || obstacle != "" {
		report.DryRun = f.dryRun
		if err := report.print(env.Stdout, f.format, obstacle == ""); err != nil || obstacle == "" {
			return err
		}
		return cmdutil.Refusedf("drain: %s", obstacle)
	}
	if !f.yes {
		if err := errors.Join(report.print(env.Stderr, "table", true), cmdutil.Confirm(env, "drain")); err != nil {
			return err
		}
	}
	active := report.Active
	if err := client.post(ctx, "/api/v1/drain", f.ask, &report.DrainState); err != nil {
		return err
	}
	if len(active) > 0 && len(report.Active) == 0 {
		fmt.Fprintf(env.Stderr, "%s: suspended in %s\n", report.QMgr, wording.Series(active))
	}
	failure := f.wait(ctx, env, client, &report.DrainState, timeout)
	report.Safe = failure == nil
	return errors.Join(report.print(env.Stdout, f.format, false), failure)
}

// wait reads the state until the queue manager is safe to stop, and otherwise returns the reason. It outlasts a
// restart of the daemon.
func (f *drainFlags) wait(ctx context.Context, env *cmdutil.Env, client *daemonClient, state *httpapi.DrainState, timeout time.Duration) error {
	ctx, stop := cmdutil.UntilSignal(ctx)
	defer stop()
	deadline, wasEmpty, shown := time.Now().Add(timeout), len(state.Remaining) == 0, ""
	for pause := drainPause; ; {
		select {
		case <-ctx.Done():
			return cmdutil.Failedf("drain: interrupted; %s stays drained; repeat the command, or end the drain with --undo", state.QMgr)
		case <-time.After(pause):
		}
		var next httpapi.DrainState
		asked := time.Now()
		err := client.post(ctx, "/api/v1/drain/move", f.ask, &next)
		pause = max(drainPause, time.Since(asked)) // spares a queue manager with many queues
		progress := ""
		switch code, _ := cmdutil.ExitCode(err); {
		case ctx.Err() != nil:
			continue
		case err != nil && (code != cmdutil.ExitUnreachable || time.Now().After(deadline)):
			return err
		case err != nil:
			wasEmpty, progress = false, err.Error()
		case next.Drained == nil || len(next.Active) > 0:
			*state = next
			return cmdutil.Failedf("drain: %s was resumed meanwhile, and is not safe to stop; situationd actions shows a rule's or a person's request", state.QMgr)
		default:
			*state = next
			pending := drainPending(state, f.ask.Force)
			if pending == "" && wasEmpty {
				return nil
			}
			if wasEmpty, progress = pending == "", pending; !wasEmpty && time.Now().After(deadline) {
				return cmdutil.Failedf("drain: %s is not safe to stop after %s: %s; it stays drained; repeat the command, or end the drain with --undo", state.QMgr, f.timeout, pending)
			}
		}
		if progress != "" && progress != shown {
			fmt.Fprintf(env.Stderr, "%s: waiting: %s\n", state.QMgr, cmdutil.OneLine(progress))
			shown = progress
		}
	}
}

func (f *drainFlags) runUndo(ctx context.Context, env *cmdutil.Env, client *daemonClient) error {
	if !f.yes {
		var status httpapi.Status
		if err := client.get(ctx, "/api/v1/status?queue=+", &status); err != nil { // matches no queue, so the response is short
			return err
		}
		plan := undoPlan{QMgr: status.QMgr, DryRun: true, Drained: status.Drained}
		if f.dryRun {
			return plan.print(env.Stdout, f.format)
		}
		if status.Drained == nil && status.Ready { // the records of a drain come with the first sample
			return printUndone(env.Stdout, f.format, &httpapi.DrainUndone{QMgr: status.QMgr, Resumed: []string{}, Suspended: []string{}})
		}
		if err := errors.Join(plan.print(env.Stderr, "table"), cmdutil.Confirm(env, "drain")); err != nil {
			return err
		}
	}
	var undone httpapi.DrainUndone
	if err := client.post(ctx, "/api/v1/drain/undo", f.ask, &undone); err != nil {
		return err
	}
	return printUndone(env.Stdout, f.format, &undone)
}
