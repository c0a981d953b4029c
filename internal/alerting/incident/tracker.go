package incident

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/actions/journal"
)

// The events of an incident.
const (
	Began      = "began"
	Spread     = "spread"
	TurnedLate = "late"
	Ended      = "ended"
)

const (
	// collectFor is how long news is collected for one line, and how long an incident must be gone to end.
	collectFor = 10 * time.Second
	// maxPostponement limits how much longer a line waits while further items keep failing.
	maxPostponement = 20 * time.Second
	// maxEventItems keeps a line of the journal below the length that its readers accept.
	maxEventItems = 5000
)

// Event is a line of the timeline.
type Event struct {
	journal.Incident
	Text string `json:"text"`
}

// View is one daemon's knowledge at one moment.
type View struct {
	At       time.Time
	Symptoms []Symptom
	// IsCurrent is false while the daemon cannot sample. Then no incident ends.
	IsCurrent bool
	// IsOver reports whether a symptom has gone because its fault has. A drain or a change of rules removes it too.
	IsOver func(Subject) bool
	// RaisesAlert reports whether late messages have a critical alert.
	RaisesAlert func(Subject) bool
}

// Tracker follows the incidents of one daemon. The zero value has none.
type Tracker struct {
	open map[string]*course
	// ended has the last end of each key. A symptom may date its onset back, but not into an earlier incident.
	ended map[string]time.Time
}

// course is the history of an open incident.
type course struct {
	totals  journal.Incident
	subject Subject
	// worst has each item's latest symptom from before its recovery.
	worst map[string]*Symptom
	moved map[string]int // by item, as last reported
	// resumedMoves is the part of the total from before a restart that no item has reported again.
	resumedMoves int
	// told has the items and the states of readers that a line has named.
	told       map[string]bool
	toldStates map[Reader]bool
	late       map[string]bool // by item
	// The times are zero unless their line is waiting.
	newsAt, lateAt, goneAt time.Time
	backAt                 time.Time // since when all readers have been back and in time
	grewAt                 time.Time // when the newest item joined
	toldLate               int       // the number of items in the line about lateness
	isAlerted              bool
	hasUnknownWait         bool
	isOngoing              bool // the last current view had a fault that was not over
	missedSamples          bool // the daemon could not sample during such a fault
	isResumed              bool // the daemon has restarted, so the totals may be too low
}

func (t *Tracker) begin(totals journal.Incident) *course {
	if t.open == nil {
		t.open, t.ended = map[string]*course{}, map[string]time.Time{}
	}
	if end := t.ended[totals.Key]; totals.Since.Before(end) {
		totals.Since = end.UTC()
	}
	kind, _, _ := strings.Cut(totals.Key, "/")
	c := &course{
		totals: totals, subject: Subject{Kind: kind, QMgr: totals.QMgr}, worst: map[string]*Symptom{}, moved: map[string]int{},
		told: map[string]bool{}, toldStates: map[Reader]bool{}, late: map[string]bool{},
	}
	if kind == KindRule {
		c.subject.Rule = strings.TrimPrefix(totals.Key, kind+"/"+totals.QMgr+"/")
	}
	t.open[totals.Key] = c
	return c
}

// Resume takes a line of the journal after a restart. The lines must come oldest first.
func (t *Tracker) Resume(line journal.Incident) {
	if line.Event == Ended {
		delete(t.open, line.Key)
		return
	}
	c := t.open[line.Key]
	if c == nil || line.Event == Began {
		c = t.begin(line)
	}
	c.totals = line
	c.isResumed = true
	c.resumedMoves = line.Moved
	c.told[""] = true
	for _, item := range line.Items {
		c.told[item] = true
	}
}

// IsIdle reports whether no incident is open.
func (t *Tracker) IsIdle() bool { return len(t.open) == 0 }

// Step returns the lines that are due.
func (t *Tracker) Step(v *View) []Event {
	current := map[string]bool{}
	confirmed := prepare(v.Symptoms).where(func(s *Symptom) bool { return isAcute(s) && s.Reader != ReaderUnconfirmed })
	for _, s := range confirmed.where((*Symptom).isRuleOnReaders) {
		s.Reader = ReaderUnknown // a rule's course has no states
	}
	for _, list := range confirmed.groupBy((*Symptom).key) {
		key := list[0].key()
		current[key] = true
		if t.open[key] == nil {
			t.begin(journal.Incident{Key: key, QMgr: list[0].QMgr, Since: cmp.Or(list.since(), v.At).UTC()})
		}
		t.open[key].update(list, v)
	}
	for key, c := range t.open {
		if v.IsCurrent {
			c.isOngoing = current[key] && c.backAt.IsZero()
		} else if c.isOngoing {
			c.missedSamples = true
		}
		if current[key] || !v.IsCurrent {
			c.goneAt = time.Time{}
			continue
		}
		c.goneAt = cmp.Or(c.goneAt, v.At)
		if c.wasOnlyARestart() {
			delete(t.open, key)
		}
	}
	return t.due(v, v.At.Add(-collectFor))
}

// wasOnlyARestart reports whether a peer or a value was missing for a few seconds, and nothing else has happened.
func (c *course) wasOnlyARestart() bool {
	if len(c.told) > 0 || len(c.late) > 0 {
		return false
	}
	return c.subject.Kind == KindDaemon || !symptoms(slices.Collect(maps.Values(c.worst))).has(isMeasured)
}

