package triage

import (
	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/internal/alerting/notify"
)

// hiddenFault has the texts about a fault of a reader that the depth and the ages do not show.
type hiddenFault struct {
	note, summary   string
	problem, remedy Text
	response        incident.Code
}

// hiddenFault returns nil for all other faults.
func (it *Item) hiddenFault() *hiddenFault {
	switch it.fault {
	case incident.FaultHeldGets:
		return new(describeHeldGets(it))
	case incident.FaultFailing:
		return new(describeFailingReader(it))
	default:
		return nil
	}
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
			out = append(out, withSteps(withRuleLabels(alert, it), remark{Code: d.response}.Statement(), d.remedy.String()))
		}
		if it.hasHeldGets() && !it.Service.Held.AreLate() {
			d := describeHeldGets(it)
			since := j.Sample.At.Add(it.Rule.MaxWait - it.Service.Held.For)
			out = append(out, withRuleLabels(notify.OwnAlert(notify.AlertHeld, it.Key, since, d.summary, d.problem.String()), it))
		}
	}
	return out
}
