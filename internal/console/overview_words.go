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

// More reports whether the table shows only the first situations.
func (l *SituationList) More() bool { return l.Pages == 1 && len(l.Rows) < l.Total }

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