// Flush returns the waiting lines, for a daemon that stops.
func (t *Tracker) Flush(v *View) []Event { return t.due(v, v.At) }

func (t *Tracker) due(v *View, limit time.Time) (events []Event) {
	isDue := func(at time.Time) bool { return !at.IsZero() && !at.After(limit) }
	for _, key := range slices.Sorted(maps.Keys(t.open)) {
		c := t.open[key]
		isSettled := isDue(c.grewAt) || isDue(c.newsAt.Add(maxPostponement)) || isDue(c.lateAt)
		if isDue(c.newsAt) && isSettled {
			events = append(events, c.takeNews()...)
		}
		if isDue(c.lateAt) {
			events = append(events, c.takeLateness())
		}
		if isDue(c.goneAt) {
			events = append(events, c.end(v))
			t.ended[key] = c.goneAt
			delete(t.open, key)
		}
	}
	return events
}

func (c *course) update(list symptoms, v *View) {
	for _, same := range list.groupBy(func(s *Symptom) string { return "." + s.Item }) {
		s := same[0]
		if c.worst[s.Item] == nil && c.told[s.Item] { // after a restart
			c.toldStates[s.Reader] = true
		}
		if c.worst[s.Item] == nil {
			c.grewAt = v.At
		}
		if !s.Reader.worksAgain() || c.worst[s.Item] == nil {
			c.worst[s.Item] = s
		}
		if c.isNews(s) {
			c.newsAt = cmp.Or(c.newsAt, v.At)
		}
		c.countMoved(s)
	}
	for _, s := range list.where(isLate) {
		if !c.totals.Late {
			c.lateAt = cmp.Or(c.lateAt, v.At)
		}
		c.late[s.Item] = true
		c.isAlerted = c.isAlerted || v.RaisesAlert(s.Subject())
	}
	c.totals.LongestWaitS = max(c.totals.LongestWaitS, list.longestWait().Seconds())
	c.hasUnknownWait = c.hasUnknownWait || list.has(hasUnknownWait)
	c.backAt = cmp.Or(c.backAt, v.At)
	if list.has(func(s *Symptom) bool { return !s.Reader.worksAgain() || s.Late }) {
		c.backAt = time.Time{}
	}
}

// countMoved adds the growth of an item's counter, which starts again with each outage of the item. The counter
// survives a restart of the daemon.
func (c *course) countMoved(s *Symptom) {
	if _, isKnown := c.moved[s.Item]; !isKnown && c.told[s.Item] {
		c.moved[s.Item] = min(s.Moved, c.resumedMoves)
		c.resumedMoves -= c.moved[s.Item]
	}
	if s.Moved < c.moved[s.Item] {
		c.moved[s.Item] = 0
	}
	c.totals.Moved += s.Moved - c.moved[s.Item]
	c.moved[s.Item] = s.Moved
}

func (c *course) isNews(s *Symptom) bool {
	isFault := !s.Reader.worksAgain() && (s.Reader != ReaderUnknown || s.Kind == KindRule)
	return !c.told[s.Item] || (isFault && !c.toldStates[s.Reader])
}

func (c *course) takeNews() []Event {
	event, at := Spread, c.newsAt
	if len(c.told) == 0 {
		event, at = Began, c.totals.Since
	}
	c.newsAt = time.Time{}
	var news symptoms
	for _, item := range slices.Sorted(maps.Keys(c.worst)) {
		if c.isNews(c.worst[item]) {
			news = append(news, c.worst[item])
		}
	}
	if len(news) == 0 { // a state has come and gone
		return nil
	}
	for _, s := range news {
		c.told[s.Item] = true
		c.toldStates[s.Reader] = true
	}
	text := describeOnset(news)
	if event == Spread {
		text = "Also: " + text
	}
	return []Event{c.event(event, at, news.items(), text)}
}

func (c *course) takeLateness() Event {
	at, items := c.lateAt, namesIn(c.late)
	c.lateAt = time.Time{}
	c.totals.Late = true
	c.toldLate = len(items)
	text := "Messages late on " + named(items) + "."
	if c.isAlerted {
		text += " Critical alert raised."
	}
	return c.event(TurnedLate, at, items, text)
}

func (c *course) end(v *View) Event {
	at, items := cmp.Or(c.backAt, c.goneAt), namesIn(c.told)
	subject := c.subject
	isOver := len(items) > 0 || v.IsOver(subject)
	for _, subject.Item = range items {
		isOver = isOver && v.IsOver(subject)
	}
	after := ""
	if lasted := max(at.Sub(c.totals.Since), time.Second); lasted.Seconds() >= c.totals.LongestWaitS { // otherwise the fault began before it was seen
		after = " after " + duration(lasted)
	}
	text := c.describeEnd(len(items)) + after + "."
	if !isOver {
		text = cmp.Or(c.subject.Rule, named(items), "Incident") + ": closed" + after + ", but no recovery was seen."
	}
	return c.event(Ended, at, items, sentences(text, c.describeOutcome()))
}

func (c *course) event(event string, at time.Time, items []string, text string) Event {
	e := Event{Incident: c.totals, Text: text}
	e.Event = event
	e.At = at.UTC()
	e.Rule = c.subject.Rule
	e.Items = items[:min(len(items), maxEventItems)]
	return e
}

func namesIn(set map[string]bool) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(set)), func(name string) bool { return name == "" })
}
