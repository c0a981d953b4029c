package situations

import (
	"fmt"

	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations/yamlfile"
)

// serviceReason explains the state of an instance. The method state relies on the order of the values.
type serviceReason uint8

const (
	reasonNotAssessed serviceReason = iota

	reasonReaderOpen
	reasonRecentGet
	reasonPollingReader
	reasonTriggered

	reasonSlowReader
	reasonSeldomPoll

	reasonNoReader
	reasonGetDisabled
	reasonAbandoned
	reasonHungReader
	reasonMissedPoll
	reasonTriggerIdle
)

// state returns the best state that an instance can have for this reason.
func (r serviceReason) state() ServiceState {
	switch {
	case r == reasonNotAssessed:
		return ""
	case r < reasonSlowReader:
		return StateKeepsUp
	case r < reasonNoReader:
		return StateBehind
	}
	return StateUnserved
}

// String describes why the instance has its state.
func (a *assessment) String() string {
	text := a.describeReason()
	if a.state == StateBusy && a.wait > 0 {
		text += "; the oldest message has waited " + yamlfile.FormatDuration(a.wait.Truncate(ageRounding))
	}
	if a.Leftovers > 0 {
		text += "; no reader asks for " + wording.Count(a.Leftovers, "old message")
	}
	return text
}

func (a *assessment) describeReason() string {
	age := yamlfile.FormatDuration(a.wait.Truncate(ageRounding))
	switch a.reason {
	case reasonReaderOpen:
		return "an application has the queue open for input"
	case reasonRecentGet:
		return "an application got a message since the last sample"
	case reasonPollingReader:
		return "a reader polls the queue between samples, and no message has waited too long"
	case reasonTriggered:
		return "the queue is triggered, so it needs no reader"
	case reasonSlowReader:
		return "the reader does not keep up: the oldest message has waited " + age
	case reasonSeldomPoll:
		return fmt.Sprintf("the reader polls only about every %s: the oldest message has waited %s", yamlfile.FormatDuration(a.Period), age)
	case reasonNoReader:
		return "no application has the queue open for input, and none got a message since the last sample"
	case reasonGetDisabled:
		return "GET is disabled"
	case reasonAbandoned:
		return fmt.Sprintf("the oldest message has waited %s, and no application reads", age)
	case reasonHungReader:
		return "the reader hangs, or asks for none of the waiting messages: it has the queue open, and got none"
	case reasonMissedPoll:
		return "the polling reader did not come in its usual time"
	case reasonTriggerIdle:
		return fmt.Sprintf("the oldest message has waited %s, and the trigger has started no reader", age)
	case reasonNotAssessed:
	}
	return "no sample shows the readers and the depth"
}
