package cli

import (
	"context"
	"fmt"
	"net/http"

	"github.com/spf13/cobra"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/daemon"
)

func newHoldCommand(env *cmdutil.Env) *cobra.Command {
	var (
		which  daemonFlags
		ask    apitype.HoldRequest
		format string
	)
	cmd := &cobra.Command{
		Use:   "hold QUEUE [--allow-restore] [--for DURATION] [--reason TEXT]",
		Short: "Stop all actions on a queue until it is released",
		Long: "hold stops all actions on a queue: the daemon neither lowers nor restores it, moves none of its messages,\n" +
			"and runs no command for it. Rules are still evaluated, and status shows their actions as blocked. For a\n" +
			"deployment or a change freeze, add --allow-restore: the daemon then still restores a lowered instance,\n" +
			"and sets the attributes of protect again if a deployment resets them.\n\n" +
			"QUEUE can be a pattern in quotes, 'CHANNEL(NAME)' or 'QMGR(NAME)'; '*' puts everything on hold. A hold\n" +
			"covers the queue under every alias, and survives restarts of the daemon. A new hold never shortens an\n" +
			"existing one. To end a hold, run release.",
		Example: "  situationd hold ORDERS --for 2h --reason 'patching the servers'\n" +
			"  situationd hold '*' --members members.yaml --only site=zurich --allow-restore --for 4h --reason CHG0012345 --yes",
		Args: cmdutil.Exactly(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := checkFormat("hold", format); err != nil {
				return err
			}
			ask.Queue = args[0]
			if which.many() {
				return holdMembers(cmd.Context(), env, &which, format, ask)
			}
			held, err := holdOne(cmd.Context(), env, &which, ask)
			if err != nil {
				return err
			}
			if held.Note != "" {
				fmt.Fprintln(env.Stderr, "note:", cmdutil.OneLine(held.Note))
			}
			return printHolds(env, format, "held", []apitype.Held{held})
		},
	}
	which.registerHold(cmd)
	cmd.Flags().BoolVar(&ask.AllowRestore, "allow-restore", false, "still restore lowered instances, and still set attributes that a deployment resets")
	cmd.Flags().StringVar(&ask.For, "for", "", "duration such as 30m or 2h (default: until it is released)")
	cmd.Flags().StringVar(&ask.Reason, "reason", "", "reason, shown by status")
	cmd.Flags().StringVarP(&format, "output", "o", "table", "table, json or jsonl")
	return cmd
}

// registerHold adds the flags that hold and release share.
func (f *daemonFlags) registerHold(cmd *cobra.Command) {
	f.register(cmd)
	f.registerChange(cmd)
	cmd.Flags().BoolVar(&f.offline, "offline", false, "if the daemon is not running, store the change for its next start")
}

// findForHold opens the stored state only with --offline. Scripts rely on exit code 4 for a stopped daemon.
func (f *daemonFlags) findForHold(env *cmdutil.Env) (*daemonClient, *daemon.Offline, error) {
	if f.offline {
		return f.findOrOpen(env)
	}
	client, err := f.find(env)
	return client, nil, err
}

// withOfflineHint adds a remedy to the error about a local daemon that is not running.
func (f *daemonFlags) withOfflineHint(err error) error {
	code, _ := cmdutil.ExitCode(err)
	isSilent := code == cmdutil.ExitUnreachable && !isStatus(err, http.StatusServiceUnavailable)
	if !isSilent || f.offline || f.url != "" {
		return err
	}
	return cmdutil.Unreachablef("%w; add --offline to store the change for the daemon's next start", err)
}

// holdOne sets a hold in the running daemon, or else in its stored state.
func holdOne(ctx context.Context, env *cmdutil.Env, which *daemonFlags, ask apitype.HoldRequest) (held apitype.Held, err error) {
	client, offline, err := which.findForHold(env)
	switch {
	case err != nil:
	case offline != nil:
		held, err = offline.Hold(person(), ask)
		err = closeOffline(offline, err)
	default:
		err = client.post(ctx, "/api/v1/hold", ask, &held)
	}
	return held, which.withOfflineHint(err)
}

