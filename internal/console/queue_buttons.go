package console

import (
	"net/url"
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/situations/rule"
)

const (
	moveLabel    = "Move messages…"
	releaseLabel = "Release the hold…"
)

// queueButtons returns the buttons of a queue's page. If one helps, it is the first, and helps is set. Otherwise the
// first one changes nothing.
func queueButtons(snap *snapshot, queue string, step triage.Step, user User) (buttons []Button, helps bool) {
	changes := snap.buttons(queue, user)
	routing := Button{"Explain routing", "routing?queue=" + url.QueryEscape(queue)}
	if step.Kind == triage.StepChange && !user.Operator {
		step.Kind = triage.StepReaders
	}
	first := helpfulButton(snap.QMgr, queue, step)
	if first.To == "" {
		return slices.Concat([]Button{routing}, changes), false
	}
	changes = slices.DeleteFunc(changes, func(b Button) bool { return b.Text == first.Text })
	return slices.Concat([]Button{first}, changes, []Button{routing}), true
}

// helpfulButton returns the button of a step. It has no address if there is none.
func helpfulButton(qmgr, queue string, step triage.Step) Button {
	switch step.Kind {
	case triage.StepChange:
		return Button{changeLabel(step.To), step.To}
	case triage.StepReaders:
		return Button{"Show the readers", triage.QueuePath(queue) + "#apps"}
	case triage.StepCause:
		return Button{"Show the cause", triage.ItemPath(rule.Key{QMgr: qmgr, Queue: queue})}
	case triage.StepElsewhere:
		return Button{"Open the console of " + step.At.QMgr, addressAt(step.At, step.To)}
	case triage.StepNone:
	}
	return Button{}
}

// changeLabel returns the label of the button for a change that advice links to.
func changeLabel(to string) string {
	switch {
	case strings.HasPrefix(to, "change/redistribute"):
		return moveLabel
	case strings.HasPrefix(to, "change/release?situation="):
		return "Continue the actions…"
	}
	return releaseLabel
}
