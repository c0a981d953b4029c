package cli

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strings"

	"github.com/hashicorp/go-hclog"
	"github.com/spf13/cobra"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/daemon"
	"github.com/situationd/situationd/internal/datadir"
	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/mqengine"
)

func newLoweredCommand(env *cmdutil.Env) *cobra.Command {
	var (
		which  daemonFlags
		format string
	)
	cmd := &cobra.Command{
		Use:   "lowered [--members FILE] [-o table|json|jsonl]",
		Short: "List lowered queues: since when, by whom, and how to restore them",
		Long: "lowered lists every attribute that the daemon lowered and has not restored, with its saved value,\n" +
			"and the watched queues that others have disabled. Without a running daemon it reads the daemon's\n" +
			"stored state.",
		Example: "  situationd lowered\n" +
			"  situationd lowered --members members.yaml",
		Args: cmdutil.Exactly(0),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := checkFormat("lowered", format); err != nil {
				return err
			}
			if which.many() {
				return loweredOfMembers(cmd.Context(), env, &which, format)
			}
			client, offline, err := which.findOrOpen(env)
			if err != nil {
				return err
			}
			var answer httpapi.Lowered
			if offline != nil {
				answer, err = offline.Lowered()
				err = errors.Join(err, offline.Close())
			} else {
				err = client.get(cmd.Context(), "/api/v1/lowered", &answer)
			}
			if err != nil {
				return err
			}
			return printLowered(env.Stdout, env, format, answer.Lowered)
		},
	}
	which.register(cmd)
	which.registerMembers(cmd)
	cmd.Flags().StringVarP(&format, "output", "o", "table", "table, json or jsonl")
	return cmd
}

// findOrOpen returns a client for the running daemon, or else the daemon's stored state.
func (f *daemonFlags) findOrOpen(env *cmdutil.Env) (*daemonClient, *daemon.Offline, error) {
	if f.url != "" {
		client, err := f.find(env)
		return client, nil, err
	}
	data, err := mqengine.DataDir(f.data, env.Getenv, env.UID)
	if err != nil {
		return nil, nil, cmdutil.Usagef("%w", err)
	}
	running, err := datadir.FindDaemons(data)
	if err != nil {
		return nil, nil, cmdutil.Unreachablef("look for daemons: %w", err)
	}
	if slices.Contains(running, f.qmgr) || f.qmgr == "" && len(running) > 0 {
		client, err := f.find(env)
		return client, nil, err
	}
	name := f.qmgr
	if name == "" {
		states, err := datadir.FindStates(data)
		switch {
		case err != nil:
			return nil, nil, cmdutil.Unreachablef("look for daemons: %w", err)
		case len(states) == 0:
			return nil, nil, cmdutil.Unreachablef("no daemon runs under %s, and there is no state of an earlier one", data)
		case len(states) > 1:
			return nil, nil, cmdutil.Usagef("no daemon runs, and there are states of several (%s); name one with --qmgr", strings.Join(states, ", "))
		}
		name = states[0]
	}
	dir, err := datadir.DaemonDir(data, name)
	if err != nil {
		return nil, nil, cmdutil.Usagef("%w", err)
	}
	if err := datadir.ActAsOwner(dir); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, nil, cmdutil.Failedf("%w", err)
	}
	offline, err := daemon.OpenOffline(data, name, hclog.NewNullLogger())
	switch {
	case errors.Is(err, datadir.ErrInUse):
		return nil, nil, cmdutil.Refusedf("%w", err)
	case errors.Is(err, daemon.ErrNoState):
		return nil, nil, cmdutil.Unreachablef("%w", err)
	case err != nil:
		return nil, nil, cmdutil.Failedf("%w", err)
	}
	fmt.Fprintf(env.Stderr, "the daemon of %s is not running; this is its stored state\n", name)
	return nil, offline, nil
}

func printLowered(w io.Writer, env *cmdutil.Env, format string, list []httpapi.LoweredItem) error {
	switch format {
	case "json":
		if list == nil {
			list = []httpapi.LoweredItem{}
		}
		return writeJSON(w, list)
	case "jsonl":
		return writeLines(env, list)
	}
	if len(list) == 0 {
		_, err := fmt.Fprintln(w, "nothing is lowered")
		return err
	}
	t := cmdutil.NewTable(cmdutil.Column{Head: "QUEUE", Least: 12}, cmdutil.Column{Head: "QMGR", Least: 8}, cmdutil.Column{Head: "VALUE"}, cmdutil.Column{Head: "BEFORE"},
		cmdutil.Column{Head: "SINCE", Times: true, Spare: true}, cmdutil.Column{Head: "BY", Least: 12}, cmdutil.Column{Head: "COMES BACK", Wrap: true})
	for i := range list {
		l := &list[i]
		t.Add(l.Name(), l.QMgr, l.Attribute+"("+l.Value+")", text(l.Before), moment(l.Since), loweredBy(l), restoredBy(l))
	}
	width, _ := cmdutil.TerminalSize(w)
	return t.Write(w, width)
}

func loweredBy(l *httpapi.LoweredItem) string {
	switch l.By {
	case "other":
		return "somebody else"
	case "program":
		return "a program of " + l.Situation
	default:
		return l.Situation
	}
}

// notDone marks a value that a daemon in observe mode would have lowered.
const notDone = "not done: the daemon only observes"

func restoredBy(l *httpapi.LoweredItem) string {
	if l.Situation == actions.DrainName {
		return "by drain --undo"
	}
	switch l.Back {
	case "clear":
		return "when the situation is over, or by revert"
	case "edge":
		return "by another rule, or by revert"
	case httpapi.BackWould:
		return notDone
	default:
		return "not by the daemon"
	}
}
