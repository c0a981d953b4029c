package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/estate"
	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/internal/trail"
	"github.com/situationd/situationd/internal/wording"
)

// searchTimeout limits one daemon's search, which reads up to 600 MiB.
const searchTimeout = 2 * time.Minute

var errNoTrail = errors.New("its release does not record moved messages; upgrade it")

// messageSearch is the result of a search on one daemon.
type messageSearch struct {
	httpapi.MessageMoves
	Address string `json:"address,omitempty"` // with --members
	Error   string `json:"error,omitempty"`   // the daemon did not answer, so its moves are unknown
}

// messageMove is a move with the queue manager that the message left.
type messageMove struct {
	QMgr string `json:"qmgr"`
	trail.MoveRecord
}

// findMessage runs actions --message.
func (f *actionsFlags) findMessage(cmd *cobra.Command, env *cmdutil.Env) error {
	for _, name := range []string{"last", "since", "queue", "situation", "result"} {
		if cmd.Flags().Changed(name) {
			return cmdutil.Usagef("actions: --message lists all moves of a message; leave out --%s", name)
		}
	}
	id, digits, err := trail.ParseID(f.message)
	if err != nil {
		return cmdutil.Usagef("actions: --message: %w", err)
	}
	if digits < trail.IDDigits {
		fmt.Fprintf(env.Stderr, "the id has only %d of %d hex digits, and is padded with zeros\n", digits, trail.IDDigits)
	}
	if f.which.many() {
		return f.findMessageOnMembers(cmd.Context(), env, id)
	}
	moves, err := f.findMessageOnDaemon(cmd.Context(), env, id)
	if err != nil {
		return err
	}
	if f.format == "json" {
		return writeJSON(env.Stdout, moves)
	}
	return printMessageMoves(env, f.format, id, []messageSearch{{MessageMoves: moves}})
}

func messagePath(id trail.ID) string { return "/api/v1/messages?id=" + id.String() }

// findMessageOnDaemon asks one daemon, or reads its files if it is not running.
func (f *actionsFlags) findMessageOnDaemon(ctx context.Context, env *cmdutil.Env, id trail.ID) (moves httpapi.MessageMoves, err error) {
	client, offline, err := f.which.findOrOpen(env)
	if err != nil {
		return moves, err
	}
	if offline != nil {
		moves, err = offline.FindMessage(ctx, id)
		return moves, errors.Join(err, offline.Close())
	}
	err = client.within(searchTimeout).get(ctx, messagePath(id), &moves)
	if isStatus(err, http.StatusNotFound) {
		err = cmdutil.Failedf("the daemon %s: %w", client.name, errNoTrail)
	}
	return moves, err
}

// findMessageOnMembers asks every host of the members, because each records only its own moves.
func (f *actionsFlags) findMessageOnMembers(ctx context.Context, env *cmdutil.Env, id trail.ID) error {
	answers, err := askEstate(ctx, env, &f.which, estate.Options{Work: searchTimeout},
		func(ctx context.Context, d *estate.Daemon) (moves httpapi.MessageMoves, err error) {
			if err = d.Get(ctx, messagePath(id), &moves); estate.IsStatus(err, http.StatusNotFound) {
				err = errNoTrail
			} else if err == nil && moves.ID != id.String() {
				err = errors.New("the answer is not about this message")
			}
			return moves, err
		})
	if err != nil {
		return err
	}
	var searches []messageSearch
	for i := range answers {
		for j := range answers[i].Replies {
			r := &answers[i].Replies[j]
			s := messageSearch{MessageMoves: r.Value, Address: r.Address()}
			if r.Err != nil {
				s.MessageMoves, s.Error = httpapi.MessageMoves{ID: id.String()}, r.Err.Error()
			}
			s.QMgr = answers[i].QMgr
			searches = append(searches, s)
		}
	}
	if f.format == "json" {
		err = writeJSON(env.Stdout, searches)
	} else {
		err = printMessageMoves(env, f.format, id, slices.DeleteFunc(searches, func(s messageSearch) bool { return s.Error != "" }))
	}
	if err != nil {
		return err
	}
	return reportSilent(env, answers, (*estate.Answer[httpapi.MessageMoves]).Failures)
}

