package triage

import (
	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/internal/alerting/notify"
	"github.com/situationd/situationd/situations"
)

// isUneven reports whether an uneven backlog is the only problem of an item.
func (it *Item) isUneven() bool {
	hasOtherProblem := it.Phase != situations.Inactive || it.Late
	return it.Service.IsUneven() && !hasOtherProblem && !it.observes()
}

// unevenAlerts returns UnevenBacklog for each instance that stays deep beside an empty one.
func unevenAlerts(j *Judgement) (out []notify.Alert) {
	for _, it := range j.Items {
		if it.isUneven() && it.mayAlert(j.Observe) {
			alert := notify.OwnAlert(notify.AlertUneven, it.Key, it.Service.UnevenSince, describeUneven(it), incident.FaultUneven.Problem(j.QMgr))
			out = append(out, withRuleLabels(alert, it))
		}
	}
	return out
}

func describeUneven(it *Item) string {
	return notify.Place(it.Key) + " keeps a backlog while another instance is empty"
}
