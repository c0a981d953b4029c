package judgement

import (
	"github.com/situationd/situationd/actions/notify"
	"github.com/situationd/situationd/situations"
)

// diagnosis has the texts about a fault of a reader that the depth and the ages do not show.
type diagnosis struct {
	note, summary             string
	problem, response, remedy Text
}

// diagnosis returns the fault of the item's reader that a person should look at first, or nil. Held messages also
// explain an outage. A failing reader does not, so any other problem goes first.
func (it *Item) diagnosis() *diagnosis {
	switch {
	case it.Blind, it.Verdict == situations.Unknown:
		return nil
	case it.hasHeldGets():
		return new(describeHeldGets(it))
	case it.hasFailingReader() && it.Phase == situations.Inactive && !it.Late:
		return new(describeFailingReader(it))
	}
	return nil
}

// readerAlerts returns ReaderFailing and MessagesHeld. Held messages that are late have MessagesLate instead.
func readerAlerts(j *Judgement) (out []notify.Alert) {
	for _, it := range j.Items {
		if !it.mayAlert(j.Observe) {
			continue
		}
		if it.hasFailingReader() {
			d := describeFailingReader(it)
			alert := notify.OwnAlert(notify.AlertFailing, it.Key, it.Service.Failure.Since, d.summary, d.problem.String())
			out = append(out, withSteps(withRuleLabels(alert, it), d.response.String(), d.remedy.String()))
		}
		if it.hasHeldGets() && !it.Service.Held.AreLate() {
			d := describeHeldGets(it)
			since := j.Sample.At.Add(it.Rule.MaxWait - it.Service.Held.For)
			out = append(out, withRuleLabels(notify.OwnAlert(notify.AlertHeld, it.Key, since, d.summary, d.problem.String()), it))
		}
	}
	return out
}
