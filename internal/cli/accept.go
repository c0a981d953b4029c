package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os/signal"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/config/datadir"
	"github.com/situationd/situationd/internal/daemon"
	"github.com/situationd/situationd/internal/ops/accept"
)

func newAcceptCommand(env *cmdutil.Env) *cobra.Command {
	var file, other, restart, data, format string
	var o daemon.Acceptance
	cmd := &cobra.Command{
		Use:   "accept --config FILE [--other FILE] [--restart COMMAND] [--suspend] [--queues N]",
		Short: "Run an acceptance test of the daemon on your own queue managers",
		Long: "accept tests situationd on your own queue managers. Stop your daemon first, because no other daemon may\n" +
			"act for the queue manager during the test. The command creates the queues SITD.TEST.*, and runs a test\n" +
			"daemon with its own rules. It checks that this daemon samples, lowers and restores the queues, even after\n" +
			"a failover to another host.\n\n" +
			"With --other, accept also checks that senders avoid a lowered instance. It moves messages of every kind,\n" +
			"and checks that none is lost when the helper program situationd-mqi is killed.\n\n" +
			"With --suspend, accept briefly suspends the queue manager in one cluster, twice, and reports whether the\n" +
			"user's authorities suffice. Other applications' messages go elsewhere during that time. It resumes the\n" +
			"queue manager even after Ctrl-C or a failed step. It skips this test if the queue manager is already\n" +
			"suspended.\n\n" +
			"Afterwards accept deletes its queues. If a channel keeps one open, accept only takes that queue out of\n" +
			"the cluster, and the next run reuses it. The report is stored in the data directory, where doctor and\n" +
			"status find it. It names the type of connection, and contains no host names or secrets. If a step fails,\n" +
			"the report lists the affected features, and the exit code is 1.",
		Example: "  situationd accept --config /etc/situationd/situationd.yaml\n" +
			"  situationd accept --config qm2.yaml --other qm3.yaml --restart 'endmqm -i QM2; strmqm QM2'",
		Args: cmdutil.Exactly(0),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if file == "" {
				return cmdutil.Usagef("accept needs --config FILE")
			}
			if format != "text" && format != "json" {
				return cmdutil.Usagef("accept: -o is text or json, not %q", format)
			}
			o.RestartOutput = env.Stderr
			o.Version, o.Restart = appVersion(env), restart
			var err error
			if o.Config, err = readConfigFile(env, file, config.LoadWithoutRules); err != nil {
				return err
			}
			if other != "" {
				if o.Other, err = readConfigFile(env, other, config.LoadWithoutRules); err != nil {
					return err
				}
			}
			if o.Data, err = dataOfFile(env, o.Config, data); err != nil {
				return err
			}
			if o.Reports, err = reportFolder(env, o.Config, o.Data, data); err != nil {
				return err
			}
			defer cmdutil.Outlive(syscall.SIGPIPE)() // Ctrl-C also ends a tee behind stdout, and the cleanup must still run
			ctx, stop := untilSignalOrHangup(cmd.Context())
			defer stop()
			o.Progress = acceptProgress(ctx, env, format)
			report, path, err := daemon.Accept(ctx, &o)
			if exit := cmdutil.SignalExit(ctx); report == nil && exit != nil {
				return exit
			}
			if errors.Is(err, apitype.ErrRefused) {
				return cmdutil.Refusedf("accept: %w", err)
			}
			if report == nil {
				return cmdutil.Unreachablef("accept: %w", err)
			}
			return printAcceptReport(env, report, path, format, err)
		},
	}
	cmd.Flags().StringVar(&file, "config", "", "configuration file")
	cmd.Flags().StringVar(&other, "other", "", "configuration file of another queue manager in the cluster, to test moving")
	cmd.Flags().StringVar(&restart, "restart", "", "shell command that ends the queue manager and starts it again")
	cmd.Flags().BoolVar(&o.Suspend, "suspend", false, "also test SUSPEND and RESUME QMGR, which affect other traffic")
	cmd.Flags().IntVar(&o.Queues, "queues", 0, "also measure how long it takes to sample this many queues, such as 5000")
	cmd.Flags().DurationVar(&o.Sample, "sample", 2*time.Second, "sampling interval of the tested daemon")
	cmd.Flags().StringVar(&data, "data", "", "data directory (default: the configuration file's key data, else SITUATIOND_DATA, else the system's directory)")
	cmd.Flags().StringVarP(&format, "output", "o", "text", "text or json")
	cmd.Flags().BoolVar(&o.IgnoreSpeed, "ignore-speed", false, "for tests on a busy machine: a step that takes too long does not fail")
	cmd.Flags().Lookup("ignore-speed").Hidden = true
	return cmd
}

// printAcceptReport prints the result, and returns the command's error. err is the error of storing the report.
func printAcceptReport(env *cmdutil.Env, report *accept.Report, path, format string, err error) error {
	if format == "json" {
		err = errors.Join(writeJSON(env.Stdout, report), err)
	} else {
		fmt.Fprintf(env.Stdout, "%s\nthe report is in %s\n", report.Summary(), path)
	}
	if err != nil {
		return cmdutil.Failedf("accept: %w", err)
	}
	if !report.Passed() {
		return cmdutil.ExitSilently(cmdutil.ExitFailed)
	}
	return nil
}

// reportFolder returns the folder for the report, below data. A user such as mqm may not write to the folder of the
// system's service. The report then goes to the user's own data folder, with a warning before the long test begins.
func reportFolder(env *cmdutil.Env, cfg *config.Config, data, asked string) (string, error) {
	folder, err := datadir.AcceptDir(data, cfg.QueueManager.Name)
	if err != nil {
		return "", cmdutil.Usagef("%w", err)
	}
	denied := datadir.CheckWritable(folder)
	own, _ := env.DataDir(cmp.Or(asked, cfg.Data)) // "" for a user without a home folder
	hasOwn := own != "" && own != data
	if denied == nil || !hasOwn {
		return folder, nil
	}
	fmt.Fprintf(env.Stderr, "the report goes to %s, where the daemon and doctor do not find it (%v); "+
		"to store it for them, run accept as the daemon's user: sudo -u situationd\n", own, denied)
	return datadir.AcceptDir(own, cfg.QueueManager.Name)
}

// untilSignalOrHangup is cmdutil.UntilSignal, but also ends at SIGHUP, unless that is ignored. A lost terminal must not
// leave the queue manager suspended.
func untilSignalOrHangup(parent context.Context) (context.Context, func()) {
	if signal.Ignored(syscall.SIGHUP) {
		return cmdutil.UntilSignal(parent)
	}
	hangup, stopHangup := signal.NotifyContext(parent, syscall.SIGHUP)
	ctx, stop := cmdutil.UntilSignal(hangup)
	return ctx, func() {
		stop()
		stopHangup()
	}
}

// acceptProgress returns the function that prints a step. An interrupted test has no JSON report, so its failures,
// such as a failed cleanup, go to stderr.
func acceptProgress(ctx context.Context, env *cmdutil.Env, format string) func(accept.Step) {
	return func(s accept.Step) {
		switch {
		case format == "text":
			fmt.Fprintln(env.Stdout, s)
		case ctx.Err() != nil && s.Result == accept.Failed:
			fmt.Fprintln(env.Stderr, s)
		}
	}
}
