package cli

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/situationd/situationd/internal/backend/connect"
	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/ops/consumers"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/mqsc"
)

func newConsumersCommand(env *cmdutil.Env) *cobra.Command {
	var (
		from, qmgr, format string
		chosen             selection
		wait               time.Duration
	)
	cmd := &cobra.Command{
		Use:   "consumers QUEUE [--qmgr NAME | --from QM | --config FILE...] [--wait DURATION] [-o table|json|jsonl]",
		Short: "Show the readers of a queue on each queue manager of the cluster",
		Long: "consumers shows the depth, the readers and their last MQGET for every instance of a queue. It needs no\n" +
			"daemon, because it asks the command servers of the other queue managers. On IBM MQ it connects as the\n" +
			"daemon's configuration file describes; the default is the file that init wrote. With connect: mqi in that\n" +
			"file, it reaches only one queue manager, and names the hosts on which to ask about the others.",
		Example: "  situationd consumers ORDERS\n" +
			"  situationd consumers ORDERS --config /etc/situationd/situationd.yaml -o json",
		Args: cmdutil.Exactly(1),
	}
	data := cmdutil.DataFlag(cmd)
	cmd.Flags().StringVar(&from, "from", "", "embedded queue manager to ask for the instances (default: the one on this host that knows the most instances)")
	cmd.Flags().StringVar(&qmgr, "qmgr", "", qmgrOfFileUsage)
	cmd.Flags().StringArrayVar(&chosen.files, "config", nil, "connect as this configuration `file` describes; repeat it for queue managers that the first one cannot reach")
	cmd.Flags().DurationVar(&wait, "wait", 5*time.Second, "how long a queue manager may take to answer")
	cmd.Flags().StringVarP(&format, "output", "o", "table", "table, json or jsonl")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		switch {
		case from != "" && len(chosen.files) > 0:
			return cmdutil.Usagef("consumers: --from and --config both select the queue manager to ask; use one of them")
		case args[0] == "":
			return cmdutil.Usagef("consumers: the queue's name is empty")
		case wait < time.Second:
			return cmdutil.Usagef("consumers: --wait must be at least 1s, not %s", wait)
		}
		if err := checkFormat("consumers", format); err != nil {
			return err
		}
		if from != "" {
			chosen.embedded = []string{from}
		}
		if err := chosen.complete(env, "consumers", *data, qmgr); err != nil {
			return err
		}
		ask, names, err := askMembers(env, *data, chosen, wait)
		if err != nil {
			return err
		}
		ctx, cancel := context.WithTimeout(cmd.Context(), 4*wait) // each member gets a few commands
		defer cancel()
		from := names[0]
		if len(names) > 1 {
			from = consumers.Best(ctx, consumers.Ask(ask), names, args[0])
		}
		view, err := consumers.Look(ctx, consumers.Ask(ask), from, args[0])
		switch {
		case errors.Is(err, consumers.ErrUnknown):
			return cmdutil.Failedf("consumers: %w", err)
		case err != nil && len(chosen.files) > 0:
			return cmdutil.Unreachablef("consumers: %w", err)
		case err != nil:
			return cmdutil.EngineExit(fmt.Errorf("consumers: %w", err))
		}
		return printConsumers(env, format, view)
	}
	return cmd
}

// askMembers returns a function that queries the members of a cluster, and the queue managers to start from.
func askMembers(env *cmdutil.Env, data string, chosen selection, wait time.Duration) (connect.AskMember, []string, error) {
	if len(chosen.files) > 0 {
		return askByFiles(env, data, chosen.files, wait)
	}
	dir, err := env.DataDir(data)
	if err != nil {
		return nil, nil, err
	}
	return connect.EmbeddedMembers(dir, chosen.embedded[0], env.Appl("situationd"), wait), chosen.embedded, nil
}

