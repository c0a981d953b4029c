package mqadmin

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// crtmqmRun is one run of crtmqm.
type crtmqmRun struct {
	env     *cmdutil.Env
	files   []string
	order   string
	ini     []string
	inserts []string
	// set holds the queue manager's attributes from IBM's options, by flag.
	set  map[string]*string
	port int
}

// qmgrOptions maps flags to attributes of the queue manager.
var qmgrOptions = map[string]string{
	"descr": "DESCR", "defxmitq": "DEFXMITQ", "deadq": "DEADQ", "maxhands": "MAXHANDS", "trigint": "TRIGINT", "maxumsgs": "MAXUMSGS",
}

// NewCrtmqmCommand returns the command that creates a queue manager without starting it.
func NewCrtmqmCommand(env *cmdutil.Env) *cobra.Command {
	r := &crtmqmRun{env: env, set: map[string]*string{}}
	cmd := &cobra.Command{
		Use:   "crtmqm QM [--mqsc FILE]... [--data DIR]",
		Short: "Create an embedded queue manager",
		Long: "crtmqm creates a queue manager, and strmqm starts it. The commands of the MQSC files run once,\n" +
			"during creation. If a command is refused, crtmqm reports its line, runs the others, and exits\n" +
			"with 1. These options of IBM MQ's crtmqm work too: -u DLQ, -c TEXT, -d XMITQ, -h HANDLES,\n" +
			"-t INTERVAL, -x MESSAGES, -p PORT, -ic FILE, -iv NAME=VALUE. The others are ignored with a remark.",
		Example: "  situationd crtmqm QM1\n" +
			"  situationd crtmqm QM2 --mqsc qm2.mqsc -u SYSTEM.DEAD.LETTER.QUEUE",
		Args: cmdutil.Exactly(1),
	}
	data := cmdutil.DataFlag(cmd)
	flags := cmd.Flags()
	flags.StringArrayVar(&r.files, "mqsc", nil, "`file` of MQSC commands to run once; can be repeated")
	order := cmdutil.WorkloadFlag(cmd)
	for _, flag := range slices.Sorted(maps.Keys(qmgrOptions)) {
		r.set[flag] = flags.String(flag, "", qmgrOptions[flag]+" of the queue manager")
	}
	flags.IntVar(&r.port, "port", 0, "define and start a listener on this port, on all addresses")
	flags.StringArrayVar(&r.inserts, "insert", nil, "`NAME=VALUE` replaces +NAME+ in the files; separate several with semicolons")
	flags.StringArrayVar(&r.ini, "ini", nil, "ini `file` of IBM MQ; the cluster in its AutoCluster stanza replaces +AUTOCL+")
	quiet := quietFlag(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if *quiet {
			env.Stderr = io.Discard
		}
		r.order = *order
		dir, err := env.OwnDataDir(*data)
		if err != nil {
			return err
		}
		return r.run(cmd, dir, args[0])
	}
	return cmd
}

// quietFlag adds --quiet, the equivalent of IBM's option -z.
func quietFlag(cmd *cobra.Command) *bool {
	return cmd.Flags().Bool("quiet", false, "print no informational output")
}

func (r *crtmqmRun) run(cmd *cobra.Command, data, name string) error {
	inserts, err := r.values()
	if err != nil {
		return err
	}
	o := mqengine.CreateOptions{Data: data, Name: name, MQSC: r.files, Commands: r.commands(cmd), Inserts: inserts}
	if r.port != 0 {
		o.Listen = "127.0.0.1:" + strconv.Itoa(r.port) // used until the listener from the commands exists
	}
	refused, _, err := create(r.env, cmd, o, r.order)
	if err != nil {
		return err
	}
	if _, err := fmt.Fprintf(r.env.Stderr, "queue manager %s created\n", name); err != nil {
		return err
	}
	if refused > 0 {
		return cmdutil.Failedf("crtmqm: %s refused; the others were run", wording.Count(refused, "MQSC command"))
	}
	return nil
}

