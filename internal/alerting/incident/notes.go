package incident

import (
	"cmp"
	"regexp"
	"strings"
	"time"
)

// Note holds the texts that an alert takes from its incident.
type Note struct {
	Key, Title string
	// Text is the whole incident, as far as this daemon sees it.
	Text string
	// Brief has the state and the next step of readers. It names no queue and no number, so that a template can list
	// together all alerts with the same text. It is empty if the alert's own advice is more exact.
	Brief string
	// Command moves the messages of the alert's queue. Brief then ends by introducing it.
	Command string
	// CanWait is set if the incident is only a warning, and no outage.
	CanWait bool
}

// Subject identifies the symptom behind an alert.
type Subject struct{ Kind, QMgr, Item, Rule string }

// Notes returns the texts for the alerts of one daemon. now has its time zone.
func Notes(all []Symptom, now time.Time) map[Subject]Note {
	notes := make(map[Subject]Note, len(all))
	for _, in := range incidentsOf(prepare(all)) {
		note := Note{Key: in.Key, Title: in.Title, Text: pageOf(&in, now), CanWait: in.CanWait}
		for _, s := range in.symptoms {
			note.Brief, note.Command = briefOf(s)
			notes[s.subject] = note
		}
	}
	return notes
}

var number = regexp.MustCompile(`\b\d`)

// fitsBrief reports whether a symptom has no sentence of its own that could name its queue or a number.
func fitsBrief(s *Symptom) bool {
	hasOwnProblem := s.Problem != "" && !isOfFormula(s)
	return s.Kind == KindReaders && !hasOwnProblem && !s.hasRemark(Starved) && s.Also == "" && !mentions(s.Helps, s.Item)
}

func briefOf(s *Symptom) (brief, command string) {
	if s.Kind == KindChannel && s.Late && s.State != "" && len(s.Remarks) == 0 {
		return "Messages are late: " + describeChannelState(s) + " on " + s.object().QMgr + ". Next: " + s.Helps, ""
	}
	if !fitsBrief(s) {
		return "", ""
	}
	one := symptoms{s}
	fault := wordsFor[s.Reader].bare + " on " + s.QMgr + "."
	if s.Reader == ReaderStalled && s.Shared {
		fault += " So have those on other queue managers."
	}
	now := []string{fault, describeFlow(s), briefLateness(s), describeDeadEnd(one)}
	next := []string{"Next:", cmp.Or(s.Helps, usualStep(one))}
	for _, m := range s.remarks() {
		if !s.isInIncident(m.Code) || m.words.placesDetail() {
			continue
		}
		m.Count = 0
		if mayVary := strings.Contains(m.Detail, s.Item) || number.MatchString(m.Detail); mayVary {
			m.Detail = ""
		}
		now = append(now, m.statement())
		switch {
		case m.Code == ByHand, m.Code == ByHandDry, m.Code == moveBackedOut: // they end the table
			step := m.step(false)
			next = append(next, step.Text)
			command = step.Commands[0]
		case m.words.next != "" && !m.words.isOwn:
			text, _ := m.inlineStep(false)
			next = append(next, text)
		}
	}
	return sentences(append(now, next...)...), command
}

func briefLateness(s *Symptom) string {
	switch {
	case s.Late && s.BackedOut > 0:
		return "Backed-out messages remain on these queues, and are late."
	case s.Late:
		return "Messages are late on these queues."
	case isOfFormula(s):
		return ""
	case s.WaitS == nil:
		return "It is unknown whether messages are late."
	case s.BackedOut > 0:
		return "Backed-out messages remain, and are not late yet."
	case s.Reader == ReaderStalled:
		return "No waiting message is late yet; the reader may have uncommitted ones."
	}
	return "These queues have no late message."
}
