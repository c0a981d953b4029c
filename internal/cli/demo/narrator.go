package demo

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations/rule"
)

// narrator prints journal lines and alerts as the steps of a rescue. It is safe for concurrent use.
type narrator struct {
	*timeline
	queues    []*playedQueue
	opened    map[*playedQueue]*sync.Once // prints the cause of the rescue
	ruleWidth int                         // of the column with the rule's name
}

func newNarrator(t *timeline, queues []*playedQueue) *narrator {
	n := &narrator{timeline: t, queues: queues, opened: map[*playedQueue]*sync.Once{}}
	for _, q := range queues {
		n.opened[q] = new(sync.Once)
		n.ruleWidth = max(n.ruleWidth, len(q.rule))
	}
	return n
}

// queueOf returns the played queue of that name if the rule lowers it, or else nil.
func (n *narrator) queueOf(rule, queue string) *playedQueue {
	for _, q := range n.queues {
		if q.name == queue && q.rule == rule {
			return q
		}
	}
	return nil
}

// printStep prints one step of a rule. The rules act at the same time, so their names form a column.
func (n *narrator) printStep(event, qmgr string, q *playedQueue, text string) {
	if n.detailed {
		n.printEvent(event, qmgr, "%s %s", q.rule, text) // the journal lines around it have no column
		return
	}
	n.printEvent(event, qmgr, "%-*s  %s", n.ruleWidth, q.rule, text)
}

// printCause prints why a rule has opened, before its first action or alert. Either may arrive first.
// The playground omits the cause, because the visitor may have edited the formula.
func (n *narrator) printCause(qmgr string, q *playedQueue) {
	if q.cause != "" && qmgr == deadQM && !n.inPlayground(time.Now()) {
		n.opened[q].Do(func() { n.printStep("opened", qmgr, q, "fires: "+q.cause) })
	}
}

// printAlert prints the beginning of an alert. q is nil unless the alert's rule lowers a played queue.
func (n *narrator) printAlert(q *playedQueue, a alert) {
	qmgr, summary := a.Labels["qmgr"], a.Annotations["summary"]
	if q != nil {
		n.printCause(qmgr, q)
	}
	if q == nil || n.detailed {
		n.printEvent("alert", qmgr, "alert %s (%s): %s", a.Labels["alertname"], a.Labels["severity"], summary)
		return
	}
	headline, _, _ := strings.Cut(summary, "; ") // the details would not fit the line
	n.printStep("alert", qmgr, q, "alerts: "+headline)
}

func (n *narrator) printEntry(qmgr string, e *journal.Entry) {
	playing, q := n.inPlayground(e.Time), n.queueOf(e.Situation, e.Queue)
	if q != nil && e.Edge == rule.EdgeOpen && e.Result == journal.Started {
		n.printCause(qmgr, q)
	}
	alters := q != nil && alteration(e) != ""
	if alters {
		n.printStep("alter", qmgr, q, alterWords(q, e))
	}
	switch {
	case e.Result == journal.Started, e.Result == journal.NoChange, e.Result == journal.Superseded && e.Moved == 0:
	// A later line reports the result of a started action; the other two had nothing to do.
	case e.Rules != nil:
		if playing {
			n.printEvent("rules", qmgr, "situationd loads the rules: %s", ruleChanges(e.Rules))
		}
	case n.detailed:
		n.printEvent("action", qmgr, "%s", journalWords(e))
	case alters, e.Result == journal.Blocked && isTrial(e): // the ALTER has its line
	case q != nil && e.Moved > 0:
		n.printStep("action", qmgr, q, "moves "+wording.Count(e.Moved, "waiting request")+" to the other reader")
	case playing, e.Result == journal.Failed:
		n.printEvent("action", qmgr, "%s", journalWords(e))
	}
}

// alteration returns the attributes that a journal line has changed, as MQSC writes them, or "".
func alteration(e *journal.Entry) string {
	attribute := cmp.Or(e.Attribute, attributeOf(e.Action))
	if e.Result != journal.Done || e.After == nil || attribute == "" {
		return ""
	}
	value, others, _ := strings.Cut(*e.After, " ") // such as "0 CLWLUSEQ(ANY)"
	return strings.TrimSpace(attribute + "(" + value + ") " + others)
}

// alterWords describes a change of a queue by its purpose and its MQSC command.
func alterWords(q *playedQueue, e *journal.Entry) string {
	command := "ALTER QLOCAL(" + q.name + ") " + alteration(e)
	switch {
	case isTrial(e):
		return "tests the reader: " + command
	case q.isRestoredBy(e):
		return "restores: " + command + inBrackets(e.Reason)
	case e.Action == q.action:
		return "lowers: " + command
	}
	return "runs " + command
}

func isTrial(e *journal.Entry) bool { return strings.Contains(e.Reason, wording.OnTrial) }

func ruleChanges(load *journal.RulesLoad) string {
	var changes []string
	for verb, names := range map[string][]string{"added": load.Added, "changed": load.Changed, "removed": load.Removed} {
		if len(names) > 0 {
			changes = append(changes, verb+" "+strings.Join(names, ", "))
		}
	}
	slices.Sort(changes)
	return cmp.Or(strings.Join(changes, "; "), "no rule has changed")
}

func journalWords(e *journal.Entry) string {
	text := fmt.Sprintf("%s: %s %s", cmp.Or(e.Situation, e.By), e.Action, e.Result)
	if e.Moved > 0 {
		return text + ", " + wording.Count(e.Moved, "message") + " moved"
	}
	return text + inBrackets(e.Reason)
}

func inBrackets(reason string) string {
	if reason == "" {
		return ""
	}
	return " (" + reason + ")"
}
