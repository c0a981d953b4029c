package incident

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/internal/util/wording"
)

// readerWords describes a state of readers. $Q stands for the queues, and $M for the queue managers.
type readerWords struct {
	one, many string // the title, without its place
	bare      string // the title without a queue
	short     string // beside other states; empty if the title is short enough
	next      string
}

var wordsFor = map[Reader]readerWords{
	ReaderNone: {one: "No reader for $Q", many: "No readers for $Q", bare: "No reader", next: "Start the application on $M."},
	ReaderCrashing: {
		one: "The reader of $Q keeps disconnecting", many: "Readers of $Q keep disconnecting", bare: "The reader keeps disconnecting",
		next: "Read the application's log on $M. It may be in a crash loop, perhaps over a poison message.",
	},
	ReaderStalled: {
		one: "The reader of $Q has stalled", many: "Readers of $Q have stalled", bare: "The reader has stalled", short: "$Q stalled",
		next: "Find out what the application on $M waits for, or restart it.",
	},
	ReaderGetDisabled: {one: "Get is disabled for $Q", many: "Get is disabled for $Q", bare: "Get is disabled", next: "Enable get on $M."},
	ReaderFailing: {
		one: "The backout queue of $Q grows", many: "The backout queues of $Q grow", bare: "The backout queue grows", next: "Read the application's log on $M.",
	},
	ReaderReturning: {
		one: "The reader of $Q keeps backing out messages", many: "Readers of $Q keep backing out messages", bare: "The reader keeps backing out messages",
		next: "Read the application's log on $M to see why it backs out or releases the messages. Remove the cause, or have the application reject them.",
	},
	ReaderSlow: {
		one: "The reader of $Q is behind", many: "Readers of $Q are behind", bare: "The reader is behind", short: "$Q behind",
		next: "Find out why the application on $M is slow, or add readers.",
	},
	ReaderUnserved:   {one: "No working reader for $Q", many: "No working readers for $Q", bare: "No working reader", next: "Check the application on $M."},
	ReaderUnmeasured: {one: "No current values for $Q", many: "No current values for $Q", bare: "No current values", next: "Check the load of $M, and its command server."},
	ReaderUnknown:    {one: "Trouble with $Q", many: "Trouble with $Q", bare: "Trouble", next: "Check the application on $M."},
	ReaderUnconfirmed: {
		one: "Messages wait for a reader of $Q", many: "Messages wait for readers of $Q", bare: "Messages wait for a reader",
		next: "Check that the application on $M runs.",
	},
	ReaderOver: {one: "An action for $Q has not finished", many: "Actions for $Q have not finished", bare: "An action has not finished"},
	ReaderBack: {
		one: "The reader of $Q is recovering", many: "Readers of $Q are recovering", bare: "The reader is recovering", short: "$Q recovering",
		next: "Wait. situationd reports the reader again if the backlog stops shrinking.",
	},
}

// describeFault describes symptoms with the same state of readers, without their place.
func describeFault(list symptoms) string {
	words, items := wordsFor[list[0].Reader], list.items()
	return strings.Replace(wording.Agree(len(items), words.one, words.many), "$Q", named(items), 1)
}

func placeOf(list symptoms) string { return " on " + wording.Series(list.qmgrs()) }

func byState(list symptoms) []symptoms {
	faults := list.groupBy(func(s *Symptom) string { return "." + string(s.Reader) })
	slices.SortFunc(faults, func(x, y symptoms) int {
		return cmp.Compare(slices.Index(readerStates, x[0].Reader), slices.Index(readerStates, y[0].Reader))
	})
	return faults
}

// byPlace splits a fault, so that a sentence about some queues and members holds for each pair.
func byPlace(fault symptoms) []symptoms {
	places := map[string]string{}
	for _, instances := range fault.groupBy(func(s *Symptom) string { return s.Item }) {
		places[instances[0].Item] = strings.Join(instances.qmgrs(), " ")
	}
	parts := fault.groupBy(func(s *Symptom) string { return cmp.Or(places[s.Item], ".") })
	if isScattered := len(parts) > 2; isScattered {
		return []symptoms{fault}
	}
	return parts
}

