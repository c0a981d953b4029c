package cli

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/config/rulecheck"
	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/internal/peers/estate"
	"github.com/situationd/situationd/internal/protection/setup"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations"
)

type protectFlags struct {
	which   daemonFlags
	options setup.Options
	print   bool
	format  string
}

func newProtectCommand(env *cmdutil.Env) *cobra.Command {
	f := &protectFlags{}
	cmd := &cobra.Command{
		Use:   "protect QUEUE... [--move] [--yes | --print]",
		Short: "Prepare a cluster queue, and install its rule on all members",
		Long: "protect asks all members about the instances of each queue, and chooses the lever and the options of its\n" +
			"rule. It shows the MQSC commands and the rule. With --yes all members apply them, or none does.\n" +
			"QUEUE can be a pattern in quotes; its queues that cannot be protected are left out.",
		Example: "  situationd protect ORDERS --move --yes\n  situationd protect ORDERS --move --print > orders.yaml",
		Args:    cmdutil.AtLeast(1),
		RunE:    func(cmd *cobra.Command, queues []string) error { return f.run(cmd.Context(), env, queues) },
	}
	f.which.register(cmd)
	f.which.registerChange(cmd)
	implySite(cmd)
	flags, o := cmd.Flags(), &f.options
	flags.BoolVar(&f.print, "print", false, "print the MQSC commands and the rule file")
	flags.BoolVar(&o.Move, "move", false, "move waiting messages to another instance, which changes their order")
	flags.BoolVar(&o.BackedOut, "backed-out", false, "with --move, also move messages that a reader has backed out")
	flags.BoolVar(&o.Observe, "observe", false, "the rule only records what it would do")
	flags.StringVar(&o.By, "by", "", "the lever: priority or put (default: chosen for each queue)")
	flags.StringVar(&o.MaxWait, "max-wait", "1m", "the longest time that a message should wait")
	flags.StringVarP(&f.format, "output", "o", "yaml", "yaml or json")
	return cmd
}

func (f *protectFlags) check(queues []string) error {
	switch {
	case !f.which.many():
		return cmdutil.Usagef("protect needs --members FILE")
	case f.print && f.which.members.yes:
		return cmdutil.Usagef("protect: --print changes nothing; leave out --print or --yes")
	case f.format != "yaml" && f.format != "json":
		return cmdutil.Usagef("protect: -o is yaml or json, not %q", f.format)
	case f.options.BackedOut && !f.options.Move:
		return cmdutil.Usagef("protect: --backed-out needs --move")
	}
	for _, q := range queues {
		if !setup.IsLiteral(strings.NewReplacer("*", "A", "?", "A").Replace(q)) {
			return cmdutil.Usagef("protect: %.60q is not a queue's name or a pattern", q)
		}
	}
	return nil
}

func (f *protectFlags) run(ctx context.Context, env *cmdutil.Env, queues []string) error {
	if err := f.check(queues); err != nil {
		return err
	}
	answers, err := askEstate(ctx, env, &f.which, estate.Options{Work: changeTimeout}, func(ctx context.Context, d *estate.Daemon) (v httpapi.Inspection, err error) {
		if d.Role() != estate.StandsBy {
			err = d.Get(ctx, "/api/v1/protect?"+url.Values{"queue": queues}.Encode(), &v)
		}
		return v, err
	})
	if err != nil {
		return err
	}
	refused := f.reportRefusals(env, answers)
	if err := reportSilent(env, answers, (*estate.Answer[httpapi.Inspection]).Silence); err != nil {
		return err // a silent member may have an instance, so any plan could be wrong
	}
	if len(refused) > 0 {
		return cmdutil.Refusedf("protect is refused on %s; nothing was changed", wording.List(refused, maxNamed))
	}
	byQueue := map[string][]setup.Instance{}
	for i := range answers {
		for _, in := range answers[i].BestInformed().Value.Instances {
			in.QMgr = answers[i].QMgr
			byQueue[in.Queue] = append(byQueue[in.Queue], in)
		}
	}
	plans, err := f.plans(env, queues, byQueue)
	if err != nil {
		return err
	}
	if err := f.write(env, plans); err != nil || f.print {
		return err
	}
	if !f.which.members.yes {
		fmt.Fprintln(env.Stderr, "nothing was changed; add --yes to make the change")
		return nil
	}
	return f.apply(ctx, env, plans, answers)
}

// reportRefusals prints a line for each member that would refuse the change, and returns their names.
func (f *protectFlags) reportRefusals(env *cmdutil.Env, answers []estate.Answer[httpapi.Inspection]) (refused []string) {
	for i := range answers {
		r := answers[i].BestInformed()
		if f.print || r == nil {
			continue
		}
		if reason := cmp.Or(r.Value.Refusal, r.Status.Refusal); reason != "" {
			refused = append(refused, answers[i].QMgr)
			fmt.Fprintln(env.Stderr, cmdutil.OneLine("refused: "+answers[i].QMgr+": "+reason))
		}
	}
	return refused
}

// plans fails for a named queue that cannot be protected, and leaves out such a queue of a pattern.
func (f *protectFlags) plans(env *cmdutil.Env, queues []string, byQueue map[string][]setup.Instance) (plans []*setup.Plan, err error) {
	found := slices.Sorted(maps.Keys(byQueue))
	for _, q := range queues {
		if names := situations.NewNames(q); !slices.ContainsFunc(found, names.Match) {
			return nil, cmdutil.Failedf("protect: no member has a queue %s; check the spelling and the case", q)
		}
	}
	for _, name := range found {
		switch plan, err := setup.Make(byQueue[name], f.options); {
		case err == nil:
			plans = append(plans, plan)
		case slices.Contains(queues, name):
			return nil, cmdutil.Failedf("protect: %w", err)
		default:
			fmt.Fprintln(env.Stderr, cmdutil.OneLine("left out: "+err.Error()))
		}
	}
	if len(plans) == 0 {
		return nil, cmdutil.Failedf("protect: none of these queues can be protected")
	}
	return plans, nil
}

func (f *protectFlags) write(env *cmdutil.Env, plans []*setup.Plan) error {
	var b bytes.Buffer
	var rules []setup.Rule
	comment := func(text string) { fmt.Fprintln(&b, "# "+cmdutil.OneLine(text)) }
	comment("Run the commands of a queue on all its queue managers at the same time.")
	for _, p := range plans {
		rules = append(rules, p.Rule)
		for _, qmgr := range slices.Sorted(maps.Keys(p.Commands)) {
			for _, command := range p.Commands[qmgr] {
				comment("On " + qmgr + ": " + command)
			}
		}
		for _, note := range p.Notes {
			comment(p.Rule.Queue + ": " + note)
		}
	}
	file := setup.Render(rules)
	if loaded, problems := situations.Load(situations.File{Name: "rule", Data: file}); loaded == nil {
		return cmdutil.Usagef("protect: %s", rulecheck.FirstError(problems))
	}
	if f.format == "json" {
		return writeJSON(env.Stdout, plans)
	}
	_, err := env.Stdout.Write(append(b.Bytes(), file...))
	return err
}
