package cli

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/workload"
)

// newExplainRoutingCommand returns the command that shows where a message would go, and why.
func newExplainRoutingCommand(env *cmdutil.Env) *cobra.Command {
	var q routingQuestion
	var format string
	cmd := &cobra.Command{
		Use:   "routing QUEUE [--from QM] [--to QM] [--bind notfixed|open|group] [--arriving] [--qmgr NAME | --url URL] [-o table|json|jsonl]",
		Short: "Show where a message would go, and why",
		Long: "explain routing shows how each step of the cluster workload algorithm treats each instance of a queue. It\n" +
			"puts no message, and does not affect where the next one goes. An embedded queue manager answers itself.\n" +
			"On IBM MQ, the daemon must be running: it applies the algorithm to the instances that its queue manager\n" +
			"knows, and lists the inputs that it cannot see.\n\n" +
			"The exit code is 1 if the queue's name cannot be resolved. Otherwise it is 0, even if a put would fail.",
		Example: "  situationd explain routing DCQ1 --from QM1\n  situationd explain routing REPLIES --from QM2 --to QM1 -o json",
		Args:    cmdutil.Exactly(1),
	}
	flags := cmd.Flags()
	flags.StringVar(&q.from, "from", "", "queue manager where the message is put (default: the daemon's queue manager)")
	flags.StringVar(&q.bind, "bind", "asqdef", "how the queue is opened: open, notfixed or group; asqdef uses DEFBIND of the instance")
	flags.StringVar(&q.QMgr, "to", "", "target queue manager that the application names, such as a ReplyToQMgr")
	flags.BoolVar(&q.Arriving, "arriving", false, "treat the message as one that arrives over a cluster channel at the queue manager of --from")
	q.daemon.register(cmd)
	flags.StringVarP(&format, "output", "o", "table", "table, json or jsonl")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		q.Queue, q.bind = args[0], strings.ToLower(q.bind)
		q.from = cmp.Or(q.from, q.daemon.qmgr)
		var err error
		if q.Bind, err = bindOptionOf(q.bind); err != nil {
			return err
		}
		if err := checkFormat("explain routing", format); err != nil {
			return err
		}
		if q.Queue == "" {
			return cmdutil.Usagef("explain routing: the queue's name is empty")
		}
		res, err := q.ask(cmd.Context(), env)
		if err != nil {
			return cmdutil.EngineExit(err)
		}
		return writeRouting(env, res, format)
	}
	return cmd
}

func bindOptionOf(word string) (int32, error) {
	switch word {
	case "asqdef":
		return 0, nil
	case "open":
		return mqi.MQOO_BIND_ON_OPEN, nil
	case "notfixed":
		return mqi.MQOO_BIND_NOT_FIXED, nil
	case "group":
		return mqi.MQOO_BIND_ON_GROUP, nil
	}
	return 0, cmdutil.Usagef("explain routing: --bind is open, notfixed, group or asqdef, not %q", word)
}

func writeRouting(e *cmdutil.Env, res *api.Explanation, format string) error {
	if format == "table" {
		return printRouting(e.Stdout, res)
	}
	for _, note := range res.Notes {
		if _, err := fmt.Fprintf(e.Stderr, "%s\n", cmdutil.OneLine(note)); err != nil {
			return err
		}
	}
	data := *res
	data.Notes = nil
	if format == "json" {
		return writeJSON(e.Stdout, &data)
	}
	return writeJSONLine(e.Stdout, &data)
}

// routingColumns is the maximum number of instances that get a column. With more, only the excluded
// ones are listed.
const routingColumns = 6

