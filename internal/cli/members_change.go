package cli

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/peers/estate"
	"github.com/situationd/situationd/internal/util/wording"
)

// changeTimeout limits a change on one member. It is longer than a daemon's own limit for a revert.
const changeTimeout = 12 * time.Second

// registerChange adds the flags of a command that can change many queue managers. Call it after register.
func (f *daemonFlags) registerChange(cmd *cobra.Command) {
	f.registerMembers(cmd)
	cmd.Flags().BoolVar(&f.members.yes, "yes", false, "with --members, make the change without asking")
}

// outcome is the result of a change on one queue manager, or its forecast.
type outcome struct {
	QMgr string `json:"qmgr"`
	// OK is set if the queue manager is in the requested state, or would be.
	OK      bool     `json:"ok"`
	Changes []string `json:"changes"`
	Notes   []string `json:"notes,omitempty"`
	// Address and Error name the daemon that has failed, and the reason.
	Address string `json:"address,omitempty"`
	Error   string `json:"error,omitempty"`
	code    int    // the exit code for Error
	// unwatched is the name of a hold if no rule of the member watches it.
	unwatched string
}

// fail records why the change is incomplete. Later reasons are appended to the first, each with its daemon's address.
func (o *outcome) fail(d *estate.Daemon, code int, format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	if o.Error == "" {
		o.Address = d.Address()
		o.Error = text
		o.code = code
		return
	}
	o.Error, o.code = o.Error+"; "+d.Address()+": "+text, worseCode(o.code, code)
}

// failRequest records the error of a request that changes something.
func (o *outcome) failRequest(d *estate.Daemon, err error) {
	var response *estate.StatusError
	switch {
	case !errors.As(err, &response):
		o.fail(d, cmdutil.ExitUnreachable, "%v; it is unknown whether the daemon has made the change", err)
	case unknownFlag(response) != "":
		o.fail(d, cmdutil.ExitFailed, "%s", tooOldFor(unknownFlag(response)))
	case response.Code == http.StatusUnauthorized, response.Code == http.StatusForbidden, response.Code == http.StatusConflict:
		o.fail(d, cmdutil.ExitRefused, "%v", err)
	case response.Code > http.StatusInternalServerError:
		o.fail(d, cmdutil.ExitUnreachable, "%v", err)
	default:
		o.fail(d, cmdutil.ExitFailed, "%v", err)
	}
}

// failSilent records a failure for each daemon that did not identify itself.
func (o *outcome) failSilent(m *estate.Daemons) {
	for i := range m.Replies {
		if r := &m.Replies[i]; r.Err != nil {
			o.fail(&r.Daemon, cmdutil.ExitUnreachable, "%v", r.Err)
		}
	}
}

// failUnlessActive records a failure if the daemon on the queue manager's active host may not have answered.
func (o *outcome) failUnlessActive(m *estate.Daemons) {
	if !m.ActiveMissing() {
		return
	}
	o.failSilent(m)
	if s := m.BestInformed(); s != nil && s.Role() == estate.StandsBy {
		o.fail(&s.Daemon, cmdutil.ExitUnreachable, "only the daemon on the standby host answers")
	}
}

func (o *outcome) add(change string) {
	if !slices.Contains(o.Changes, change) {
		o.Changes = append(o.Changes, change)
	}
}

func (o *outcome) note(text string) {
	if !slices.Contains(o.Notes, text) {
		o.Notes = append(o.Notes, text)
	}
}

// worseCode returns the exit code for two failures. An unreachable daemon takes precedence, because its state is
// unknown.
func worseCode(x, y int) int {
	order := []int{cmdutil.ExitOK, cmdutil.ExitFailed, cmdutil.ExitRefused, cmdutil.ExitUnreachable}
	return order[max(slices.Index(order, x), slices.Index(order, y))]
}

// changeReport is the output of a change on many queue managers.
type changeReport struct {
	DryRun  bool      `json:"dry_run"`
	Total   int       `json:"total"`
	OK      int       `json:"ok"`
	Members []outcome `json:"members"`
}

// memberChange is one kind of change.
type memberChange struct {
	verb, done string // the verb and its past participle
	// unlisted is set if the change is the same on every member. Only a dry run then lists it.
	unlisted bool
	// asks is set if the command asks after its forecast, which then must not advise --yes.
	asks bool
	// nothing, if set, replaces the table when no member fails or has anything to change.
	nothing string
	// notesMatter is set if the notes follow that text.
	notesMatter bool
	// timeout, if set, replaces changeTimeout.
	timeout time.Duration
	// apply changes one queue manager. Without --yes, it only records what it would do.
	apply func(ctx context.Context, m *estate.Daemons, o *outcome)
}

