package judgement

import (
	"github.com/situationd/situationd/actions/notify"
	"github.com/situationd/situationd/situations"
)

// The texts about an instance that stays deep beside an empty one.
const (
	unevenProblem = "The queue stays deep beside an empty instance, so its readers are slower. " +
		"Messages with a short expiry are lost before they count as late."
	unevenResponse = "Nothing. No message has waited half of max_wait."
	unevenRemedy   = "Check the readers of this instance, and keep max_wait below the messages' expiry."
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
			alert := notify.OwnAlert(notify.AlertUneven, it.Key, it.Service.UnevenSince, describeUneven(it), unevenProblem)
			out = append(out, withRuleLabels(alert, it))
		}
	}
	return out
}

func describeUneven(it *Item) string {
	return notify.Place(it.Key) + " stays deep beside an empty instance"
}
