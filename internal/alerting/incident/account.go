package incident

import "slices"

// Page is a page of the console to which a sentence can link.
type Page uint8

// The pages of an Anchor.
const (
	PageNone Page = iota
	PageItem
	PageQueue
	PageCluster
	PageRelease
	PageBreaker
	PageMove
)

// Anchor names the words of a sentence that are a link in the console.
type Anchor struct {
	Words string
	Page  Page
}

// Sentence is a part of an Account. Its Text contains its Command.
type Sentence struct {
	Text, Command string
	Link          Anchor
	Remark        *Remark // the source of Link
}

// Account has the sentences of an incident about one of its objects.
type Account struct {
	Did []Sentence
	// Step is for the fault itself, and may be "". Further has the steps for the obstacles.
	Step    string
	Further []Sentence
	// Quoted has the statements for a daemon that does not know the remarks. NeedsSteps is set if that daemon would not
	// find the steps by itself.
	Quoted     string
	NeedsSteps bool
}

// Tell returns the account of a diagnosed symptom.
func Tell(diagnosed *Symptom) Account {
	s := cleaned(*diagnosed)
	s.joinReaders()
	one, remarks := symptoms{s}, s.remarks()
	a := Account{Step: s.Helps, NeedsSteps: s.Helps != "" || s.Rule != ""}
	if s.Kind == KindReaders && needsUsualStep(s) {
		a.Step = usualStep(one)
	}
	var lever int // the number of sentences up to the lowered value
	for _, m := range remarks {
		text := m.statement()
		if s.isInIncident(m.Code) {
			a.Quoted = sentences(a.Quoted, text)
			isNewStep := m.words.next != "" && m.Code != moveBackedOut
			a.NeedsSteps = a.NeedsSteps || isNewStep
		}
		if m.words.shown != inIncidents {
			a.add(m, text)
		}
		if remarkRanks[m.Code] <= remarkRanks[Set] {
			lever = len(a.Did)
		}
	}
	if state := sentences(describeFlow(s), describeMoved(one), describeBackedOut(s.BackedOut), describeDeadEnd(one)); state != "" {
		a.Did = slices.Insert(a.Did, lever, Sentence{Text: state})
	}
	if s.Rule != "" { // release 0.7 ignores the typed fields of a formula rule
		a.Quoted = sentences(a.Quoted, describeFlow(s), describeMoved(one))
	}
	return a
}

func (a *Account) add(m *remarked, statement string) {
	now := Sentence{Text: statement, Remark: &m.Remark}
	if m.words.next == "" {
		now.Link = m.words.link
	} else {
		text, command := m.inlineStep(a.Step == "" && len(a.Further) == 0)
		a.Further = append(a.Further, Sentence{Text: text, Command: command, Link: m.words.link, Remark: &m.Remark})
	}
	if statement != "" {
		a.Did = append(a.Did, now)
	}
}