// runOrAsk is like run. Without --yes, it asks a person who sees the forecast on a terminal, and then makes the change.
func (c *memberChange) runOrAsk(ctx context.Context, env *cmdutil.Env, which *daemonFlags, format string) (*changeReport, error) {
	c.asks = !which.members.yes && format == "table" && cmdutil.IsTerminal(env.Stdin) && cmdutil.IsTerminalWriter(env.Stdout)
	report, err := c.run(ctx, env, which, format)
	if !c.asks || report == nil || report.isEmpty() {
		return report, err
	}
	if declined := cmdutil.Confirm(env, c.verb); declined != nil {
		fmt.Fprintln(env.Stderr, declined)
		return report, err // scripts rely on the exit code of the forecast
	}
	which.members.yes, c.unlisted = true, true
	return c.run(ctx, env, which, format)
}

// run applies the change to the chosen members, and prints the outcomes.
func (c *memberChange) run(ctx context.Context, env *cmdutil.Env, which *daemonFlags, format string) (*changeReport, error) {
	chosen, err := which.chosenMembers(env)
	if err != nil {
		return nil, err
	}
	ctx, options, end := which.beginAsking(ctx, env, chosen, estate.Options{Work: max(c.timeout, changeTimeout)})
	report := &changeReport{DryRun: !which.members.yes, Total: len(chosen)}
	report.Members = estate.Each(ctx, chosen, options, func(ctx context.Context, m *estate.Daemons) outcome {
		o := outcome{QMgr: m.QMgr, Changes: []string{}}
		c.apply(ctx, m, &o)
		if s := m.BestInformed(); s != nil && s.Status.Refusal != "" {
			if report.DryRun {
				o.note("--yes would be refused: " + s.Status.Refusal)
			}
			if hint := which.loginHint(env); hint != "" {
				o.note(hint)
			}
		}
		o.OK = o.Error == ""
		return o
	})
	end()
	noteUnwatched(report.Members)
	code, failed := cmdutil.ExitOK, []string(nil)
	for i := range report.Members {
		if o := &report.Members[i]; !o.OK {
			code = worseCode(code, o.code)
			failed = append(failed, o.QMgr)
		}
	}
	report.OK = report.Total - len(failed)
	switch format {
	case "json":
		err = writeJSON(env.Stdout, report)
	case "jsonl":
		err = writeLines(env, report.Members)
	default:
		err = c.print(env, report)
	}
	if err != nil || len(failed) == 0 {
		return report, err
	}
	state := "is"
	if report.DryRun {
		state = "would be"
	}
	return report, &cmdutil.ExitError{Code: code, Err: fmt.Errorf("%s %s incomplete on %s", c.verb, state, wording.List(failed, maxNamed))}
}

func (c *memberChange) print(env *cmdutil.Env, report *changeReport) error {
	var b bytes.Buffer
	if c.nothing != "" && report.OK == report.Total && report.isEmpty() {
		fmt.Fprintln(&b, c.nothing)
		if c.notesMatter {
			writeNotes(&b, report.Members)
		}
		_, err := b.WriteTo(env.Stdout)
		return err
	}
	t, rows := cmdutil.NewTable(cmdutil.Column{Head: "QMGR"}, cmdutil.Column{Head: "CHANGE", Wrap: true}), 0
	for i := range report.Members {
		for _, change := range report.Members[i].Changes {
			t.Add(report.Members[i].QMgr, change)
			rows++
		}
	}
	if rows > 0 && (report.DryRun || !c.unlisted) {
		width, _ := cmdutil.TerminalSize(env.Stdout)
		_ = t.Write(&b, width) // writing to a buffer cannot fail
	}
	done, notDone := c.done, "not "+c.done
	if report.DryRun {
		done, notDone = "would "+c.verb, "would not "+c.verb
	}
	fmt.Fprintf(&b, "%s on %d of %s\n", done, report.OK, wording.Count(report.Total, "queue manager"))
	for i := range report.Members {
		if o := &report.Members[i]; !o.OK {
			fmt.Fprintln(&b, cmdutil.OneLine(fmt.Sprintf("%s: %s (%s): %s", notDone, o.QMgr, o.Address, o.Error)))
		}
	}
	writeNotes(&b, report.Members)
	if report.DryRun && !c.asks {
		b.WriteString("nothing was changed; add --yes to make the change\n")
	}
	_, err := b.WriteTo(env.Stdout)
	return err
}

// writeNotes prints each distinct note once, with its queue managers.
func writeNotes(b *bytes.Buffer, outcomes []outcome) {
	var order []string
	qmgrs := map[string][]string{}
	for i := range outcomes {
		for _, note := range outcomes[i].Notes {
			if qmgrs[note] == nil {
				order = append(order, note)
			}
			qmgrs[note] = append(qmgrs[note], outcomes[i].QMgr)
		}
	}
	for _, note := range order {
		fmt.Fprintln(b, cmdutil.OneLine("note: "+wording.List(qmgrs[note], 5)+": "+note))
	}
}

// isEmpty reports whether no queue manager had anything to change.
func (r *changeReport) isEmpty() bool {
	return !slices.ContainsFunc(r.Members, func(o outcome) bool { return len(o.Changes) > 0 })
}
