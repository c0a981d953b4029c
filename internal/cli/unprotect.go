package cli

import (
	"context"
	"strings"

	"github.com/spf13/cobra"

	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/internal/peers/estate"
)

func newUnprotectCommand(env *cmdutil.Env) *cobra.Command {
	var which daemonFlags
	var format string
	cmd := &cobra.Command{
		Use:   "unprotect QUEUE... [--yes]",
		Short: "Remove the rule that protect installed",
		Long: "unprotect removes the stored rule from all members, and restores the instances that it lowered. CLWLPRTY,\n" +
			"MONQ and DEFBIND stay as protect set them. QUEUE can be a pattern in quotes.",
		Example: "  situationd unprotect ORDERS --yes",
		Args:    cmdutil.AtLeast(1),
		RunE: func(cmd *cobra.Command, queues []string) error {
			if err := checkFormat("unprotect", format); err != nil {
				return err
			}
			if !which.many() {
				return cmdutil.Usagef("unprotect needs --members FILE")
			}
			request := httpapi.UnprotectRequest{Queues: queues, DryRun: !which.members.yes}
			c := memberChange{verb: "unprotect", done: "unprotected", apply: func(ctx context.Context, m *estate.Daemons, o *outcome) {
				o.failSilent(m) // each host has its own stored rules
				for _, d := range m.Answering() {
					unprotectOn(ctx, d, request, o)
				}
			}}
			_, err := c.run(cmd.Context(), env, &which, format)
			return err
		},
	}
	which.register(cmd)
	which.registerChange(cmd)
	implySite(cmd)
	cmd.Flags().StringVarP(&format, "output", "o", "table", "table, json or jsonl")
	return cmd
}

func unprotectOn(ctx context.Context, d *estate.Daemon, request httpapi.UnprotectRequest, o *outcome) {
	var answer httpapi.Unprotected
	if err := d.Post(ctx, "/api/v1/unprotect", request, &answer); err != nil {
		o.failRequest(d, err)
		return
	}
	for _, queue := range answer.Removed {
		o.add("remove the rule of " + queue)
		o.note("CLWLPRTY, MONQ and DEFBIND stay as protect set them")
	}
	if len(answer.Removed) == 0 {
		o.note("no stored rule matches")
	}
	if len(answer.Lowered) > 0 {
		o.fail(d, cmdutil.ExitFailed, "%s is not restored yet; situationd actions shows the reason", strings.Join(answer.Lowered, ", "))
	}
}