// releaseOne ends a hold in the running daemon, or else in its stored state.
func releaseOne(ctx context.Context, env *cmdutil.Env, which *daemonFlags, ask apitype.ReleaseRequest) (released apitype.Released, err error) {
	client, offline, err := which.findForHold(env)
	switch {
	case err != nil:
	case offline != nil:
		ctx, cancel := context.WithTimeout(ctx, revertTimeout)
		defer cancel()
		released, err = offline.Release(ctx, person(), ask)
		err = closeOffline(offline, err)
	default:
		err = client.post(ctx, "/api/v1/release", ask, &released)
	}
	return released, which.withOfflineHint(err)
}

func newReleaseCommand(env *cmdutil.Env) *cobra.Command {
	var (
		which  daemonFlags
		ask    apitype.ReleaseRequest
		format string
		all    bool
	)
	cmd := &cobra.Command{
		Use:   "release QUEUE [--reason TEXT] | --all | --situation NAME",
		Short: "End a hold, so that the rules act again",
		Long: "release ends all holds on QUEUE, or with --reason only those with that reason. Write QUEUE as you wrote\n" +
			"it for hold. The command lists the holds that ended and those that remain. The daemon checks the blocked\n" +
			"actions again at its next sample.\n\n" +
			"If a rule fires for too many objects at once, the daemon's circuit breaker stops the rule's actions.\n" +
			"--situation resumes them.",
		Example: "  situationd release ORDERS\n" +
			"  situationd release '*' --members members.yaml --reason CHG0012345 --yes",
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := checkFormat("release", format); err != nil {
				return err
			}
			switch {
			case len(args) == 1 && !all && ask.Situation == "":
				ask.Queue = args[0]
			case len(args) == 0 && all && ask.Situation == "":
				ask.Queue = "*"
			case len(args) == 0 && !all && ask.Situation != "" && ask.Reason == "":
			default:
				return cmdutil.Usagef("release takes a queue, --all or --situation; usage: %s", cmd.UseLine())
			}
			if which.many() {
				return releaseMembers(cmd.Context(), env, &which, format, ask)
			}
			released, err := releaseOne(cmd.Context(), env, &which, ask)
			if err != nil {
				return err
			}
			if which.url == "" && hasSite(env) && ask.Situation == "" {
				fmt.Fprintln(env.Stderr, "note: this released only one queue manager; if other members have the hold too, repeat the command with --site")
			}
			if ask.Situation != "" && format == "table" {
				_, err := fmt.Fprintf(env.Stdout, "the circuit breaker of %s is closed, so the rule acts again\n", ask.Situation)
				return err
			}
			return printReleased(env, format, &released)
		},
	}
	which.registerHold(cmd)
	cmd.Flags().StringVar(&ask.Reason, "reason", "", "end only the holds with this reason, as status shows it")
	cmd.Flags().BoolVar(&all, "all", false, "end every hold")
	cmd.Flags().StringVar(&ask.Situation, "situation", "", "resume the actions of a situation that the circuit breaker stopped")
	cmd.Flags().StringVarP(&format, "output", "o", "table", "table, json or jsonl")
	return cmd
}

// printReleased lists the holds that ended, and those that remain. JSON output has only the ended holds, so the
// remaining ones are then printed as notes on stderr.
func printReleased(env *cmdutil.Env, format string, r *apitype.Released) error {
	if err := printHolds(env, format, "released", r.Holds); err != nil {
		return err
	}
	if format == "table" {
		return printHolds(env, format, stillOnHold, r.Remaining)
	}
	for i := range r.Remaining {
		fmt.Fprintln(env.Stderr, "note:", stillOnHold, cmdutil.OneLine(r.Remaining[i].Describe()))
	}
	return nil
}

const stillOnHold = "still on hold:"

func printHolds(env *cmdutil.Env, format, what string, holds []apitype.Held) error {
	switch format {
	case "json":
		return writeJSON(env.Stdout, holds)
	case "jsonl":
		return writeLines(env, holds)
	}
	for i := range holds {
		if _, err := fmt.Fprintln(env.Stdout, what, cmdutil.OneLine(holds[i].Describe())); err != nil {
			return err
		}
	}
	return nil
}

// writeLines writes a list with one JSON value per line.
func writeLines[T any](env *cmdutil.Env, list []T) error {
	for i := range list {
		if err := writeJSONLine(env.Stdout, list[i]); err != nil {
			return err
		}
	}
	return nil
}
