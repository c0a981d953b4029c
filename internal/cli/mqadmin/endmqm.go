package mqadmin

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/local"
)

// Time limits of endmqm.
const (
	// endmqmWithin is how many seconds a controlled end waits for applications, unless -w or -t is given.
	endmqmWithin = 10
	// endmqmPatience is how long endmqm waits for the queue manager to stop, on top of the wait for applications.
	endmqmPatience = time.Minute
	// endmqmSecondsMax is the largest value of -t.
	endmqmSecondsMax = 365 * 24 * 60 * 60
)

// endmqmRun is one run of endmqm.
type endmqmRun struct {
	env *cmdutil.Env

	immediate, preemptive, controlled, wait bool

	seconds int
	timeout time.Duration
}

// NewEndmqmCommand returns the command that ends a queue manager in any process.
func NewEndmqmCommand(env *cmdutil.Env) *cobra.Command {
	r := &endmqmRun{env: env}
	cmd := &cobra.Command{
		Use:   "endmqm [-c | -w | -i | -p] [-t SECONDS] QM [--data DIR]",
		Short: "End an embedded queue manager",
		Long: "endmqm ends a queue manager, and returns once it has stopped. If the queue manager runs inside a daemon\n" +
			"(connect: hosted), that daemon ends too.\n\n" +
			"The default is a controlled end. New connections are refused, and calls with FAIL_IF_QUIESCING get\n" +
			"MQRC_Q_MGR_QUIESCING. The queue manager waits up to 10 seconds until no application has an open queue or\n" +
			"an unfinished unit of work. After that time, or with -i or -p, the end is immediate: applications get\n" +
			"MQRC_CONNECTION_BROKEN, and their uncommitted work is backed out. To cut a controlled end short, run\n" +
			"endmqm -i.",
		Example: "  situationd endmqm QM1\n" +
			"  situationd endmqm -i QM1",
		Args: cmdutil.Exactly(1),
	}
	data := cmdutil.DataFlag(cmd)
	flags := cmd.Flags()
	flags.BoolVarP(&r.controlled, "controlled", "c", false, "wait for applications, at most 10 seconds (default)")
	flags.BoolVarP(&r.wait, "wait", "w", false, "wait for applications without a limit")
	flags.BoolVarP(&r.immediate, "immediate", "i", false, "do not wait for applications")
	flags.BoolVarP(&r.preemptive, "preemptive", "p", false, "the same as -i")
	flags.IntVarP(&r.seconds, "target", "t", 0, "seconds after which a controlled end becomes immediate")
	flags.DurationVar(&r.timeout, "timeout", 0, "how long endmqm waits for the queue manager to end (default: the wait for applications plus 1m)")
	quiet := quietFlag(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if *quiet {
			env.Stderr = io.Discard
		}
		dir, err := env.DataDir(*data)
		if err != nil {
			return err
		}
		if err := cmdutil.CheckQMgrName("endmqm", args[0]); err != nil {
			return err
		}
		return r.run(cmd, dir, args[0])
	}
	return cmd
}

// mode returns the kind of shutdown, and how long endmqm waits for it. 0 means no limit.
func (r *endmqmRun) mode(cmd *cobra.Command) (local.EndMode, time.Duration, error) {
	asked := cmd.Flags().Changed("target")
	modes := 0
	for _, given := range []bool{r.controlled, r.wait, r.immediate, r.preemptive} {
		if given {
			modes++
		}
	}
	switch {
	case modes > 1:
		return local.EndMode{}, 0, cmdutil.Usagef("endmqm: use only one of -c, -w, -i and -p")
	case asked && (r.seconds < 1 || r.seconds > endmqmSecondsMax):
		return local.EndMode{}, 0, cmdutil.Usagef("endmqm: -t takes a number of seconds from 1 to %d, not %d", endmqmSecondsMax, r.seconds)
	case r.timeout < 0:
		return local.EndMode{}, 0, cmdutil.Usagef("endmqm: --timeout must be a duration above zero, not %v", r.timeout)
	}
	mode := local.EndMode{Controlled: !r.immediate && !r.preemptive}
	if asked && !mode.Controlled {
		fmt.Fprintln(r.env.Stderr, "endmqm: -t has no meaning with -i and -p: they do not wait for applications")
	}
	if mode.Controlled && (asked || !r.wait) {
		mode.Within = endmqmWithin * time.Second
		if asked {
			mode.Within = time.Duration(r.seconds) * time.Second
		}
	}
	patience := r.timeout
	if patience == 0 && (!mode.Controlled || mode.Within > 0) {
		patience = mode.Within + endmqmPatience
	}
	return mode, patience, nil
}

func (r *endmqmRun) run(cmd *cobra.Command, dir, name string) error {
	mode, patience, err := r.mode(cmd)
	if err != nil {
		return err
	}
	info, err := mqengine.Look(dir, name)
	if err != nil {
		return cmdutil.EngineExit(err)
	}
	if info.PID == 0 {
		return cmdutil.Unreachablef("queue manager %s is not running", name)
	}
	ctx, stop := cmdutil.UntilSignal(cmd.Context())
	defer stop()
	if patience > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, patience)
		defer cancel()
	}
	if mode.Controlled && r.wait {
		fmt.Fprintf(r.env.Stderr, "waiting for queue manager %s to end\n", name)
	}
	switch err := mqengine.End(ctx, info.Folder, name, mode); {
	case errors.Is(err, context.DeadlineExceeded):
		return cmdutil.Failedf("queue manager %s has not ended after %v; process %d hosts it", name, patience, info.PID)
	case err != nil:
		return cmdutil.EngineExit(cmdutil.Signalled(ctx, err))
	}
	_, err = fmt.Fprintf(r.env.Stderr, "queue manager %s ended\n", name)
	return err
}
