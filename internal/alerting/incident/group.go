package incident

import (
	"cmp"
	"slices"
	"time"

	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/util/wording"
)

// Incident is a group of symptoms, as a person reads it.
type Incident struct {
	// Key names the subject and the queue manager, such as readers/QM2.
	Key string `json:"key"`
	// Level is needs_you, warning, pending or handled.
	Level Level `json:"level"`
	// Late is set if a message is known to be late.
	Late bool `json:"late"`
	// CanWait is set if the incident is only a warning, and no outage.
	CanWait bool `json:"can_wait,omitempty"`
	// Since is left out if the onset is unknown.
	Since time.Time `json:"since,omitzero"`
	Title string    `json:"title"`
	QMgrs []string  `json:"qmgrs"`
	// Parts has a paragraph for each fault, worst first.
	Parts []Part `json:"parts"`
	// Objects lists the affected queues and other objects.
	Objects []Object `json:"objects"`

	symptoms symptoms
}

// Part describes one fault of an incident.
type Part struct {
	// Heading is left out if the incident has one part.
	Heading string `json:"heading,omitempty"`
	// Now describes the state and the actions of situationd, and Next the steps for a person.
	Now  []Line `json:"now"`
	Next []Line `json:"next"`
}

// Line is a few sentences of plain text.
type Line struct {
	Text string `json:"text"`
	// Commands lists the commands of a step. One that Text does not contain follows it.
	Commands []string `json:"commands,omitempty"`
	// Link is an address with http or https that Text contains.
	Link string `json:"link,omitempty"`
	// Alike has the texts for other objects that differ from Text only in names and numbers.
	Alike []string `json:"alike,omitempty"`
	// Obstacle is set if the text states why situationd cannot help. A short form keeps such a line.
	Obstacle bool `json:"obstacle,omitempty"`
	// Kind and QMgrs are set for a standing condition: its code, and the members on which it holds.
	Kind  string   `json:"kind,omitempty"`
	QMgrs []string `json:"qmgrs,omitempty"`
}

// Object is a queue, or another item such as CHANNEL(NAME), on one queue manager.
type Object struct {
	QMgr string `json:"qmgr"`
	Item string `json:"item"`
}

// Group sorts symptoms into incidents, worst first, and standing lines. Each symptom is in exactly one of them.
func Group(all []Symptom) (incidents []Incident, standing []Line) {
	list := prepare(all)
	return incidentsOf(list), standingLines(list.where(isStanding))
}

func incidentsOf(list symptoms) []Incident {
	acute := list.where(isAcute)
	for _, s := range acute {
		s.joinReaders()
	}
	incidents := []Incident{}
	for _, group := range acute.groupBy(newMerger(acute).keyOf) {
		incidents = append(incidents, describe(group))
	}
	slices.SortFunc(incidents, worstFirst)
	return incidents
}

// worstFirst puts even a handled outage before the warnings that can wait, and the oldest of those last.
func worstFirst(x, y Incident) int {
	byAge := 0
	if x.CanWait && y.CanWait {
		byAge = y.Since.Compare(x.Since)
	}
	return cmp.Or(
		trueFirst(x.Late, y.Late),
		trueFirst(!x.CanWait, !y.CanWait),
		cmp.Compare(x.Level.rank(), y.Level.rank()),
		byAge,
		cmp.Compare(kindRank(x.symptoms[0]), kindRank(y.symptoms[0])),
		cmp.Compare(x.Key, y.Key),
	)
}

// kindRank sorts causes before their effects.
func kindRank(s *Symptom) int {
	return -slices.Index([]string{KindChannel, KindReaders, KindDaemon, catalog.RulesLeftOut, KindConnection}, s.Kind)
}

func trueFirst(x, y bool) int {
	switch {
	case x == y:
		return 0
	case x:
		return -1
	}
	return 1
}

// merger joins the incidents that probably have one cause.
type merger struct {
	unreachable map[string]string // the key of the incident, by queue manager
	// leader forms trees of the queue managers that share a queue which no instance serves.
	leader map[string]string
	// full has the symptom that best describes each full queue, and under an empty Item one of each queue manager.
	full map[Object]*Symptom
}