func describeReaders(list symptoms) (title string, parts []Part) {
	var faults []symptoms
	for _, fault := range byState(list) {
		faults = append(faults, byPlace(fault)...)
	}
	title = readersTitle(faults, list.qmgrs())
	slices.SortStableFunc(faults, func(x, y symptoms) int {
		return cmp.Or(trueFirst(x.has(isLate), y.has(isLate)), cmp.Compare(x.level().rank(), y.level().rank()))
	})
	for _, fault := range faults {
		p := Part{Now: []Line{}, Next: append(usualSteps(fault), quoteSteps(fault)...)}
		if len(faults) > 1 {
			p.Heading = describeFault(fault) + placeOf(fault)
		}
		addRescue(&p, fault)
		p.state(describeWaiting(fault), describeExpiry(fault), describeDeadEnd(fault))
		addRemarks(&p, fault)
		p.Next = append(p.Next, quotes(fault, describeRunbook)...)
		p.Now = append(p.Now, quoteState(fault.where(func(s *Symptom) bool { return !isOfFormula(s) }))...)
		p.state(describeFormulas(fault))
		p.Now = append(p.Now, laterOnsets(fault, list.since())...)
		parts = append(parts, p)
	}
	return title, parts
}

// describeFormulas names the formula rules of a fault. Their summaries would only repeat its title.
func describeFormulas(fault symptoms) string {
	rules := fault.distinct(func(s *Symptom) string { return s.Rule })
	if len(rules) == 0 {
		return ""
	}
	return "Found by " + wording.Series(rules) + "."
}

func readersTitle(faults []symptoms, qmgrs []string) string {
	isOneMember := len(faults) > 1 && len(qmgrs) == 1
	var phrases []string
	for i, fault := range faults {
		phrase := describeFault(fault)
		if i > 0 || isOneMember {
			short := strings.Replace(wordsFor[fault[0].Reader].short, "$Q", named(fault.items()), 1)
			phrase = cmp.Or(short, strings.ToLower(phrase[:1])+phrase[1:])
		}
		if !isOneMember {
			phrase += placeOf(fault)
		}
		phrases = append(phrases, phrase)
	}
	if isOneMember {
		return qmgrs[0] + ": " + strings.Join(phrases, "; ")
	}
	return strings.Join(phrases, "; ")
}

// addRescue adds where new messages go, and how many have moved.
func addRescue(p *Part, fault symptoms) {
	flows := quotes(fault, describeFlow)
	moved := describeMoved(fault)
	if len(flows) == 1 && flows[0].Text == describeFlow(fault[0]) { // it holds for all queues
		p.state(flows[0].Text, moved)
		return
	}
	p.Now = append(p.Now, flows...)
	p.state(moved)
}

func (s *Symptom) isDiverted() bool {
	return len(s.To) > 0 && !slices.Contains(s.To, s.QMgr) && !s.Nowhere
}

func describeFlow(s *Symptom) string {
	switch {
	case len(s.To) == 0, s.Nowhere:
		return ""
	case !s.isDiverted():
		return "New messages still go to " + wording.Series(s.To) + "."
	}
	text := "New messages go to " + wording.Series(s.To)
	if len(s.Bypasses) > 0 {
		text = "New messages for " + wording.Series(s.Bypasses) + " still arrive on " + s.QMgr + ". The others go to " + wording.Series(s.To)
	}
	if s.NoSpare && len(s.To) == 1 && !s.Reader.worksAgain() {
		text += ", the only instance left"
	}
	if s.Bound {
		text += ", unless the putting application is bound to " + s.QMgr
	}
	return text + "."
}

