package report

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/protection/setup"
)

// commentWidth is the longest line of a comment. Some platforms read only 72 characters of a line.
const commentWidth = 72

// script is MQSC text.
type script struct{ strings.Builder }

// comment writes text as wrapped comment lines. No line ends with a continuation character.
func (s *script) comment(text string) {
	line := "*"
	for word := range strings.FieldsSeq(printable(text)) {
		if len(line)+1+len(word) >= commentWidth && line != "*" {
			s.endComment(line)
			line = "*"
		}
		line += " " + word[:min(len(word), 1000)]
	}
	s.endComment(line)
}

func (s *script) endComment(line string) {
	if strings.HasSuffix(line, "+") || strings.HasSuffix(line, "-") {
		line += "."
	}
	s.WriteString(strings.ReplaceAll(line, ";", ",") + "\n") // a semicolon ends a command
}

// WriteMQSC writes, grouped by queue, the commands that set a priority above 0 and turn on MONQ.
func (r *Report) WriteMQSC(w io.Writer) error {
	var s script
	r.writePreface(s.comment)
	s.comment("Nothing was run. Run each queue's command on all its queue managers at the same time: " +
		"until all instances have the new priority, only the changed instances get messages.")
	if slices.ContainsFunc(r.Queues, func(q Queue) bool { return q.lacksMonQ() && q.needsCommands() }) {
		s.comment("MONQ(NONE) on a queue manager overrules its queues. Run ALTER QMGR MONQ(MEDIUM) there too.")
	}
	preface := s.Len()
	for _, q := range slices.SortedStableFunc(slices.Values(r.Queues), func(a, b Queue) int { return strings.Compare(a.Name, b.Name) }) {
		if q.needsCommands() {
			s.queue(&q)
		}
	}
	if s.Len() == preface {
		s.comment("The samples show no queue that needs a change.")
	}
	_, err := io.WriteString(w, s.String())
	return err
}

// needsCommands reports whether a rule could help the queue, so that its definition matters.
func (q *Queue) needsCommands() bool {
	return q.Advice != Leave && !q.triggered() && (len(q.Details) > 1 || !q.complete)
}

// queue writes the commands and comments for one queue, if it needs any.
func (s *script) queue(q *Queue) {
	var remarks, priorities, kinds []string
	same := true
	for _, in := range q.Details {
		same = same && in.Priority == q.Details[0].Priority
		priorities = append(priorities, fmt.Sprintf("%d on %s", in.Priority, in.QMgr))
		if slices.Contains([]string{"QLOCAL", "QALIAS", "QREMOTE"}, in.Type) {
			kinds = append(kinds, in.Type)
		}
	}
	propose := false
	switch {
	case !same:
		remarks = append(remarks, "CLWLPRTY is "+strings.Join(priorities, ", ")+". This may be a primary and its backup instance, so nothing is proposed. A backup instance needs at least CLWLPRTY(1).")
	case q.Details[0].Priority != 0:
	case !q.complete:
		remarks = append(remarks, "CLWLPRTY is 0, but nothing is proposed, because the cluster may have further instances.")
	case q.Lowered > 0 || q.loweredBefore:
		remarks = append(remarks, "CLWLPRTY is 0, but nothing is proposed, because a rule may have lowered it. See situationd lowered.")
	case !setup.IsName(q.Name):
		remarks = append(remarks, "CLWLPRTY is 0, but nothing is proposed, because this is not a valid IBM MQ name.")
	default:
		propose = true
		if !q.confirmed {
			remarks = append(remarks, "Check first with DISPLAY QCLUSTER on a full repository that no queue manager outside the members file has an instance.")
		}
	}
	if bound := q.where(func(in *Instance) bool { return in.DefBind != "" && in.DefBind != "NOTFIXED" }); len(bound) > 0 {
		remarks = append(remarks, "DEFBIND is not NOTFIXED on "+strings.Join(bound, ", ")+": a program that has the queue open goes on sending to a lowered instance. "+
			"With NOTFIXED its messages may go to several instances, in any order, so ask the application's owner first.")
	}
	if !propose && len(remarks) == 0 && !q.lacksMonQ() {
		return
	}
	s.WriteString("\n")
	s.comment(q.Name + " on " + strings.Join(q.where(func(*Instance) bool { return true }), ", "))
	for _, text := range remarks {
		s.comment(text)
	}
	if propose {
		s.alter(q, sortedSet(kinds))
	}
	s.monitor(q)
}

// monitor writes the commands that turn MONQ on. The bases of an alias may have different names.
func (s *script) monitor(q *Queue) {
	var bases []string
	for _, in := range q.Details {
		if setup.IsName(in.NoMonQ) {
			bases = append(bases, in.NoMonQ)
		}
	}
	for _, base := range sortedSet(bases) {
		if qmgrs := q.where(func(in *Instance) bool { return in.NoMonQ == base }); len(qmgrs) < len(q.Details) {
			s.comment("Only on " + strings.Join(qmgrs, ", ") + ":")
		}
		fmt.Fprintln(s, setup.Alter("QLOCAL", base, "MONQ", "MEDIUM"))
	}
}

// alter writes one command for each type of the queue's instances.
func (s *script) alter(q *Queue, kinds []string) {
	for _, kind := range kinds {
		if len(kinds) > 1 {
			s.comment("Only on " + strings.Join(q.where(func(in *Instance) bool { return in.Type == kind }), ", ") + ":")
		}
		fmt.Fprintln(s, setup.Alter(kind, q.Name, "CLWLPRTY", setup.Priority))
	}
}
