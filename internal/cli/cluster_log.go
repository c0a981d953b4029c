package cli

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/situationd/situationd/internal/backend/connect"
	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/ops/clusterfile"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// clusterLog is one run of cluster log.
type clusterLog struct {
	env          *cmdutil.Env
	cluster      *clusterfile.Cluster
	format, qmgr string
	since        uint64
	wait         time.Duration
}

func newClusterLogCommand(env *cmdutil.Env) *cobra.Command {
	var (
		file     string
		commands bool
	)
	l := clusterLog{env: env}
	cmd := &cobra.Command{
		Use:   "log --file FILE [--since NUMBER]",
		Short: "List the numbered changes of a cluster, and the members that have them",
		Long: "cluster log lists the changes to a cluster's queues and members, and shows which members have received\n" +
			"each change. It asks the full repositories in the order of the file, until one answers. Each repository\n" +
			"numbers the changes itself, so use --since together with --qmgr.",
		Example: "  situationd cluster log --file cluster.yaml\n" +
			"  situationd cluster log --file cluster.yaml --qmgr QM1 --since 40",
		Args: cmdutil.Exactly(0),
	}
	data := cmdutil.DataFlag(cmd)
	cmd.Flags().StringVar(&file, "file", "", "cluster file")
	cmd.Flags().Uint64Var(&l.since, "since", 0, "only changes with a higher number")
	cmd.Flags().StringVar(&l.qmgr, "qmgr", "", "member whose log is read (default: a full repository)")
	cmd.Flags().BoolVar(&commands, "commands", false, "list the MQSC that cluster start and cluster reload have run from this host, instead of the changes")
	cmd.Flags().DurationVar(&l.wait, "wait", 5*time.Second, "how long a member may take to answer")
	cmd.Flags().StringVarP(&l.format, "output", "o", "table", "table, json or jsonl")
	cmd.RunE = func(cmd *cobra.Command, _ []string) (err error) {
		if err := checkFormat("cluster log", l.format); err != nil {
			return err
		}
		if l.cluster, err = openCluster(env, file, *data); err != nil {
			return err
		}
		if l.qmgr != "" && l.cluster.File.Member(l.qmgr) == nil {
			return cmdutil.Usagef("cluster log: the file has no member %s", l.qmgr)
		}
		if commands {
			return l.printCommands()
		}
		return l.run(cmd.Context())
	}
	return cmd
}

func (l *clusterLog) run(ctx context.Context) error {
	from, err := runningMember(l.cluster)
	if err != nil {
		return err
	}
	ask := connect.EmbeddedMembers(l.cluster.Data, from, l.env.Appl("situationd"), l.wait)
	show, err := mqsc.ParseCommand("DISPLAY CLUSLOG('" + l.cluster.File.Cluster + "') ALL")
	if err != nil {
		return cmdutil.Usagef("cluster log: %w", err)
	}
	var reasons []string
	for _, m := range l.cluster.File.Members {
		if m.Name != l.qmgr && (l.qmgr != "" || !m.Full) {
			continue
		}
		var changes []clusterfile.Logged
		results, err := ask(ctx, m.Name, show)
		if err == nil {
			changes, err = clusterfile.ReadChanges(&results[0])
		}
		if err == nil {
			return l.print(m.Name, changes)
		}
		reasons = append(reasons, m.Name+": "+strings.TrimPrefix(cmdutil.OneLine(err.Error()), m.Name+": "))
	}
	return cmdutil.Unreachablef("cluster log: %s; --qmgr reads the log of another member", strings.Join(reasons, "; "))
}

func (l *clusterLog) print(qmgr string, changes []clusterfile.Logged) error {
	var newest, compacted uint64
	for i := range changes {
		if c := &changes[i]; c.Seq != newest+1 {
			compacted = c.Seq - 1
		}
		newest = changes[i].Seq
	}
	note := ""
	switch {
	case l.since > newest:
		note = "; --since is from another member's log, or from before a restore"
	case l.since < compacted:
		note = fmt.Sprintf("; up to number %d, it keeps only the last change of each object", compacted)
	}
	fmt.Fprintf(l.env.Stderr, "the log of %s ends at %d%s\n", qmgr, newest, note)
	changes = slices.DeleteFunc(changes, func(c clusterfile.Logged) bool { return c.Seq <= l.since })
	switch l.format {
	case "json":
		return writeJSON(l.env.Stdout, changes)
	case "jsonl":
		return writeLines(l.env, changes)
	}
	t := cmdutil.NewTable(cmdutil.Column{Head: "NO."}, cmdutil.Column{Head: "TIME", Times: true}, cmdutil.Column{Head: "QMGR", Least: 8}, cmdutil.Column{Head: "OBJECT", Least: 12},
		cmdutil.Column{Head: "SEEN BY", Wrap: true}, cmdutil.Column{Head: "NOT YET", Wrap: true}, cmdutil.Column{Head: "CHANGE", Wrap: true})
	for i := range changes {
		c := &changes[i]
		t.Add(fmt.Sprint(c.Seq), c.Time.Format(time.RFC3339), c.QMgr, c.Object, strings.Join(c.SeenBy, " "),
			orDash(strings.Join(c.UnseenBy, " ")), strings.TrimSpace(c.Change+" "+c.Attributes))
	}
	width, _ := cmdutil.TerminalSize(l.env.Stdout)
	return t.Write(l.env.Stdout, width)
}

func (l *clusterLog) printCommands() error {
	entries, err := l.cluster.Log()
	if err != nil {
		return cmdutil.Failedf("cluster log: %w", err)
	}
	entries = slices.DeleteFunc(entries, func(e clusterfile.Entry) bool { return e.Seq <= l.since || (l.qmgr != "" && e.QMgr != l.qmgr) })
	switch l.format {
	case "json":
		return writeJSON(l.env.Stdout, append([]clusterfile.Entry{}, entries...))
	case "jsonl":
		return writeLines(l.env, entries)
	}
	t := cmdutil.NewTable(cmdutil.Column{Head: "NO."}, cmdutil.Column{Head: "TIME", Times: true}, cmdutil.Column{Head: "BY", Spare: true}, cmdutil.Column{Head: "QMGR", Least: 8},
		cmdutil.Column{Head: "RESULT"}, cmdutil.Column{Head: "COMMAND", Wrap: true})
	for i := range entries {
		e := &entries[i]
		text := e.Command
		if e.Reason != "" {
			text += ": " + e.Reason
		}
		t.Add(fmt.Sprint(e.Seq), e.Time.Format(time.RFC3339), e.By, e.QMgr, e.Result, text)
	}
	width, _ := cmdutil.TerminalSize(l.env.Stdout)
	return t.Write(l.env.Stdout, width)
}
