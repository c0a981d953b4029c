package incident

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/util/wording"
)

// describeOnset returns the line for new symptoms of one incident. The timeline names the queue manager beside it.
func describeOnset(list symptoms) string {
	switch first := list[0]; first.Kind {
	case KindReaders:
		var texts []string
		for _, fault := range byState(list) {
			texts = append(texts, describeFault(fault)+".")
		}
		return sentences(append(texts, describeDiversion(list))...)
	case KindRule:
		return describeOpening(list)
	case KindDaemon:
		return "No answer from situationd (seen from " + first.SeenFrom + ")."
	case KindConnection:
		if reason := unavailable.FindString(first.Problem); reason != "" {
			return "Cannot connect: " + reason + "."
		}
		return "Cannot sample. " + first.Problem
	default:
		return sentences(titleOf(list)+".", first.Problem)
	}
}

func isMeasured(s *Symptom) bool { return s.Reader != ReaderUnmeasured }

func describeOpening(list symptoms) string {
	var texts []string
	for _, same := range byState(list) {
		verb := " opened for "
		if !isMeasured(same[0]) {
			verb = " cannot be evaluated for "
		}
		texts = append(texts, same[0].Rule+verb+named(same.items())+".")
	}
	return sentences(texts...)
}

func describeDiversion(list symptoms) string {
	diverted := list.where((*Symptom).isDiverted)
	if len(diverted) == 0 {
		return ""
	}
	targets := map[string]bool{}
	for _, s := range diverted {
		for _, qmgr := range s.To {
			targets[qmgr] = true
		}
	}
	which := ""
	if len(diverted) < len(list) {
		which = "for " + named(diverted.items()) + " "
	}
	text := "New messages " + which + "go to " + wording.Series(namesIn(targets))
	if diverted.has(func(s *Symptom) bool { return s.Bound }) {
		text += ", except from bound applications"
	}
	return text + "."
}

func (c *course) describeEnd(items int) string {
	switch c.subject.Kind {
	case KindReaders:
		readers := wording.Agree(items, "Reader", "Readers")
		if hasLagged := c.toldStates[ReaderStalled] || c.toldStates[ReaderSlow]; hasLagged && !c.toldStates[ReaderNone] {
			return readers + " caught up"
		}
		return readers + " back"
	case KindRule:
		return c.subject.Rule + " cleared"
	case KindDaemon:
		return "situationd is back"
	case KindConnection:
		return "Connected again"
	case KindChannel:
		return "Backlog of the channel cleared"
	}
	return cmp.Or(catalog.KindOf(c.subject.Kind).Title, c.subject.Kind) + ": cleared"
}

// describeOutcome sums up the messages of an incident that has ended.
func (c *course) describeOutcome() string {
	var facts []string
	atLeast := ""
	if c.isResumed {
		atLeast = "at least "
	}
	if c.totals.Moved > 0 {
		facts = append(facts, "moved "+atLeast+wording.NumberOf(c.totals.Moved, "message"))
	}
	switch {
	case len(c.late) > max(c.toldLate, 1):
		facts = append(facts, "late on "+atLeast+named(namesIn(c.late)))
	case c.totals.Late, c.subject.Kind != KindReaders:
	case c.missedSamples:
		facts = append(facts, "messages may have been late while samples were missing")
	case c.hasUnknownWait, c.isResumed:
		facts = append(facts, "some waits unknown")
	case c.totals.Moved > 0:
		facts = append(facts, "none late")
	default:
		facts = append(facts, "no message late")
	}
	if c.missedSamples {
		atLeast = "at least "
	}
	if wait := time.Duration(c.totals.LongestWaitS * float64(time.Second)); wait >= time.Second {
		facts = append(facts, "longest wait "+atLeast+duration(wait))
	}
	if len(facts) == 0 {
		return ""
	}
	text := strings.Join(facts, "; ")
	return strings.ToUpper(text[:1]) + text[1:] + "."
}

// Timeline returns the events in the journal lines of any daemons, oldest first. It skips all other lines. A silent
// daemon appears once, however many peers have seen it.
func Timeline(lines []json.RawMessage) []Event {
	events := []Event{}
	for _, line := range lines {
		var entry struct {
			Incident *journal.Incident
			Reason   string
		}
		if json.Unmarshal(line, &entry) == nil && entry.Incident != nil {
			events = append(events, Event{Incident: *entry.Incident, Text: entry.Reason})
		}
	}
	return merge(events)
}

// maxLatest is the length of the console's timeline.
const maxLatest = 5

// Latest returns the newest events of any daemons, oldest first, without their lists of items.
func Latest(lists ...[]Event) []Event {
	events := merge(slices.Concat(lists...))
	events = append([]Event{}, events[max(len(events)-maxLatest, 0):]...)
	for i := range events {
		events[i].Items = nil
	}
	return events
}

// merge cleans and sorts events in place, and drops the repeated reports of a silent daemon.
func merge(events []Event) []Event {
	for i := range events {
		e := &events[i]
		e.QMgr, e.Text = wording.Plain(e.QMgr, maxName), wording.Plain(e.Text, maxSentence)
	}
	slices.SortStableFunc(events, func(x, y Event) int { return x.At.Compare(y.At) })
	previous := map[string]Event{}
	return slices.DeleteFunc(events, func(e Event) bool {
		last := previous[e.Key]
		previous[e.Key] = e
		return strings.HasPrefix(e.Key, KindDaemon+"/") && last.Event == e.Event && e.At.Sub(last.At) < sameOnset
	})
}

// Line returns the event as the timeline prints it.
func (e *Event) Line(now time.Time) string {
	return Clock(e.At, now) + " " + e.QMgr + " " + localized(e.Text, now)
}
