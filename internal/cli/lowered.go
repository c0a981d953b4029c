package cli

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/daemon"
)

func newLoweredCommand(env *cmdutil.Env) *cobra.Command {
	var (
		which  daemonFlags
		format string
	)
	cmd := &cobra.Command{
		Use:   "lowered [--members FILE] [-o table|json|jsonl]",
		Short: "List lowered queues: since when, by whom, and how to restore them",
		Long: "lowered lists every attribute that the daemon has lowered and not yet restored, with its original value.\n" +
			"It also lists the watched queues that an operator or another program has disabled. It covers all daemons\n" +
			"of this host, unless --qmgr or --url names one. If a daemon is not running, it reads that daemon's files.",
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
			list, err := which.lowered(cmd.Context(), env)
			if err != nil && len(list) == 0 { // an empty list would claim that nothing is lowered
				return err
			}
			return errors.Join(printLowered(env.Stdout, env, format, list), err)
		},
	}
	which.register(cmd)
	which.registerMembers(cmd)
	cmd.Flags().StringVarP(&format, "output", "o", "table", "table, json or jsonl")
	return cmd
}

// lowered returns the lowered values of the daemon that the flags name, or else of all daemons on this host. After an
// error, the list has the values of the daemons that could be read.
func (f *daemonFlags) lowered(ctx context.Context, env *cmdutil.Env) ([]apitype.LoweredItem, error) {
	if f.url != "" || f.qmgr != "" {
		client, offline, err := f.findOrOpen(env)
		if err != nil {
			return nil, err
		}
		return readLowered(ctx, client, offline)
	}
	var all []apitype.LoweredItem
	folders, err := f.allFolders(env)
	for _, folder := range folders {
		list, failure := folder.lowered(ctx, env)
		all = append(all, list...)
		err = errors.Join(err, failure)
	}
	return all, err
}

// readLowered asks the client, or else reads the stored state and closes it.
func readLowered(ctx context.Context, client *daemonClient, offline *daemon.Offline) ([]apitype.LoweredItem, error) {
	if offline != nil {
		answer, err := offline.Lowered()
		return answer.Lowered, errors.Join(err, offline.Close())
	}
	var answer apitype.Lowered
	err := client.get(ctx, "/api/v1/lowered", &answer)
	return answer.Lowered, err
}

func printLowered(w io.Writer, env *cmdutil.Env, format string, list []apitype.LoweredItem) error {
	switch format {
	case "json":
		if list == nil {
			list = []apitype.LoweredItem{}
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

func loweredBy(l *apitype.LoweredItem) string {
	switch l.By {
	case apitype.ByOther:
		return "somebody else"
	case apitype.ByProgram:
		return "a program run by " + l.Situation
	default:
		return l.Situation
	}
}

// notDone marks a value that a daemon in observe mode would have lowered.
const notDone = "not done: the daemon only observes"

func restoredBy(l *apitype.LoweredItem) string {
	if l.Situation == actions.DrainName {
		return "by drain --undo"
	}
	switch l.Back {
	case apitype.BackClear:
		return "when the situation is over, or by revert"
	case apitype.BackEdge:
		return "by another rule, or by revert"
	case apitype.BackWould:
		return notDone
	default:
		return "not by the daemon"
	}
}
