package cli

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"net/url"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/util/wording"
)

func newExplainSituationCommand(env *cmdutil.Env) *cobra.Command {
	var (
		which  daemonFlags
		format string
	)
	cmd := &cobra.Command{
		Use:   "situation NAME [QUEUE]",
		Short: "Show why a rule acted or not: formula, values and safety checks",
		Long: "explain situation prints a rule's formula with its current values, and the safety checks that block its\n" +
			"actions. NAME is the name of a rule, as status --all shows it. An availability rule appears as NAME.idle,\n" +
			"and you can leave out .idle. A rule from protect has the name of its queue. Without QUEUE, the command\n" +
			"explains every object that the rule watches.",
		Example: "  situationd explain situation ORDERS\n" +
			"  situationd explain situation AlmostFull PAY.IN -o json",
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) != 1 && len(args) != 2 {
				return cmdutil.Usagef("explain situation takes a rule's name and an optional queue; usage: %s", cmd.UseLine())
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := checkFormat("explain situation", format); err != nil {
				return err
			}
			client, err := which.find(env)
			if err != nil {
				return err
			}
			query := url.Values{"name": {args[0]}}
			if len(args) == 2 {
				query.Set("queue", args[1])
			}
			var answer struct {
				Items []apitype.Explanation `json:"items"`
			}
			if err := client.get(cmd.Context(), "/api/v1/explain/situation?"+query.Encode(), &answer); err != nil {
				return err
			}
			switch format {
			case "json":
				return writeJSON(env.Stdout, answer.Items)
			case "jsonl":
				return writeLines(env, answer.Items)
			}
			return printExplanations(env, answer.Items)
		},
	}
	which.register(cmd)
	cmd.Flags().StringVarP(&format, "output", "o", "table", "table, json or jsonl")
	return cmd
}

func printExplanations(env *cmdutil.Env, list []apitype.Explanation) error {
	var b bytes.Buffer
	for i := range list {
		if i > 0 {
			b.WriteByte('\n')
		}
		x := &list[i]
		fmt.Fprintf(&b, "%s of %s on %s: %s, %s since %s\n", x.Situation, x.Name(), x.QMgr, x.State, x.Verdict.Describe(x.WarmsUp), moment(x.Since))
		t := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
		explainFormula(t, "formula", &x.Formula)
		if x.Recovery != nil {
			explainFormula(t, "recovery", x.Recovery)
		}
		for _, line := range explainLines(x) {
			fmt.Fprintf(t, "  %s\t%s\n", line[0], cmdutil.OneLine(line[1]))
		}
		if err := t.Flush(); err != nil {
			return err
		}
	}
	width, _ := cmdutil.TerminalSize(env.Stdout)
	_, err := io.WriteString(env.Stdout, cmdutil.Folded(b.String(), width))
	return err
}

func explainFormula(t *tabwriter.Writer, name string, f *apitype.ExplainedFormula) {
	fmt.Fprintf(t, "  %s\t%s\tis %s\n", name, cmdutil.OneLine(wording.Formula(f.Text)), f.Result)
	for _, p := range f.Parts {
		values := p.Values
		if values == "" {
			values = p.Text
		}
		fmt.Fprintf(t, "  \t  %s\t%s\t%s\n", cmdutil.OneLine(p.Text), cmdutil.OneLine(values), p.Result)
	}
}

// explainLines returns the labelled lines that follow the formulas.
func explainLines(x *apitype.Explanation) [][2]string {
	var out [][2]string
	add := func(name, value string) {
		if value != "" {
			out = append(out, [2]string{name, value})
		}
	}
	add("instance", x.DescribeService())
	for i := range x.Others {
		add("on "+x.Others[i].QMgr, cmp.Or(x.Others[i].DescribeService(), "no daemon reports on it, so it counts as busy"))
	}
	add("sampled", moment(x.Sampled))
	if x.Next != nil {
		add("next sample", moment(x.Next))
	}
	if x.Opened != nil {
		add("opened", moment(x.Opened))
	}
	add("progress", x.Progress)
	if x.Acted != nil {
		add("triggered", moment(x.Acted))
	}
	add("intent", x.Intent)
	for _, h := range x.Held {
		add("blocked", string(h.Guard)+": "+h.Reason)
	}
	add("failure", x.Failure)
	if r := x.LastReader; r != nil {
		add("last reader", r.Who()+", last seen "+moment(&r.Seen))
	}
	for _, r := range x.Remarks {
		add("remark", r)
	}
	for i := range x.Lowered {
		l := &x.Lowered[i]
		what := fmt.Sprintf("%s(%s), previously %s, since %s, by %s", l.Attribute, l.Value, text(l.Before), moment(l.Since), strings.TrimSpace(loweredBy(l)))
		if l.Back == apitype.BackWould && x.Observe {
			what += "; not done: the rule only observes"
		} else if l.Back == apitype.BackWould {
			what += "; " + notDone
		}
		add("lowered", what)
	}
	return out
}
