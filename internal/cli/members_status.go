package cli

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/peers/estate"
	"github.com/situationd/situationd/internal/util/wording"
)

// statusOfMembers prints the protected queues of the chosen queue managers, and one row for each of these.
func statusOfMembers(cmd *cobra.Command, env *cmdutil.Env, which *daemonFlags, form statusForm) error {
	if err := which.notWithMembers(cmd, "queue", "situation", "state", "watch", "wait"); err != nil {
		return err
	}
	answers, err := askEstate(cmd.Context(), env, which, estate.Options{}, estate.ReadFacts)
	if err != nil {
		return err
	}
	table := estate.NewTable(answers)
	table.Site = triage.JudgeSite(estate.SiteMembers(answers))
	switch {
	case form.isShort():
		width, _ := cmdutil.TerminalSize(env.Stdout)
		err = shortSiteStatus(table).write(env.Stdout, width)
	case form.format == "json":
		err = writeJSON(env.Stdout, table)
	case form.format == "jsonl":
		err = writeLines(env, table.Members)
	default:
		err = writeMembersTable(env.Stdout, table)
	}
	if err != nil {
		return err
	}
	return silentError(table.Silent(), table.Total)
}

func shortSiteStatus(table *estate.Table) *shortStatus {
	site := table.Site
	out := &shortStatus{headline: site.Headline, incidents: site.Incidents, coverage: site.Coverage, footer: table.RevisionLines()}
	if len(out.footer) > 1 {
		out.footer = []string{"The rules differ: " + wording.Count(table.Revisions, "revision") + "; --all lists them."}
	}
	for i := range table.Members {
		for _, note := range table.Members[i].DaemonNotes {
			out.standing = append(out.standing, incident.Line{Text: table.Members[i].QMgr + ": " + note})
		}
	}
	out.standing = append(out.standing, site.Standing...)
	return out
}

// writeMembersTable prints the queue managers that are not normal, and counts the others.
func writeMembersTable(w io.Writer, table *estate.Table) error {
	var b bytes.Buffer
	width, _ := cmdutil.TerminalSize(w)
	writeSite(&b, table.Site, width)
	b.WriteString(cmdutil.Folded(table.Summary+"\n", width))
	for _, line := range table.RevisionLines() {
		b.WriteString(cmdutil.Folded(cmdutil.OneLine(line)+"\n", width))
	}
	t := cmdutil.NewTable(cmdutil.Column{Head: "QMGR"}, cmdutil.Column{Head: "DAEMON", Least: 12}, cmdutil.Column{Head: "RULES", Spare: true},
		cmdutil.Column{Head: "NEED YOU"}, cmdutil.Column{Head: "LOWERED"}, cmdutil.Column{Head: "NOTE", Wrap: true})
	normal := 0
	for i := range table.Members {
		if r := &table.Members[i]; r.Normal {
			normal++
		} else {
			t.Add(r.QMgr, r.Daemon, orDash(r.Revision()), count(r.NeedYou), count(r.Lowered), r.Note)
		}
	}
	more := ""
	if normal < table.Total {
		more = " more"
		_ = t.Write(&b, width) // writing to a buffer cannot fail
	}
	if normal > 0 {
		fmt.Fprintf(&b, "%d%s %s normal; -o json lists them all.\n", normal, more, wording.Agree(normal, "is", "are"))
	}
	_, err := b.WriteTo(w)
	return err
}

// loweredOfMembers lists the lowered values of all chosen queue managers.
func loweredOfMembers(ctx context.Context, env *cmdutil.Env, which *daemonFlags, format string) error {
	answers, err := askEstate(ctx, env, which, estate.Options{}, estate.ReadLowered)
	if err != nil {
		return err
	}
	var all []apitype.LoweredItem
	answering := 0
	for i := range answers {
		a := &answers[i]
		if a.Silence() == "" {
			answering++
		}
		all = append(all, loweredOn(a)...)
	}
	if len(all) == 0 && answering < len(answers) && format == "table" {
		_, err = fmt.Fprintf(env.Stdout, "the state of %d of %s is unknown; the others list no instance\n", len(answers)-answering, wording.Count(len(answers), "queue manager"))
	} else {
		err = printLowered(env.Stdout, env, format, all)
	}
	if err != nil {
		return err
	}
	return reportSilent(env, answers, (*estate.Answer[[]apitype.LoweredItem]).Silence)
}

// loweredOn returns the values that the best informed daemon of a queue manager lists, and those of a second acting
// daemon.
func loweredOn(a *estate.Answer[[]apitype.LoweredItem]) []apitype.LoweredItem {
	best := a.BestInformed()
	if best == nil {
		return nil
	}
	list := slices.Clone(best.Value)
	for i := range a.Replies {
		if r := &a.Replies[i]; r != best && r.Role() == estate.Acts {
			list = append(list, slices.DeleteFunc(slices.Clone(r.Value), func(l apitype.LoweredItem) bool { return stillLowered(best.Value, &l) })...)
		}
	}
	for i := range list {
		list[i].QMgr = a.QMgr // a daemon reports only for its own queue manager
	}
	return list
}
