package cli

import (
	"context"
	"time"

	"github.com/spf13/cobra"

	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/internal/peers/estate"
	"github.com/situationd/situationd/internal/protect"
	"github.com/situationd/situationd/internal/util/wording"
)

func newUnprotectCommand(env *cmdutil.Env) *cobra.Command {
	var which daemonFlags
	var format string
	var dryRun bool
	cmd := &cobra.Command{
		Use:   "unprotect QUEUE... [--yes | --dry-run]",
		Short: "Remove the rule that protect installed",
		Long: "unprotect removes the stored rule from all members, and restores the instances that it lowered. They\n" +
			"get messages again, even without a reader; --dry-run names them.\n" +
			"CLWLPRTY, MONQ and DEFBIND stay as protect set them. QUEUE can be a pattern in quotes.",
		Example: "  situationd unprotect ORDERS --yes",
		Args:    cmdutil.AtLeast(1),
		RunE: func(cmd *cobra.Command, queues []string) error {
			if err := checkFormat("unprotect", format); err != nil {
				return err
			}
			if err := checkProtectArgs(env, "unprotect", queues, which.members.yes, dryRun); err != nil {
				return err
			}
			return unprotect(cmd.Context(), env, &which, queues, format, !dryRun && !which.members.yes)
		},
	}
	which.register(cmd)
	which.registerAsking(cmd, &dryRun)
	cmd.Flags().StringVarP(&format, "output", "o", "table", "table, json or jsonl")
	return cmd
}

func unprotect(ctx context.Context, env *cmdutil.Env, which *daemonFlags, queues []string, format string, ask bool) error {
	c := memberChange{verb: "unprotect", done: "unprotected", asks: ask, apply: func(ctx context.Context, m *estate.Daemons, o *outcome) {
		o.failSilent(m) // each host has its own stored rules
		for _, d := range m.Answering() {
			unprotectOn(ctx, d, httpapi.UnprotectRequest{Queues: queues, DryRun: !which.members.yes}, max(which.members.timeout, changeTimeout), o)
		}
	}}
	c.timeout = httpapi.SlowAnswerTimeout
	c.nothing = "no stored rule matches " + wording.List(queues, maxNamed) + " on any member that was asked; nothing changes"
	if ask {
		terminal := *env
		terminal.Stdout = env.Stderr
		if forecast, err := c.run(ctx, &terminal, which, "table"); forecast == nil || forecast.isEmpty() {
			return err
		}
		if err := cmdutil.ConfirmWith(env, "unprotect", "Apply?"); err != nil {
			return err
		}
		which.members.yes, c.unlisted = true, true
	}
	_, err := c.run(ctx, env, which, format)
	return err
}

func unprotectOn(ctx context.Context, d *estate.Daemon, request httpapi.UnprotectRequest, timeout time.Duration, o *outcome) {
	before, levelErr := protect.InspectRemoval(ctx, d, request.Queues) // first, because it needs the rules
	answer, err := protect.Unprotect(ctx, d, request, timeout)
	if err != nil {
		o.failRequest(d, err)
		return
	}
	for _, queue := range answer.Removed {
		describeRemoval(queue, &before, o)
	}
	noteCommands(o, "a later deployment can starve an instance by resetting its priority; to prevent that, set all to 0 now, at the same time:", before.Levelling)
	noteCommands(o, "a later deployment of the priorities from before protect can send messages to a reserve; if your scripts have them, set them now, in this order:", before.Unshifting)
	if levelErr != nil {
		o.note("cannot read the priorities; give all instances those of your scripts, or a later deployment can starve one: " + levelErr.Error())
	}
	if len(answer.Removed) == 0 {
		o.note("no stored rule matches")
	}
	if len(answer.Lowered) > 0 {
		o.fail(d, cmdutil.ExitFailed, "%s is not restored yet; situationd actions shows the reason", wording.List(answer.Lowered, maxNamed))
	}
}

func noteCommands(o *outcome, heading string, commands []string) {
	if len(commands) > 0 {
		o.note(heading)
	}
	for _, command := range commands {
		o.note(command)
	}
}

func describeRemoval(queue string, before *protect.Removal, o *outcome) {
	o.add("remove the rule of " + queue)
	switch {
	case before.Lowered[queue] && before.Unread[queue]:
		o.add("restore " + queue + ": it has no reader, and will get messages again")
	case before.Lowered[queue]:
		o.add("restore " + queue + ": it will get messages again, even if no reader takes them")
	case before.Unread[queue]:
		o.note(queue + " has no reader, so the messages that it gets will wait")
	}
	if before.OnlyMonitored[queue] {
		o.note("MONQ stays as protect set it")
	} else {
		o.note("CLWLPRTY, MONQ and DEFBIND stay as protect set them")
	}
}
