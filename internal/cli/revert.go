package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/spf13/cobra"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/config/datadir"
	"github.com/situationd/situationd/internal/daemon"
	"github.com/situationd/situationd/internal/util/account"
	"github.com/situationd/situationd/internal/util/wording"
)

// revertTimeout limits a revert while the daemon is down.
const revertTimeout = 30 * time.Second

func newRevertCommand(env *cmdutil.Env) *cobra.Command {
	var (
		which  daemonFlags
		ask    apitype.RevertRequest
		format string
		wait   time.Duration
	)
	cmd := &cobra.Command{
		Use:   "revert QUEUE | --all [--reason TEXT] [--wait-propagated DURATION]",
		Short: "Restore the attributes that the daemon lowered",
		Long: "revert sets the attributes that the daemon has lowered back to their original values, and cancels the\n" +
			"rules' pending actions. It skips an attribute that was changed by hand since. A rule acts again when its\n" +
			"state next changes. QUEUE can be a pattern in quotes.\n\n" +
			"If the daemon is not running, revert reads the original values from its files. If that daemon runs an\n" +
			"embedded queue manager itself (connect: hosted), revert starts the queue manager briefly. On a host with\n" +
			"several daemons, revert acts on one, and prints the command for each other daemon that has lowered\n" +
			"something.",
		Example: "  situationd revert ORDERS\n" +
			"  situationd revert 'ORDERS.*'\n" +
			"  situationd revert --all --members members.yaml --yes",
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := checkFormat("revert", format); err != nil {
				return err
			}
			switch {
			case len(args) == 1 && !ask.All:
				ask.Queue = args[0]
			case len(args) == 0 && ask.All:
			default:
				return cmdutil.Usagef("revert takes a queue, or --all; usage: %s", cmd.UseLine())
			}
			if wait < 0 {
				return cmdutil.Usagef("revert: --wait-propagated must be a positive duration such as 5s")
			}
			if err := which.notWithMembers(cmd, "wait-propagated"); err != nil {
				return err
			}
			if which.many() {
				return revertMembers(cmd.Context(), env, &which, format, ask)
			}
			r := &reversion{env: env, which: &which, ask: ask, wait: wait}
			return r.run(cmd.Context(), format)
		},
	}
	which.register(cmd)
	which.registerChange(cmd)
	cmd.Flags().BoolVar(&ask.All, "all", false, "restore everything that the daemon lowered")
	cmd.Flags().StringVar(&ask.Reason, "reason", "", "reason, for the journal")
	cmd.Flags().DurationVar(&wait, "wait-propagated", 0, "wait up to this long until every member of the cluster knows the restored values, and list those members")
	cmd.Flags().StringVarP(&format, "output", "o", "table", "table, json or jsonl")
	return cmd
}

// reversion is a revert on one daemon.
type reversion struct {
	env   *cmdutil.Env
	which *daemonFlags
	ask   apitype.RevertRequest
	wait  time.Duration

	folder daemonFolder  // unset with --url
	client *daemonClient // nil if the daemon is not running
	answer apitype.Reverted
}

func (r *reversion) run(ctx context.Context, format string) error {
	err := datadir.KeepingUser(func() error { return r.restore(ctx) })
	var others []string
	if r.which.url == "" {
		others = leftOnOthers(ctx, r.env, r.which, r.folder, r.ask)
	}
	if err == nil {
		nothing := "nothing is lowered"
		if len(others) > 0 {
			nothing = "nothing to restore on " + r.folder.qmgr
		}
		err = printReverted(r.env, format, &r.answer, nothing)
		if r.wait > 0 {
			err = errors.Join(err, waitPropagated(ctx, r.env, r.client, &r.answer, r.wait))
		}
	}
	for _, line := range others {
		fmt.Fprintln(r.env.Stderr, line)
	}
	return err
}

// restore sends the request to the daemon, or carries it out on the stored state.
func (r *reversion) restore(ctx context.Context) error {
	offline, err := r.open()
	switch {
	case err != nil:
		return err
	case offline == nil:
		return r.client.post(ctx, "/api/v1/revert", r.ask, &r.answer)
	case r.wait > 0:
		return errors.Join(cmdutil.Usagef("revert: --wait-propagated needs a running daemon"), offline.Close())
	}
	r.answer, err = revertOffline(ctx, offline, r.ask)
	return err
}

// open sets the client if the daemon runs, and otherwise returns its stored state.
func (r *reversion) open() (offline *daemon.Offline, err error) {
	if r.which.url != "" {
		r.client, err = r.which.find(r.env)
		return nil, err
	}
	r.folder, err = r.which.chooseFolder(r.env)
	if err != nil {
		return nil, err
	}
	r.client, offline, err = r.folder.open(r.env)
	return offline, err
}

func revertOffline(ctx context.Context, offline *daemon.Offline, ask apitype.RevertRequest) (apitype.Reverted, error) {
	ctx, cancel := context.WithTimeout(ctx, revertTimeout)
	defer cancel()
	answer, err := offline.Revert(ctx, person(), ask)
	return answer, closeOffline(offline, err)
}

// closeOffline closes a daemon's state after a change, and gives the change's error its exit code.
func closeOffline(offline *daemon.Offline, err error) error {
	switch err = errors.Join(err, offline.Close()); {
	case errors.Is(err, daemon.ErrUnreachable):
		return cmdutil.Unreachablef("%w", err)
	case errors.Is(err, apitype.ErrRefused):
		return cmdutil.Refusedf("%s", apitype.Text(err))
	case errors.Is(err, apitype.ErrBadRequest):
		return cmdutil.Usagef("%s", apitype.Text(err))
	case err != nil:
		return cmdutil.Failedf("%s", apitype.Text(err))
	}
	return nil
}

// person returns the name of the calling user, for the journal.
func person() string { return account.Describe(os.Getuid()) }

// printReverted prints the restored values, or the line nothing if there are none.
func printReverted(env *cmdutil.Env, format string, answer *apitype.Reverted, nothing string) error {
	switch format {
	case "json", "jsonl":
		write := writeJSON
		if format == "jsonl" {
			write = writeJSONLine
		}
		if err := write(env.Stdout, answer); err != nil {
			return err
		}
	default:
		if len(answer.Reverted) == 0 {
			fmt.Fprintln(env.Stdout, nothing)
		}
		for i := range answer.Reverted {
			l := &answer.Reverted[i]
			if !stillLowered(answer.Left, l) {
				fmt.Fprintf(env.Stdout, "%s on %s: %s(%s)\n", l.Name(), l.QMgr, l.Attribute, text(l.Before))
			}
		}
	}
	if len(answer.Left) == 0 {
		return nil
	}
	reason := ""
	if answer.Reason != "" {
		reason = ": " + answer.Reason
	}
	return cmdutil.Failedf("revert: %s not restored%s", wording.Count(len(answer.Left), "change"), reason)
}

func stillLowered(left []apitype.LoweredItem, l *apitype.LoweredItem) bool {
	for i := range left {
		if left[i].QMgr == l.QMgr && left[i].Name() == l.Name() && left[i].Attribute == l.Attribute {
			return true
		}
	}
	return false
}
