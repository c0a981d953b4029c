package cli

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/ops/protect"
	"github.com/situationd/situationd/internal/peers/estate"
	"github.com/situationd/situationd/internal/util/wording"
)

func newUnprotectCommand(env *cmdutil.Env) *cobra.Command {
	var which daemonFlags
	var format string
	var dryRun bool
	cmd := &cobra.Command{
		Use:   "unprotect QUEUE... [--yes | --dry-run]",
		Short: "Remove the rule that protect installed",
		Long: "unprotect removes a queue's rule from all members, and restores the instances that the rule has lowered.\n" +
			"Those instances get messages again, even without a reader; --dry-run names them. QUEUE can be a pattern\n" +
			"in quotes.\n\n" +
			"CLWLPRTY, MONQ and DEFBIND stay as protect set them. The exception is a CLWLPRTY of 0 that the daemon has\n" +
			"raised during an outage: it returns to 0.",
		Example: "  situationd unprotect ORDERS --yes",
		Args:    cmdutil.AtLeast(1),
		RunE: func(cmd *cobra.Command, queues []string) error {
			if err := checkFormat("unprotect", format); err != nil {
				return err
			}
			if err := checkProtectArgs(env, "unprotect", queues, which.members.yes, dryRun); err != nil {
				return err
			}
			summarizes := format == "table" && wantsSummary(cmd)
			return unprotect(cmd.Context(), env, &which, queues, format, !dryRun && !which.members.yes, summarizes)
		},
	}
	which.register(cmd)
	which.registerAsking(cmd, &dryRun)
	registerEach(cmd)
	cmd.Flags().StringVarP(&format, "output", "o", "table", "table, json or jsonl")
	return cmd
}

func unprotect(ctx context.Context, env *cmdutil.Env, which *daemonFlags, queues []string, format string, ask, summarizes bool) error {
	c := memberChange{verb: "unprotect", done: "unprotected", asks: ask, apply: func(ctx context.Context, m *estate.Daemons, o *outcome) {
		o.failSilent(m) // each host has its own stored rules
		for _, d := range m.Answering() {
			unprotectOn(ctx, d, apitype.UnprotectRequest{Queues: queues, DryRun: !which.members.yes}, max(which.members.timeout, changeTimeout), summarizes, o)
		}
	}}
	c.timeout = apitype.SlowAnswerTimeout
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

func unprotectOn(ctx context.Context, d *estate.Daemon, request apitype.UnprotectRequest, timeout time.Duration, summarizes bool, o *outcome) {
	before, levelErr := protect.InspectRemoval(ctx, d, request.Queues) // first, because it needs the rules
	answer, err := protect.Unprotect(ctx, d, request, timeout)
	if err != nil {
		o.failRequest(d, err)
		return
	}
	w := removalWriter{o: o, queues: answer.Removed, summarizes: summarizes && len(answer.Removed) >= minSummarized, isDone: !request.DryRun}
	w.describe(&before)
	w.commands("if a later deployment resets the priority of one instance, that instance gets no messages; to prevent that, set CLWLPRTY(0) on all instances now, at the same time:", before.Levelling)
	w.commands("if your scripts still have the priorities from before protect, a later deployment can send messages to a backup instance; in that case, set those priorities now, in this order:", before.Unshifting)
	if w.summarizes && request.DryRun {
		o.note(eachHint)
	}
	if levelErr != nil {
		o.note("cannot read the priorities; set CLWLPRTY on all instances as in your scripts, because otherwise a later deployment can leave one without messages: " + levelErr.Error())
	}
	if len(answer.Removed) == 0 {
		o.note("no stored rule matches")
	}
	if len(answer.Lowered) > 0 {
		o.fail(d, cmdutil.ExitFailed, "%s is not restored yet; situationd actions shows the reason. Run no ALTER before the restore, or the restored instance will outrank the others",
			wording.List(answer.Lowered, maxNamed))
	}
}

// removalWriter describes the removal of rules from one daemon.
type removalWriter struct {
	o                  *outcome
	queues             []string
	summarizes, isDone bool
}

// group merges the texts that are alike, but only for a summary.
func (w *removalWriter) group(texts []protect.QueueText) (groups []wording.Group) {
	var alike wording.Alike
	for _, t := range texts {
		if w.summarizes {
			alike.Add(t.Queue, t.Text)
		} else {
			groups = append(groups, wording.Group{Template: t.Text, Queues: []string{t.Queue}})
		}
	}
	return append(groups, alike.Groups...)
}

// write passes the lines of a group to add, each with its queues.
func (w *removalWriter) write(g wording.Group, most int, add func(string)) {
	hasName := strings.Contains(g.Text(), wording.AnyQueue)
	for line := range strings.SplitSeq(g.Text(), "\n") {
		if hasName {
			line = "for " + wording.SomeQueues(g.Queues, w.queues, most) + ": " + line
		}
		add(line)
	}
}

func (w *removalWriter) commands(heading string, commands []protect.QueueText) {
	for _, g := range w.group(commands) {
		w.o.note(heading)
		isNearlyAll := len(w.queues)-len(g.Queues) <= wording.MaxExceptions
		if isNearlyAll || !w.isDone {
			w.write(g, fewNamed, w.o.note)
			continue
		}
		// The rules are gone, so no later command could name these queues.
		for some := range slices.Chunk(g.Queues, maxNamed) {
			w.write(wording.Group{Template: g.Template, Queues: some}, maxNamed, w.o.note)
		}
	}
}

func (w *removalWriter) describe(before *protect.Removal) {
	var changes, notes []protect.QueueText
	for _, queue := range w.queues {
		change := func(text string) { changes = append(changes, protect.QueueText{Queue: queue, Text: text}) }
		note := func(text string) { notes = append(notes, protect.QueueText{Queue: queue, Text: text}) }
		if !w.summarizes {
			change("remove the rule of " + queue)
		}
		if before.Raised[queue] {
			change("set CLWLPRTY(0) on " + queue + " again: it was raised for an outage, and new messages will no longer be directed to its reader")
			note("MONQ and DEFBIND stay as protect set them")
			continue
		}
		switch {
		case before.Lowered[queue] && before.Unread[queue]:
			change("restore " + queue + ": it has no reader, and will get messages again")
		case before.Lowered[queue]:
			change("restore " + queue + ": it will get messages again, even if no reader takes them")
		case before.Unread[queue]:
			note(queue + " has no reader, so the messages that it gets will wait")
		}
		if before.OnlyMonitored[queue] {
			note("MONQ stays as protect set it")
		} else {
			note("CLWLPRTY, MONQ and DEFBIND stay as protect set them")
		}
	}
	if w.summarizes {
		w.o.add("remove the rules of " + wording.NumberOf(len(w.queues), "queue") + ": " + wording.List(w.queues, fewNamed))
	}
	for _, g := range w.group(changes) {
		w.write(g, fewNamed, w.o.add)
	}
	for _, g := range w.group(notes) {
		w.write(g, fewNamed, w.o.note)
	}
}
