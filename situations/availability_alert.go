package situations

import (
	"strings"

	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// isAlerting reports whether an item has an open alert.
func (it *item) isAlerting() bool {
	s := it.situation
	hasAlert := s.Alert != nil && !it.muted
	if !hasAlert || !it.isOpen() {
		return false
	}
	return it.state.outage.Alerts() || !s.IsAvailability()
}

// outageReason returns the reason why an instance is not served. It is blank for a served instance,
// and for a situation with a formula.
func (it *item) outageReason() string {
	tracker := it.conclusiveTracker()
	if tracker == nil || it.verdict != formula.True {
		return ""
	}
	return tracker.Newest.String()
}

// annotateOutage adds the reason and the last reader to the alert of an unserved instance.
func (it *item) annotateOutage(annotations map[string]string) {
	if reason := it.outageReason(); reason != "" {
		annotations["reason"] = reason
	}
	if reader := it.state.outage.LastReader; reader != (sample.Reader{}) {
		annotations["last_reader"] = reader.String()
		if it.situation.Alert.Summary == rule.OutageSummary {
			annotations["summary"] += "; last reader: " + reader.String()
		}
	}
}

// correctAlertTexts adapts the default texts of an alert, which describe an unserved instance, to the other states
// and to a single message.
func (it *item) correctAlertTexts(annotations map[string]string) {
	if it.situation.Alert.Summary == rule.OutageSummary {
		annotations["summary"] = strings.Replace(annotations["summary"], "; 1"+rule.MessagesWaiting, "; 1 message is waiting", 1)
	}
	var summary, description string
	switch status := it.serviceStatus(); {
	case status.State == sample.StateBehind:
		summary, description = "is behind", "the instance is behind: its readers do not take the messages in time"
	case status.CatchingUp:
		summary, description = "is catching up", "the instance is catching up: it stays lowered until its readers keep up"
	case sample.IsServed(status.State):
		summary, description = "is served again", "the instance is served again: the alert ends when further samples confirm that"
	default:
		return
	}
	if it.situation.Alert.Summary == rule.OutageSummary {
		annotations["summary"] = strings.Replace(annotations["summary"], rule.NotServed, summary, 1)
	}
	if it.situation.Alert.Description == rule.OutageDescription {
		annotations["description"] = description
	}
}
