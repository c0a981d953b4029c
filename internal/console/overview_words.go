package console

import (
	"strings"

	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/util/wording"
)

// groupLabels has the label of each group in a filter.
var groupLabels = map[triage.Group]string{
	triage.GroupNeedsYou: "need you",
	triage.GroupHandled:  "handled",
	triage.GroupPending:  "pending",
	triage.GroupObserved: "only observed",
	triage.GroupNoted:    "for information",
	triage.GroupUnknown:  "unknown",
	triage.GroupNormal:   "normal",
}

// column is the header of a sortable column.
type column struct {
	Name, Title string
	Numbers     bool
}

// Columns returns the headers of the table of queues. Each says whose number it has.
func (QueueList) Columns(qmgr string) []column {
	return []column{
		{"name", "Queue", false}, {"state", "State", false}, {"instances", "Instances", true}, {"readers", "Readers in all", true},
		{"messages", "Messages in all", true}, {"oldest", "Oldest on " + qmgr, true}, {"", "Gateways send to", false},
	}
}

// Caption explains the sums, and states that the table is shortened.
func (l *QueueList) Caption() string {
	text := "Readers and messages are sums over all queue managers. A gateway is a member without an instance."
	switch {
	case l.Pages > 1:
		text += " At most " + wording.Number(maxRows) + " on a page."
	case len(l.Rows) < l.Total:
		text += " The first " + wording.Number(len(l.Rows)) + "."
	}
	for i := range l.Rows {
		if l.Rows[i].PlusIfPartial() != "" {
			return text + " A + means at least: not every instance is known here."
		}
	}
	return text
}

// More reports whether the table shows only the first queues.
func (l *QueueList) More() bool { return l.Pages == 1 && len(l.Rows) < l.Total }

// More reports whether the table shows only the first situations.
func (l *SituationList) More() bool { return l.Pages == 1 && len(l.Rows) < l.Total }

// PlusIfPartial returns "+" if the sums cover only some of the instances.
func (r *QueueRow) PlusIfPartial() string {
	if r.Known > 0 && r.Known < r.Instances {
		return "+"
	}
	return ""
}

// Watches returns the number of the situation's items, such as "212 queues".
func (r *SituationRow) Watches() string {
	noun := r.Group
	if noun == "qmgr" {
		noun = "queue manager"
	}
	return wording.NumberOf(r.Items, noun)
}

// Plan lists the actions that run when the situation opens.
func (r *SituationRow) Plan() string {
	if len(r.Then) == 0 {
		return "nothing"
	}
	if r.Observes {
		return "only observes; would " + strings.Join(r.Then[:r.actions], ", ") + textIf(len(r.Then) > r.actions, "; alerts")
	}
	return strings.Join(r.Then, ", ")
}