// askByFiles connects to each queue manager as its own configuration file describes. It reaches all others
// through the first file.
func askByFiles(env *cmdutil.Env, data string, files []string, wait time.Duration) (connect.AskMember, []string, error) {
	askers := map[string]connect.AskMember{}
	var names []string
	reachesOthers := map[string]bool{}
	for _, file := range files {
		cfg, err := readConfigFile(env, file, config.LoadWithoutRules)
		if err != nil {
			return nil, nil, err
		}
		dir, err := dataOfFile(env, cfg, data)
		if err != nil {
			return nil, nil, err
		}
		name := cfg.QueueManager.Name
		reachesOthers[name] = cfg.QueueManager.Connect != config.MQI
		askers[name] = connect.NewDialer(&cfg.QueueManager, connect.Options{Data: dir}).Members(wait)
		names = append(names, name)
	}
	return func(ctx context.Context, qmgr string, cmds ...*mqsc.Command) ([]mqsc.Result, error) {
		ask := askers[qmgr]
		if ask == nil && !reachesOthers[names[0]] {
			return nil, fmt.Errorf("a file with connect: mqi reaches only one queue manager; run the command%s, or add --config with this queue manager's file", hostOfMember(env, qmgr))
		}
		if ask == nil {
			ask = askers[names[0]]
		}
		return ask(ctx, qmgr, cmds...)
	}, names, nil
}

// runningQMgrs lists the embedded queue managers that run on this host. It returns an error if there are none.
func runningQMgrs(dir string) ([]string, error) {
	list, err := mqengine.List(dir)
	if err != nil {
		return nil, cmdutil.EngineExit(err)
	}
	var names []string
	for _, q := range list {
		if q.Status == mqengine.StatusRunning {
			names = append(names, q.Name)
		}
	}
	if len(names) == 0 {
		return nil, cmdutil.Unreachablef("no embedded queue manager runs under %s; for IBM MQ give --config FILE", dir)
	}
	return names, nil
}

func printConsumers(env *cmdutil.Env, format string, view *consumers.View) error {
	switch format {
	case "json":
		return writeJSON(env.Stdout, view)
	case "jsonl":
		return writeLines(env, view.Instances)
	}
	t := cmdutil.NewTable(cmdutil.Column{Head: "QMGR", Least: 8}, cmdutil.Column{Head: "READERS"}, cmdutil.Column{Head: "APPLICATIONS", Wrap: true}, cmdutil.Column{Head: "LAST GET", Spare: true},
		cmdutil.Column{Head: "DEPTH"}, cmdutil.Column{Head: "PUT"})
	for i := range view.Instances {
		in := &view.Instances[i]
		apps := make([]string, len(in.Applications))
		for j, a := range in.Applications {
			apps[j] = describeApplication(a)
		}
		readers := cmp.Or(strings.Join(apps, ", "), "-")
		if in.Error != "" {
			readers = "no answer: " + in.Error
		}
		t.Add(in.QMgr, orUnknown(in.Readers), readers, orDash(deref(in.LastGet)), orUnknown(in.Depth), orDash(deref(in.Put)))
	}
	var b bytes.Buffer
	width, _ := cmdutil.TerminalSize(env.Stdout)
	if err := t.Write(&b, width); err != nil {
		return err
	}
	if view.Free != nil {
		fmt.Fprintf(&b, "room for %s in the instances that accept messages\n", wording.Count(*view.Free, "message"))
	}
	_, err := b.WriteTo(env.Stdout)
	return err
}

// describeApplication adds a client's login and addresses to its name.
func describeApplication(a consumers.Application) string {
	text := a.Name
	if a.Handles > 1 {
		text += " x" + strconv.Itoa(a.Handles)
	}
	if len(a.Addresses) > 0 {
		text += " (" + wording.Origin(0, a.User, strings.Join(a.Addresses, " ")) + ")"
	}
	return text
}

func orUnknown(n *int) string {
	if n == nil {
		return "?"
	}
	return strconv.Itoa(*n)
}

func deref(s *string) string {
	if s == nil {
		return ""
	}
	return *s
}
