package cli

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/ops/report"
	"github.com/situationd/situationd/internal/peers/estate"
)

// reportFlags are the flags of the command report.
type reportFlags struct {
	which                daemonFlags
	since, until, format string
	config               string
	period               report.Period
	queues               []string // the only queues to ask for; empty for all
}

func newReportCommand(env *cmdutil.Env) *cobra.Command {
	f := &reportFlags{}
	cmd := &cobra.Command{
		Use:   "report [--since 7d] [--members FILE] [-o table|csv|json|rules|mqsc]",
		Short: "Summarize each queue's gaps and waits, and advise which to protect",
		Long: "report shows how often and how long each queue lacked a working reader, and advises which queues to\n" +
			"protect. It reads the recorded samples and the journal, so it needs no running daemon. Use --site or\n" +
			"--members to include how long messages waited on the other queue managers.\n\n" +
			"An instance is served while a reader gets its messages. A gap is a period in which one instance was not\n" +
			"served, or its reader was behind, while another instance was served. It lasts until the instance is\n" +
			"served again. A period without samples counts as unknown, never as a gap.\n\n" +
			"  STRANDED  the greatest depth of the queue in each gap, added up\n" +
			"  WAIT      the longest wait of a message; needs MONQ\n" +
			"  LATE      the time during which a message had waited longer than max_wait; needs MONQ\n" +
			"  OUTAGES   the number of periods in which no instance was served\n" +
			"  LOWERED   how often a rule lowered an instance, or an observing rule would have\n" +
			"  SHORT     how many of those times the reader was back within a minute\n\n" +
			"ADVICE is the first of these that applies:\n\n" +
			"  unknown     samples cover less than 90 % of the time\n" +
			"  has a rule  a rule acts on the queue (\"acts\" in JSON and CSV); --members adds how well it is protected\n" +
			"  prepare     messages wait unread, and no rule could bring them to a reader\n" +
			"  leave       the queue has one instance, is triggered, or pauses regularly for over 10 % of the time\n" +
			"  prepare     its definition prevents lowering or moving, or MONQ is off; situationd protect or -o mqsc fixes that\n" +
			"  protect     the queue is ready for a rule; run situationd protect, or use -o rules for one that observes",
		Example: "  situationd report\n  situationd report --members members.yaml --since 7d -o csv > report.csv\n" +
			"  situationd report --members members.yaml -o rules > protect.yaml",
		Args: cmdutil.Exactly(0),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := f.which.notWithMembers(cmd, "config"); err != nil {
				return err
			}
			if err := f.check(time.Now()); err != nil {
				return err
			}
			return f.run(cmd.Context(), env)
		},
	}
	f.which.registerWithoutConfig(cmd)
	f.which.registerMembers(cmd)
	flags := cmd.Flags()
	flags.StringVar(&f.since, "since", "7d", "start of the period, such as 7d or 2026-01-31T08:00:00Z")
	flags.StringVar(&f.until, "until", "", "end of the period (default now)")
	flags.StringVar(&f.config, "config", "", "configuration `file`: read its rules, samples and journal instead of asking the daemon")
	flags.StringVarP(&f.format, "output", "o", "table", "table, csv, json, rules or mqsc")
	return cmd
}

func (f *reportFlags) check(now time.Time) (err error) {
	switch {
	case !slices.Contains([]string{"table", "csv", "json", "rules", "mqsc"}, f.format):
		return cmdutil.Usagef("report: -o is table, csv, json, rules or mqsc, not %q", f.format)
	case f.config != "" && f.which.url != "":
		return cmdutil.Usagef("report: --url and --config both name the daemon; use one of them")
	}
	if f.period, err = report.ParsePeriod(f.since, f.until, now, apitype.Moment); err != nil {
		return cmdutil.Usagef("report: --%w", err)
	}
	return nil
}

func (f *reportFlags) run(ctx context.Context, env *cmdutil.Env) error {
	merger, scope := report.NewMerger(f.period), report.Scope{Asked: 1}
	if f.which.many() {
		var err error
		if scope, err = f.askMembers(ctx, env, merger); err != nil {
			return err
		}
	} else {
		part, err := f.onePart(ctx, env)
		if err != nil {
			return err
		}
		merger.Add(part)
	}
	r := merger.Report(scope)
	hasRule := slices.ContainsFunc(r.Queues, func(q report.Queue) bool { return q.Advice == report.Acts })
	if hasRule && f.which.many() && f.format == "table" {
		answers, err := askEstate(ctx, env, &f.which, estate.Options{}, estate.ReadFacts)
		if err != nil {
			return err
		}
		report.AddProtection(r.Queues, triage.JudgeSite(estate.SiteMembers(answers)))
	}
	if err := printReport(env, f.format, r); err != nil {
		return cmdutil.Failedf("report: %w", err)
	}
	width, _ := cmdutil.TerminalSize(env.Stderr)
	for _, note := range r.Notes {
		fmt.Fprint(env.Stderr, cmdutil.Folded(cmdutil.OneLine(note)+"\n", width))
	}
	var silent []string
	for _, s := range r.Silent {
		silent = append(silent, s.QMgr)
		fmt.Fprintln(env.Stderr, cmdutil.OneLine("no answer: "+s.QMgr+": "+s.Reason))
	}
	return silentError(silent, r.Asked)
}

func printReport(env *cmdutil.Env, format string, r *report.Report) error {
	switch format {
	case "json":
		return writeJSON(env.Stdout, r)
	case "csv":
		return r.WriteCSV(env.Stdout)
	case "rules":
		return r.WriteRules(env.Stdout)
	case "mqsc":
		return r.WriteMQSC(env.Stdout)
	}
	if len(r.Queues) == 0 {
		text := "The samples of this period contain no cluster queue."
		if len(r.Silent) > 0 {
			text = "The queues of the queue managers that did not answer are unknown."
		}
		_, err := fmt.Fprintln(env.Stdout, r.Headline()+"\n"+text)
		return err
	}
	t := cmdutil.NewTable(cmdutil.Column{Head: "QUEUE", Least: 20}, cmdutil.Column{Head: "INSTANCES", Spare: true}, cmdutil.Column{Head: "RULE", Least: 8, Spare: true},
		cmdutil.Column{Head: "GAPS"}, cmdutil.Column{Head: "LONGEST", Spare: true}, cmdutil.Column{Head: "STRANDED"},
		cmdutil.Column{Head: "WAIT"}, cmdutil.Column{Head: "LATE"}, cmdutil.Column{Head: "OUTAGES"}, cmdutil.Column{Head: "LOWERED", Spare: true},
		cmdutil.Column{Head: "SHORT", Spare: true}, cmdutil.Column{Head: "MOVED", Spare: true}, cmdutil.Column{Head: "ADVICE", Wrap: true})
	for i := range r.Queues {
		c := r.Queues[i].Cells()
		t.Add(c.Queue, c.Instances, c.Rule, c.Gaps, c.Longest, c.Stranded, c.Wait, c.Late, c.Outages, c.Lowered, c.Short, c.Moved, c.Advice)
	}
	width, _ := cmdutil.TerminalSize(env.Stdout)
	_, err := fmt.Fprintln(env.Stdout, r.Headline())
	return errors.Join(err, t.Write(env.Stdout, width))
}