// describeWaiting states whether messages are late, unless a formula has no limit for that.
func describeWaiting(fault symptoms) string {
	backedOut := fault.sum(func(s *Symptom) int { return s.BackedOut })
	others := fault.sum(func(s *Symptom) int { return s.Waiting }) - backedOut
	onlyBackedOutAreLate := others <= 0 && !fault.has(func(s *Symptom) bool { return s.Late != (s.BackedOut > 0) })
	if backedOut > 0 && onlyBackedOutAreLate {
		return backedOutRemain(backedOut) + wording.Agree(backedOut, " and is late", " and are late") + describeOldest(fault) + "."
	}
	var texts []string
	if others > 0 {
		texts = append(texts, wording.NumberOf(others, "message")+wording.Agree(others, " waits.", " wait."))
	}
	if backedOut > 0 {
		texts = append(texts, describeBackedOut(backedOut))
	}
	switch {
	case fault.has(isLate):
		texts = append(texts, describeLateness(fault))
	case fault.has(isOfFormula):
		return cmp.Or(sentences(append(texts, describeLongestWait(fault))...), "No message waits.")
	case fault.has(hasUnknownWait):
		texts = append(texts, "It is unknown whether messages are late.")
	case len(texts) > 0:
		texts = append(texts, "None is late yet"+describeOldest(fault)+".")
	default:
		texts = append(texts, wording.Agree(len(fault.items()), "This queue has", "These queues have")+" no late message"+placeOf(fault)+".")
	}
	return sentences(texts...)
}

// describeExpiry returns one sentence for all queues. That of a late one comes first, because it may name a loss.
func describeExpiry(fault symptoms) (text string) {
	for _, s := range fault {
		if s.Late && s.Expiry != "" {
			return s.Expiry
		}
		text = cmp.Or(text, s.Expiry)
	}
	return text
}

func isOfFormula(s *Symptom) bool { return s.Rule != "" }

func describeLongestWait(fault symptoms) string {
	wait := fault.where(func(s *Symptom) bool { return s.Waiting > 0 }).longestWait()
	if wait < time.Second {
		return ""
	}
	return "The oldest has waited " + duration(wait) + "."
}

func backedOutRemain(n int) string {
	return wording.NumberOf(n, "backed-out message") + wording.Agree(n, " remains", " remain")
}

func describeBackedOut(n int) string {
	if n == 0 {
		return ""
	}
	return backedOutRemain(n) + "."
}

func describeMoved(fault symptoms) string {
	n, counted := 0, map[Object]int{}
	for _, s := range fault { // all rules of a queue report the same runs
		more := max(s.Moved-counted[s.object()], 0)
		counted[s.object()] += more
		n += more
	}
	if n == 0 {
		return ""
	}
	return "Moved " + wording.NumberOf(n, "message") + "."
}

func describeDeadEnd(fault symptoms) string {
	stuck := fault.where(func(s *Symptom) bool { return s.Nowhere && !s.Reader.worksAgain() })
	if len(stuck) == 0 {
		return ""
	}
	text := "No instance keeps up."
	if stuck.has(func(s *Symptom) bool { return s.Waiting > 0 }) {
		text = "No instance keeps up, so moving messages cannot help."
	}
	return scope{items: len(fault.items())}.label(stuck, text)
}

// SharedCauseStep is the next step when the readers of all instances are connected, and take no messages.
const SharedCauseStep = "Check what these readers have in common, such as a database."

// usualStep returns the next step for a state of readers.
func usualStep(fault symptoms) string {
	if fault[0].Reader == ReaderStalled && fault.has(func(s *Symptom) bool { return s.Shared }) {
		return SharedCauseStep
	}
	return fault[0].Reader.Step(wording.Series(fault.qmgrs()))
}

// usualSteps returns the steps for the symptoms that bring no advice of their own.
func usualSteps(fault symptoms) []Line {
	plain := fault.where(needsUsualStep)
	if len(plain) == 0 {
		return nil
	}
	return []Line{{Text: scope{items: len(fault.items())}.label(plain, usualStep(plain))}}
}

func needsUsualStep(s *Symptom) bool { return s.Helps == "" && s.Reader != ReaderOver }
