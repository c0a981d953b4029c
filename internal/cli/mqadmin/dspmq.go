package mqadmin

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/mqengine"
)

// QMgrLine is the JSON form of a queue manager. Its keys are stable.
type QMgrLine struct {
	QMgr   string `json:"qmgr"`
	Status string `json:"status"`
	PID    *int   `json:"pid"`
	Folder string `json:"folder"`
}

// dspmqRun is one run of dspmq.
type dspmqRun struct {
	env *cmdutil.Env
	// show holds the values of -o: an output format, or IBM's names of columns.
	show showWords

	active, instances, processes, untranslated, status bool
}

// showWords collects the values of -o, which may be repeated.
type showWords []string

func (w *showWords) String() string { return strings.Join(*w, ",") }

func (w *showWords) Type() string { return "string" }

func (w *showWords) Set(word string) error {
	if slices.Equal(*w, showWords{"table"}) { // the default
		*w = nil
	}
	*w = append(*w, word)
	return nil
}

// NewDspmqCommand returns the command that lists the queue managers of this host.
func NewDspmqCommand(env *cmdutil.Env) *cobra.Command {
	r := &dspmqRun{env: env}
	cmd := &cobra.Command{
		Use:   "dspmq [-m QM] [-o table|json|jsonl] [--data DIR]",
		Short: "List the embedded queue managers and their status",
		Long: "dspmq lists the queue managers of this host. Use -o json or -o jsonl in programs. As in IBM MQ,\n" +
			"-o status, -o default, -o standby and -o all select the columns.",
		Example: "  situationd dspmq\n" +
			"  situationd dspmq -m QM1 -o json",
		Args: cmdutil.Exactly(0),
	}
	data := cmdutil.DataFlag(cmd)
	flags := cmd.Flags()
	only := flags.StringP("qmgr", "m", "", "only this queue manager")
	r.show = showWords{"table"}
	flags.VarP(&r.show, "output", "o", "table, json or jsonl; or status, default, standby, all as in MQ")
	flags.BoolVarP(&r.active, "active", "a", false, "only running queue managers")
	flags.BoolVarP(&r.instances, "instances", "x", false, "also show each queue manager's host")
	flags.BoolVarP(&r.processes, "processes", "c", false, "also show each queue manager's process")
	flags.BoolVarP(&r.untranslated, "untranslated", "n", false, "the status in capitals, for scripts")
	flags.BoolVarP(&r.status, "status", "s", false, "show the status (always on)")
	cmd.RunE = func(*cobra.Command, []string) error {
		dir, err := env.DataDir(*data)
		if err != nil {
			return err
		}
		list, err := listQMgrs(dir, *only)
		if err != nil {
			return cmdutil.EngineExit(err)
		}
		if r.active {
			list = slices.DeleteFunc(list, func(i mqengine.Info) bool { return i.PID == 0 })
		}
		return r.print(list)
	}
	return cmd
}

func listQMgrs(dir, only string) ([]mqengine.Info, error) {
	if only == "" {
		return mqengine.List(dir)
	}
	if err := cmdutil.CheckQMgrName("dspmq", only); err != nil {
		return nil, err
	}
	info, err := mqengine.Look(dir, only)
	if err != nil {
		return nil, err
	}
	return []mqengine.Info{info}, nil
}

func (r *dspmqRun) print(list []mqengine.Info) error {
	enc := json.NewEncoder(r.env.Stdout)
	switch {
	case slices.Contains(r.show, "json"):
		return enc.Encode(qmgrLines(list))
	case slices.Contains(r.show, "jsonl"):
		for _, line := range qmgrLines(list) {
			if err := enc.Encode(&line); err != nil {
				return err
			}
		}
		return nil
	}
	if err := r.check(); err != nil {
		return err
	}
	for _, info := range list {
		if _, err := io.WriteString(r.env.Stdout, r.text(info)); err != nil {
			return err
		}
	}
	return nil
}

func qmgrLines(list []mqengine.Info) []QMgrLine {
	lines := make([]QMgrLine, len(list))
	for i, info := range list {
		lines[i] = QMgrLine{QMgr: info.Name, Status: info.Status, Folder: info.Folder}
		if info.PID != 0 {
			lines[i].PID = &info.PID
		}
	}
	return lines
}

// check rejects unknown values of -o, and warns about those without effect.
func (r *dspmqRun) check() error {
	for _, what := range r.show {
		switch what {
		case "table", "status", "default", "standby", "all":
		case "installation", "nativeha", "ha", "dr", "uniform":
			fmt.Fprintf(r.env.Stderr, "dspmq: -o %s has no meaning here: there is one installation, and a queue manager has one instance\n", what)
		default:
			return cmdutil.Usagef("dspmq: -o is table, json or jsonl, or status, default, standby or all as in MQ, not %q", what)
		}
	}
	return nil
}

// text formats a queue manager as IBM's dspmq does.
func (r *dspmqRun) text(info mqengine.Info) string {
	var b strings.Builder
	shows := func(what string) bool { return slices.Contains(r.show, what) || slices.Contains(r.show, "all") }
	fmt.Fprintf(&b, "QMNAME(%s)", info.Name)
	asksForStatus := r.status || shows("table") || shows("status")
	asksForOther := shows("default") || shows("standby")
	if asksForStatus || !asksForOther {
		status := info.Status
		if r.untranslated {
			status = strings.ToUpper(status)
		}
		fmt.Fprintf(&b, " STATUS(%s)", status)
	}
	if shows("default") {
		b.WriteString(" DEFAULT(no)")
	}
	if shows("standby") {
		b.WriteString(" STANDBY(Not permitted)")
	}
	b.WriteByte('\n')
	if r.instances && info.PID != 0 {
		host, err := os.Hostname()
		if err != nil {
			host = "localhost"
		}
		fmt.Fprintf(&b, "    INSTANCE(%s) MODE(Active)\n", host)
	}
	if r.processes && info.PID != 0 {
		fmt.Fprintf(&b, "    PID(%d)\n", info.PID)
	}
	return b.String()
}