// printMessageMoves prints the moves that the daemons found, oldest first, and the limits of the search.
func printMessageMoves(env *cmdutil.Env, format string, id trail.ID, searches []messageSearch) error {
	var moves []messageMove
	for i := range searches {
		for _, m := range searches[i].Moves {
			moves = append(moves, messageMove{searches[i].QMgr, m})
		}
	}
	slices.SortStableFunc(moves, func(a, b messageMove) int { return a.Time.Compare(b.Time) })
	notes, notesTo := searchNotes(searches), env.Stdout
	if len(moves) == 0 && len(searches) > 0 {
		notes = slices.Concat([]string{"no move of a message with the MsgId or CorrelId " + id.String() + " is recorded"}, coverageNotes(searches), notes)
	}
	var err error
	if format == "jsonl" {
		notesTo, err = env.Stderr, writeLines(env, moves)
	} else if len(moves) > 0 {
		err = printMoveTable(env, moves)
	}
	for _, note := range notes {
		fmt.Fprintln(notesTo, cmdutil.OneLine(note))
	}
	return err
}

func printMoveTable(env *cmdutil.Env, moves []messageMove) error {
	t := cmdutil.NewTable(cmdutil.Column{Head: "TIME", Times: true}, cmdutil.Column{Head: "RESULT"}, cmdutil.Column{Head: "QUEUE", Least: 12},
		cmdutil.Column{Head: "TARGET"}, cmdutil.Column{Head: "RUN"}, cmdutil.Column{Head: "MSGID", Spare: true},
		cmdutil.Column{Head: "PUT", Times: true, Spare: true}, cmdutil.Column{Head: "REASON", Wrap: true})
	for i := range moves {
		m, put := &moves[i], "-"
		if m.PutTime != nil {
			put = m.PutTime.UTC().Format(time.RFC3339)
		}
		t.Add(m.Time.UTC().Format(time.RFC3339), strings.ReplaceAll(string(m.Result), "_", " "), m.QMgr+"/"+m.Queue, cmp.Or(m.Target, "-"), m.Run, m.MsgID, put, m.Reason)
	}
	width, _ := cmdutil.TerminalSize(env.Stdout)
	return t.Write(env.Stdout, width)
}

// coverageNotes describes the period that the files of all daemons cover, and names the daemons without a file.
func coverageNotes(searches []messageSearch) (lines []string) {
	var latest *messageSearch // the daemon whose files begin last
	var covered, without []string
	for i := range searches {
		s := &searches[i]
		if s.From == nil {
			without = append(without, s.QMgr)
			continue
		}
		covered = append(covered, s.QMgr)
		if latest == nil || s.From.After(*latest.From) {
			latest = s
		}
	}
	if covered = slices.Compact(covered); latest != nil {
		line := fmt.Sprintf("the files of %s cover %s to %s", wording.List(covered, 3), latest.From.UTC().Format(time.RFC3339), latest.To.UTC().Format(time.RFC3339))
		if len(searches) > 1 {
			line += "; -o json has the period of each daemon"
		}
		lines = append(lines, line)
	}
	if len(without) > 0 {
		lines = append(lines, "there is no file of moved messages on "+wording.List(slices.Compact(without), 10)+", so no period is covered there")
	}
	return lines
}

// searchNotes lists the reasons why a result may be incomplete.
func searchNotes(searches []messageSearch) (notes []string) {
	for i := range searches {
		s := &searches[i]
		if s.More {
			notes = append(notes, fmt.Sprintf("%s: only the newest %d moves are listed; search by MsgId", s.QMgr, trail.MaxMoves))
		}
		if s.Unreadable > 0 {
			notes = append(notes, fmt.Sprintf("%s: %s of the files cannot be read (damaged, or of a newer release)", s.QMgr, wording.Count(s.Unreadable, "line")))
		}
		if s.Unrecorded > 0 {
			notes = append(notes, fmt.Sprintf("%s: %s moved without a record, while the file could not be written", s.QMgr, wording.Count(s.Unrecorded, "message")))
		}
	}
	return notes
}
