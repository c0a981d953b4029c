package cli

import (
	"context"
	"errors"
	"fmt"
	"os/user"
	"time"

	"github.com/spf13/cobra"

	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/daemon"
	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/internal/util/wording"
)

// revertTimeout limits a revert while the daemon is down.
const revertTimeout = 30 * time.Second

func newRevertCommand(env *cmdutil.Env) *cobra.Command {
	var (
		which  daemonFlags
		ask    httpapi.RevertRequest
		format string
		wait   time.Duration
	)
	cmd := &cobra.Command{
		Use:   "revert QUEUE | --all [--reason TEXT] [--wait-propagated DURATION]",
		Short: "Restore the attributes that the daemon lowered",
		Long: "revert restores the saved values, and cancels the rules' pending actions. It skips an attribute that\n" +
			"someone else has changed since. The rules act again at their next state change. QUEUE can be a\n" +
			"pattern in quotes.\n\n" +
			"Without a running daemon, revert uses the daemon's stored state, and briefly starts a hosted queue\n" +
			"manager.",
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
				return cmdutil.Usagef("revert: --wait-propagated is a duration such as 5s")
			}
			if err := which.notWithMembers(cmd, "wait-propagated"); err != nil {
				return err
			}
			if which.many() {
				return revertMembers(cmd.Context(), env, &which, format, ask)
			}
			client, offline, err := which.findOrOpen(env)
			if wait > 0 && offline != nil {
				return errors.Join(cmdutil.Usagef("revert: --wait-propagated needs a running daemon"), offline.Close())
			}
			if err != nil {
				return err
			}
			var answer httpapi.Reverted
			if offline != nil {
				answer, err = revertOffline(cmd.Context(), offline, ask)
			} else {
				err = client.post(cmd.Context(), "/api/v1/revert", ask, &answer)
			}
			if err != nil {
				return err
			}
			err = printReverted(env, format, &answer)
			if wait > 0 {
				err = errors.Join(err, waitPropagated(cmd.Context(), env, client, &answer, wait))
			}
			return err
		},
	}
	which.register(cmd)
	which.registerChange(cmd)
	cmd.Flags().BoolVar(&ask.All, "all", false, "restore everything that the daemon lowered")
	cmd.Flags().StringVar(&ask.Reason, "reason", "", "reason, for the journal")
	cmd.Flags().DurationVar(&wait, "wait-propagated", 0, "wait until every member of the cluster knows the restored values, and name them")
	cmd.Flags().StringVarP(&format, "output", "o", "table", "table, json or jsonl")
	return cmd
}

func revertOffline(ctx context.Context, offline *daemon.Offline, ask httpapi.RevertRequest) (httpapi.Reverted, error) {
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
	case errors.Is(err, httpapi.ErrRefused):
		return cmdutil.Refusedf("%s", httpapi.Text(err))
	case errors.Is(err, httpapi.ErrBadRequest):
		return cmdutil.Usagef("%s", httpapi.Text(err))
	case err != nil:
		return cmdutil.Failedf("%s", httpapi.Text(err))
	}
	return nil
}

// person returns the name of the calling user, for the journal.
func person() string {
	u, err := user.Current()
	if err != nil {
		return "unknown"
	}
	if u.Username == "" {
		return "uid " + u.Uid
	}
	return u.Username
}

func printReverted(env *cmdutil.Env, format string, answer *httpapi.Reverted) error {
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
			fmt.Fprintln(env.Stdout, "nothing is lowered")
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

func stillLowered(left []httpapi.LoweredItem, l *httpapi.LoweredItem) bool {
	for i := range left {
		if left[i].QMgr == l.QMgr && left[i].Name() == l.Name() && left[i].Attribute == l.Attribute {
			return true
		}
	}
	return false
}
