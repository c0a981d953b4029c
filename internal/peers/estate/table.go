package estate

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/util/wording"
)

// Table is the state of many queue managers. Its sums cover only the queue managers that answer.
type Table struct {
	Summary   string `json:"summary"`
	Total     int    `json:"total"`
	Answering int    `json:"answering"`
	// NeedYou counts the problems that need a person. Each counts once, although several consoles may show it.
	NeedYou   int `json:"need_you"`
	Lowered   int `json:"lowered"`
	Observing int `json:"observing"`
	OnHold    int `json:"on_hold"`
	Revisions int `json:"revisions"`
	// Members is sorted worst first: unreachable queue managers at the top, normal ones at the end.
	Members []Row `json:"members"`
	// Site has the protected queues of all members. Only the command status sets it.
	Site *triage.Site `json:"site,omitempty"`
}

// NewTable builds the table from the answers to ReadFacts.
func NewTable(answers []Answer[Facts]) *Table {
	t := &Table{Total: len(answers), Members: make([]Row, len(answers))}
	revisions := map[string]int{}
	troubled := map[string]bool{}
	partial := 0
	for i := range answers {
		r := newRow(&answers[i])
		t.Members[i] = r
		if !r.Answers {
			continue
		}
		t.Answering++
		t.NeedYou += r.ownProblems()
		t.Lowered += orZero(r.Lowered)
		t.Observing += oneIf(r.Role == Observes)
		t.OnHold += oneIf(len(r.Holds) > 0)
		partial += oneIf(r.NeedYou == nil || r.Lowered == nil)
		revisions[r.Rules]++
		troubled[r.QMgr] = r.ownProblems() > 0
	}
	for i := range t.Members {
		r := &t.Members[i]
		if r.Answers {
			r.noteRemote(troubled)
		}
		r.Normal = len(r.notes) == 0 && r.ownProblems() == 0
	}
	slices.SortStableFunc(t.Members, worstFirst) // before the notes on revisions, which every row gets
	for i := range t.Members {
		r := &t.Members[i]
		// Nothing shows which revision is wanted: a rollout begins with a minority, and a restart loads old files anew.
		if others := t.Answering - revisions[r.Rules]; r.Answers && others > 0 {
			r.note("the rules differ from those of %s", wording.Count(others, "other member"))
			r.Normal = false
		}
		r.Note = strings.Join(r.notes, "; ")
	}
	t.Revisions = len(revisions)
	t.Summary = t.summary(partial)
	return t
}

// noteRemote adds a note about problems on other queue managers, unless their own rows already show them.
// Otherwise one problem would flag every queue manager that has an instance of the affected queue.
func (r *Row) noteRemote(troubled map[string]bool) {
	if i := slices.IndexFunc(r.remote, func(c apitype.Concern) bool { return !troubled[c.QMgr] }); i >= 0 {
		r.note("%s%s", describe(&r.remote[i], r.QMgr), andMore(r.Elsewhere-1))
	} else if r.Elsewhere > 0 && len(r.notes) > 0 {
		r.note("%s elsewhere", wording.Count(r.Elsewhere, "problem"))
	}
}

// RevisionLines returns a line for each revision of the rules, with the answering queue managers that use it.
func (t *Table) RevisionLines() []string {
	const maxNames = 10
	users := map[string][]string{}
	for i := range t.Members {
		if r := &t.Members[i]; r.Answers {
			users[r.Revision()] = append(users[r.Revision()], r.QMgr)
		}
	}
	var lines []string
	for revision, names := range users {
		slices.Sort(names)
		lines = append(lines, "Rules "+cmp.Or(revision, "unknown")+": "+wording.List(names, maxNames))
	}
	slices.Sort(lines)
	return lines
}

func worstFirst(x, y Row) int {
	return cmp.Or(
		cmp.Compare(oneIf(x.Answers), oneIf(y.Answers)),
		cmp.Compare(y.ownProblems(), x.ownProblems()),
		cmp.Compare(orZero(y.Lowered), orZero(x.Lowered)),
		cmp.Compare(oneIf(x.Normal), oneIf(y.Normal)),
		cmp.Compare(x.QMgr, y.QMgr),
	)
}

func (t *Table) summary(partial int) string {
	text := fmt.Sprintf("%d of %s %s.", t.Answering, wording.Count(t.Total, "queue manager"), wording.Agree(t.Total, "answers", "answer"))
	if t.Answering == 0 {
		return text
	}
	add := func(n int, noun, one, many string) {
		if n > 0 {
			text += " " + wording.Count(n, noun) + " " + wording.Agree(n, one, many) + "."
		}
	}
	add(t.NeedYou, "problem", "needs you", "need you")
	add(t.Lowered, "instance", "is lowered", "are lowered")
	add(t.Observing, "daemon", "only observes", "only observe")
	add(t.OnHold, "queue manager", "has a hold", "have a hold")
	if t.Revisions > 1 {
		text += " Their rules differ."
	}
	if partial > 0 {
		text += fmt.Sprintf(" The numbers of %s are incomplete.", wording.Count(partial, "queue manager"))
	}
	return text
}

// Silent lists the queue managers whose state is unknown.
func (t *Table) Silent() []string {
	var names []string
	for i := range t.Members {
		if !t.Members[i].Answers {
			names = append(names, t.Members[i].QMgr)
		}
	}
	return names
}

func oneIf(condition bool) int {
	if condition {
		return 1
	}
	return 0
}

func orZero(n *int) int {
	if n == nil {
		return 0
	}
	return *n
}