// printRouting prints the elimination table.
func printRouting(w io.Writer, x *api.Explanation) error {
	var b strings.Builder
	binds := map[string]string{"open": "bind on open", "notfixed": "bind not fixed", "group": "bind on group"}
	how := "put on"
	if x.Arriving {
		how = "arriving over a cluster channel at"
	}
	fmt.Fprintf(&b, "%s, %s %s, %s", x.Queue, how, x.From, binds[x.Bind])
	if x.QMgr != "" {
		fmt.Fprintf(&b, ", to queue manager %s", x.QMgr)
	}
	if x.Workload != "modern" {
		fmt.Fprintf(&b, ", workload %s", x.Workload)
	}
	b.WriteString("\n")
	for _, p := range x.Path {
		fmt.Fprintf(&b, "through %s\n", p)
	}
	width, _ := cmdutil.TerminalSize(w)
	if columns := routingTable(x); len(columns) > 0 {
		table := columnsOf(x, columns)
		if len(columns) > routingColumns || cmdutil.Folded(table, width) != table {
			table = exclusions(x)
		}
		b.WriteString(table)
	}
	switch {
	case x.Chosen == nil:
		fmt.Fprintf(&b, "=> no instance: a put fails with %s\n", x.Reason)
	case len(x.Share) > 1 && len(x.Unknown) > 0:
		fmt.Fprintf(&b, "=> %s\n", workload.Shares(x.Share))
	case len(x.Share) > 1:
		fmt.Fprintf(&b, "=> %s; the next message goes to %s\n", workload.Shares(x.Share), *x.Chosen)
	default:
		fmt.Fprintf(&b, "=> %s gets 100 %%\n", *x.Chosen)
	}
	for _, note := range x.Notes {
		fmt.Fprintf(&b, "%s\n", cmdutil.OneLine(note))
	}
	for _, gap := range x.Unknown {
		fmt.Fprintf(&b, "not known: %s\n", cmdutil.OneLine(gap))
	}
	_, err := io.WriteString(w, cmdutil.Folded(b.String(), width))
	return err
}

// candidate is one column: a queue manager, plus the channel if several lead to it.
type candidate struct{ qmgr, channel string }

func (w candidate) String() string {
	if w.channel == "" {
		return w.qmgr
	}
	return w.qmgr + "/" + w.channel
}

// routingTable returns the columns: the instances that the algorithm starts with.
func routingTable(x *api.Explanation) []candidate {
	if len(x.Steps) == 0 {
		return nil
	}
	var out []candidate
	for _, v := range x.Steps[0].Candidates {
		out = append(out, candidate{v.QMgr, v.Channel})
	}
	return out
}

// columnsOf formats the elimination table with a column for each instance.
func columnsOf(x *api.Explanation, columns []candidate) string {
	rows := [][]string{{"step"}}
	for _, c := range columns {
		rows[0] = append(rows[0], c.String())
	}
	for _, s := range x.Steps {
		row := []string{fmt.Sprintf("%2d %s", s.Number, s.Step)}
		for i, next := 0, 0; i < len(columns); i++ {
			cell := "-"
			if next < len(s.Candidates) && (candidate{s.Candidates[next].QMgr, s.Candidates[next].Channel}) == columns[i] {
				v := s.Candidates[next]
				next++
				cell = v.Value + " " + verdictWord(s.Number, v.Kept && (s.Number != lastStep || len(x.Unknown) == 0))
			}
			row = append(row, strings.TrimSpace(cell))
		}
		rows = append(rows, row)
	}
	var b strings.Builder
	widths := make([]int, len(rows[0]))
	for _, row := range rows {
		for i, cell := range row {
			widths[i] = max(widths[i], len(cell))
		}
	}
	for _, row := range rows {
		line := ""
		for i, cell := range row {
			line += fmt.Sprintf("%-*s  ", widths[i], cell)
		}
		b.WriteString(strings.TrimRight(line, " ") + "\n")
	}
	return b.String()
}

// verdictWord returns the word for a cell. The last step excludes no instance; it only picks the next one.
func verdictWord(number int, kept bool) string {
	switch {
	case number == lastStep && kept:
		return "next"
	case number == lastStep:
		return ""
	case kept:
		return "keep"
	default:
		return "out"
	}
}

// lastStep is the choice by weight among the remaining instances.
const lastStep = 15

// exclusions lists, for each step, the number of remaining instances and the excluded ones.
func exclusions(x *api.Explanation) string {
	var b strings.Builder
	for _, s := range x.Steps {
		kept := 0
		var out []string
		for _, v := range s.Candidates {
			if v.Kept {
				kept++
			} else {
				out = append(out, candidate{v.QMgr, v.Channel}.String()+" "+v.Value)
			}
		}
		if s.Number == lastStep {
			fmt.Fprintf(&b, "%2d %-17s %d left\n", s.Number, s.Step, len(s.Candidates))
			continue
		}
		fmt.Fprintf(&b, "%2d %-17s %d of %d stay", s.Number, s.Step, kept, len(s.Candidates))
		const most = 8
		if n := len(out); n > most {
			out = append(out[:most], fmt.Sprintf("and %d more", n-most))
		}
		if len(out) > 0 {
			fmt.Fprintf(&b, "; out: %s", strings.Join(out, ", "))
		}
		b.WriteString("\n")
	}
	return b.String()
}
