package actions

import (
	"fmt"
	"strings"
	"time"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// journalEntry builds the journal entry for a step.
func (s *step) journalEntry(r journal.Result, reason string) journal.Entry {
	en, key := s.entry, s.entry.key()
	a, row := s.action(), &s.row
	if row.Env == nil {
		row = &en.intent.Row // the step was not decided on a sample, so use the intent's row
	}
	line := journal.Entry{
		Time: time.Now().UTC(), ID: en.id(s.index), Attempt: max(en.progress.Attempt, 1),
		Situation: key.Situation, QMgr: key.QMgr, Queue: key.Item().Queue(), Channel: key.Item().Channel(), Item: key.Item().Other(),
		Edge: en.intent.Edge, Action: decide.DescribeAction(a, row), By: "rule", Result: r, Reason: reason, Observe: en.intent.Observer != "",
	}
	if en.intent.By != "" {
		line.By = en.intent.By
	}
	switch {
	case reason == "" && s.decision.IsRepeated:
		line.Reason = "the lowering was undone; to keep the instance in use, run revert or hold"
	case reason == "":
		line.Reason = en.intent.Reason
	case en.intent.By != "" && en.intent.Reason != "":
		line.Reason += "; requested for: " + en.intent.Reason
	}
	switch {
	case s.kind == stepPutBack:
		line.Edge = rule.EdgeGuard
	case s.isRepeatRun || en.progress.Tries > 0:
		line.Edge = rule.EdgeRetry
	}
	changes := s.decision.Changes
	if s.kind == stepPutBack {
		line.Action = describeUndo(a, changes[0])
	}
	if len(changes) > 0 {
		if attr := changes[0].Attr; attr != a.Verb.Attr() {
			line.Attribute = attr
		}
		line.Before, line.After = formatValues(changes, func(c decide.Change) string { return c.Before }), formatValues(changes, func(c decide.Change) string { return c.After })
	} else if v, ok := decide.SampledValue(row, a.Verb.Attr()); ok {
		line.Before = &v
	}
	if r != journal.Started {
		line.DurationMS = line.Time.Sub(s.at).Milliseconds()
	}
	return line
}

// describeUndo describes, for the journal, the raising with which a guard undoes a lowering.
func describeUndo(a *rule.Action, c decide.Change) string {
	switch decide.BaseAttr(c.Attr) {
	case sample.AttrStatus, sample.AttrSuspend:
		undo := rule.Action{Verb: decide.VerbOf(c.Attr, c.After), Clusters: a.Clusters}
		return undo.String()
	}
	return string(a.Verb) + " " + c.After
}

// formatValues formats the old or the new values of changes. The first value stands alone, and the others
// are written as NAME(VALUE).
func formatValues(changes []decide.Change, side func(decide.Change) string) *string {
	parts := make([]string, len(changes))
	for i, c := range changes {
		parts[i] = side(c)
		if i > 0 {
			parts[i] = fmt.Sprintf("%s(%s)", c.Attr, side(c))
		}
	}
	s := strings.Join(parts, " ")
	return &s
}

// subjectOf returns the kind and name of the item in a journal entry, for the log.
func subjectOf(e *journal.Entry) (kind, name string) {
	switch {
	case e.Channel != "":
		return "channel", e.Channel
	case e.Queue != "":
		return "queue", e.Queue
	case e.Item != "":
		return "item", e.Item
	}
	return "qmgr", e.QMgr
}

// writeJournal appends a line to the journal without waiting for a sync, counts it, and logs it.
func (st *state) writeJournal(line journal.Entry, verb sample.Verb) {
	if err := st.opt.Journal.Append(line, false); err != nil {
		st.log.Error("journal not writable", "error", err)
	}
	st.mu.Lock()
	st.stats.add(verb, line.Result)
	st.mu.Unlock()
	log := st.log.Info
	if line.Result == journal.Failed || line.Result == journal.InDoubt {
		log = st.log.Warn
	} else if line.Observe {
		log = st.log.Debug // one rule may observe thousands of queues
	}
	kind, name := subjectOf(&line)
	log(string(line.Result), "action", line.Action, kind, name, "situation", line.Situation,
		"edge", string(line.Edge), "reason", line.Reason, "id", line.ID, "attempt", line.Attempt)
}

// journalStep writes the journal line for a step. See writeJournal.
func (st *state) journalStep(s *step, r journal.Result, reason string) {
	st.writeJournal(s.journalEntry(r, reason), s.action().Verb)
}

// journalHeld writes that the next attempt is held. The line carries the number of that attempt,
// because the lines of the previous attempt are complete.
func (st *state) journalHeld(s *step, reason string) {
	line := s.journalEntry(journal.Blocked, reason)
	line.Attempt = s.entry.nextAttempt(s.index)
	st.writeJournal(line, s.action().Verb)
}

// journalDropped writes the lines of the actions that an edit has deleted from an entry.
func (st *state) journalDropped(en *entry) {
	st.mu.Lock()
	dropped := en.dropped
	en.dropped = nil
	st.mu.Unlock()
	for i := range dropped {
		st.writeJournal(dropped[i].line, dropped[i].verb)
	}
}

// journalRequest writes the journal line for a person's request that changes no attribute.
func (st *state) journalRequest(action, by, queue, reason string, now time.Time) {
	line := journal.Entry{
		Time: now, ID: fmt.Sprintf("%s:%s:%s:%d", st.opt.QMgr, queue, action, now.UnixNano()), Attempt: 1,
		QMgr: st.opt.QMgr, Queue: sample.ParseItem(queue).Queue(), Channel: sample.ParseItem(queue).Channel(), Item: sample.ParseItem(queue).Other(), Edge: rule.EdgeManual, Action: action, By: by, Result: journal.Done, Reason: reason,
	}
	if err := st.opt.Journal.Append(line, true); err != nil {
		st.log.Error("journal not writable", "error", err)
	}
	st.log.Info(action, "queue", queue, "by", by, "reason", reason)
}
