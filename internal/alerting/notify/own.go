package notify

import (
	"time"

	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// The names of alerts about the daemon itself; OwnAlertNames has all. An inhibition rule can use them to separate
// these alerts from those of rules.
const (
	AlertBlind    = "Blind"         // an item or the queue manager has no usable sample
	AlertFlapping = "Flapping"      // an item changes too often
	AlertBlocked  = "ActionBlocked" // a guard holds an action for more than an interval
	AlertConflict = "Conflict"      // two rules claim different values for one attribute
	AlertFailed   = "ActionFailed"  // an action keeps failing, or has no attempt left
	AlertRecord   = "BadRecord"     // a record in the queue manager was edited or deleted

	AlertOldDrain  = "StillDrained"   // a running queue manager has been drained for hours
	AlertLate      = "MessagesLate"   // a message has waited longer than max_wait
	AlertCannotAct = "CannotAct"      // the state or the journal cannot be written
	AlertStarved   = "Starved"        // a served instance gets no messages because of its priority
	AlertUneven    = "UnevenBacklog"  // a queue stays deep beside an empty instance
	AlertFailing   = "ReaderFailing"  // a reader passes much of what it gets to the backout queue
	AlertHeld      = "MessagesHeld"   // readers have held messages for max_wait, perhaps for long jobs
	AlertStalled   = "ChannelStalled" // messages wait for a cluster channel, and none is known to be late
	AlertBadRules  = "RulesNotLoaded" // the rule files have errors
)

// The annotations that tell a person what situationd has done, and what to do.
const (
	AnnotationDone     = "done"
	AnnotationNextStep = "next_step"
	AnnotationRunbook  = "runbook_url"
)

// OwnAlertNames lists the names of all alerts about the daemon itself.
func OwnAlertNames() []string { return catalog.AlertNames() }

// OwnAlert returns an alert about an item. A Key without an item stands for a queue manager that
// cannot be sampled.
func OwnAlert(name string, k rule.Key, since time.Time, summary, description string) Alert {
	a := Alert{
		Labels:      map[string]string{nameLabel: name, severityLabel: catalog.SeverityOf(name), "qmgr": k.QMgr},
		Annotations: map[string]string{"summary": summary}, StartsAt: since,
	}
	if description != "" {
		a.Annotations["description"] = description
	}
	// Empty labels are dropped before sending.
	a.Labels["situation"] = k.Situation
	a.Labels["queue"] = k.Item().Queue()
	a.Labels["channel"] = k.Item().Channel()
	if item := k.Item(); item.Other() != "" {
		a.Labels[string(item.Group)] = item.Name
	}
	return a
}

// Place formats an item for a sentence, such as "DCQ1 on QM2", "CHANNEL(TO.QM1) on QM2" or "QM2".
func Place(k rule.Key) string {
	if k.Item().Group == sample.GroupQMgr || k.Queue == "" {
		return k.QMgr
	}
	return k.Queue + " on " + k.QMgr
}