func newMerger(list symptoms) *merger {
	m := &merger{unreachable: map[string]string{}, leader: map[string]string{}, full: map[Object]*Symptom{}}
	for _, s := range list {
		switch {
		case s.Kind == KindConnection:
			m.unreachable[s.QMgr] = s.key()
		case s.Kind == KindDaemon && !s.Disputed:
			m.unreachable[s.QMgr] = cmp.Or(m.unreachable[s.QMgr], KindDaemon)
		case s.hasRemark(Full):
			m.addFull(s)
		}
	}
	for _, s := range list {
		s.isEffect = m.fullQueueBehind(s) != nil
	}
	readers := list.where(func(s *Symptom) bool { return s.Kind == KindReaders })
	for _, instances := range readers.groupBy(func(s *Symptom) string { return s.Item }) {
		if !instances.has(func(s *Symptom) bool { return s.Nowhere }) {
			continue
		}
		for _, s := range instances {
			m.join(instances[0].QMgr, s.QMgr)
		}
	}
	return m
}

func (m *merger) addFull(s *Symptom) {
	for _, o := range []Object{{s.QMgr, s.Item}, {QMgr: s.QMgr}} {
		if known := m.full[o]; known == nil || isOnlyObserved(known) {
			m.full[o] = s
		}
	}
}

func isOnlyObserved(s *Symptom) bool { return s.Kind == KindReaders && s.hasRemark(RuleObserves) }

// fullQueueBehind returns the symptom of the full queue that explains another one, or nil.
func (m *merger) fullQueueBehind(s *Symptom) *Symptom {
	isConnected := s.State == "RUNNING" || s.State == "PAUSED"
	if s.Kind == KindChannel && isConnected && m.unreachable[s.Partner] == "" {
		return m.full[Object{QMgr: s.Partner}]
	}
	if cause := m.full[Object{s.QMgr, s.Item}]; cause != nil && cause.Kind == KindRule && isOnlyObserved(s) {
		return cause
	}
	return nil
}

func (m *merger) join(x, y string) {
	x, y = m.root(x), m.root(y)
	if x != y {
		m.leader[max(x, y)] = min(x, y)
	}
}

func (m *merger) root(qmgr string) string {
	leader, ok := m.leader[qmgr]
	if !ok {
		return qmgr
	}
	m.leader[qmgr] = m.root(leader)
	return m.leader[qmgr]
}

func (m *merger) keyOf(s *Symptom) string {
	if s.isEffect {
		s = m.fullQueueBehind(s)
	}
	switch {
	case s.Kind == KindReaders:
		return KindReaders + "/" + m.root(s.QMgr)
	case s.Kind == KindDaemon && !s.Disputed:
		return KindDaemon
	case s.Partner != "":
		return cmp.Or(m.unreachable[s.Partner], s.key())
	}
	return s.key()
}

func describe(list symptoms) Incident {
	slices.SortStableFunc(list, func(x, y *Symptom) int {
		return cmp.Or(trueFirst(y.isEffect, x.isEffect), cmp.Compare(kindRank(x), kindRank(y)))
	})
	first := list[0]
	causes := list.where(func(s *Symptom) bool { return s.Kind == first.Kind })
	effects := list.where(func(s *Symptom) bool { return s.Kind != first.Kind })
	in := Incident{
		Key: first.key(), Level: list.level(), Late: list.has(isLate), Since: causes.since().UTC(), QMgrs: causes.qmgrs(),
		Objects: objectsOf(list), symptoms: list, CanWait: len(list.where(canWait)) == len(list),
	}
	var part Part
	switch first.Kind {
	case KindReaders:
		in.Title, in.Parts = describeReaders(causes)
		addEffects(&in.Parts[0], effects)
		return in
	case KindConnection:
		in.Title, part = describeConnection(causes)
	case KindDaemon:
		in.Title, part = describeSilence(causes)
	default:
		in.Title, part = titleOf(causes), quote(causes)
	}
	addEffects(&part, effects)
	in.Parts = []Part{part}
	return in
}

func objectsOf(list symptoms) []Object {
	out, seen := []Object{}, map[Object]bool{}
	for _, s := range list {
		if o := s.object(); o.Item != "" && !seen[o] {
			seen[o] = true
			out = append(out, o)
		}
	}
	return out
}

// Summary returns the titles of the worst incidents, as sentences without their full stops.
func Summary(list []Incident) (sentences []string) {
	const most = 3
	for i := range min(len(list), most) {
		title := list[i].Title
		if list[i].Level == Handled {
			title = "Handled: " + title
		}
		sentences = append(sentences, title)
	}
	if len(list) > most {
		sentences = append(sentences, wording.CountAs(len(list)-most, "more incident is", "more incidents are")+" open")
	}
	return sentences
}