// commands converts IBM's options to MQSC commands.
func (r *crtmqmRun) commands(cmd *cobra.Command) []string {
	var out []string
	for _, flag := range slices.Sorted(maps.Keys(qmgrOptions)) {
		if cmd.Flags().Changed(flag) {
			out = append(out, "ALTER QMGR "+qmgrOptions[flag]+"("+mqsc.Quote(*r.set[flag])+")")
		}
	}
	if r.port != 0 {
		out = append(out, fmt.Sprintf("DEFINE LISTENER(%s) TRPTYPE(TCP) CONTROL(QMGR) PORT(%d)", api.ListenerOfCreation, r.port))
	}
	return out
}

// values returns the values for the +NAME+ placeholders in MQSC files, from -iv and from the ini files.
func (r *crtmqmRun) values() (map[string]string, error) {
	out := map[string]string{}
	for _, name := range r.ini {
		cluster, err := autoCluster(name)
		if err != nil {
			return nil, cmdutil.Usagef("crtmqm: %w", err)
		}
		if cluster != "" {
			out["AUTOCL"] = cluster
		}
	}
	for _, list := range r.inserts {
		for part := range strings.SplitSeq(list, ";") {
			name, value, ok := strings.Cut(part, "=")
			if !ok || name == "" {
				return nil, cmdutil.Usagef("crtmqm: -iv takes NAME=VALUE, not %q", part)
			}
			out[name] = value
		}
	}
	return out, nil
}

// create creates a queue manager, and prints the commands that were refused or have no effect. existed
// is true if the queue manager was already there.
func create(e *cmdutil.Env, cmd *cobra.Command, o mqengine.CreateOptions, order string) (refused int, existed bool, err error) {
	if err := cmdutil.CheckQMgrName(cmd.Name(), o.Name); err != nil {
		return 0, false, err
	}
	if o.Workload, err = cmdutil.WorkloadOrder(order); err != nil {
		return 0, false, err
	}
	o.Refused = func(s *mqengine.ScriptError) {
		refused++
		fmt.Fprintln(e.Stderr, cmdutil.OneLine(s.Error()))
	}
	o.Remark = func(s *mqengine.ScriptError) {
		fmt.Fprintf(e.Stderr, "%s:%d: remark: %s\n", s.File, s.Line, cmdutil.OneLine(s.Why))
	}
	ctx, stop := cmdutil.UntilSignal(cmd.Context())
	defer stop()
	err = mqengine.Create(ctx, o)
	var unreadable *mqengine.UnreadableError
	switch {
	case errors.Is(err, mqengine.ErrExists):
		return 0, true, &cmdutil.ExitError{Code: cmdutil.ExitRefused, Err: fmt.Errorf("%s: %w", cmd.Name(), err)}
	case errors.As(err, &unreadable):
		return 0, false, cmdutil.Usagef("%s: %w", cmd.Name(), err)
	case err != nil:
		return 0, false, cmdutil.EngineExit(fmt.Errorf("%s: %w", cmd.Name(), cmdutil.Signalled(ctx, err)))
	}
	return refused, false, nil
}

// NewDltmqmCommand returns the command that deletes a stopped queue manager.
func NewDltmqmCommand(env *cmdutil.Env) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "dltmqm QM [--data DIR]",
		Short: "Delete an embedded queue manager and its messages",
		Long: "dltmqm deletes an embedded queue manager with all its definitions and messages. End it with endmqm\n" +
			"first.",
		Example: "  situationd dltmqm QM1",
		Args:    cmdutil.Exactly(1),
	}
	data := cmdutil.DataFlag(cmd)
	quiet := quietFlag(cmd)
	cmd.RunE = func(_ *cobra.Command, args []string) error {
		if *quiet {
			env.Stderr = io.Discard
		}
		dir, err := env.OwnDataDir(*data)
		if err != nil {
			return err
		}
		if err := cmdutil.CheckQMgrName("dltmqm", args[0]); err != nil {
			return err
		}
		if err := mqengine.Delete(dir, args[0]); err != nil {
			return cmdutil.EngineExit(err)
		}
		_, err = fmt.Fprintf(env.Stderr, "queue manager %s deleted\n", args[0])
		return err
	}
	return cmd
}
