package incident

import (
	"cmp"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/situationd/situationd/internal/util/wording"
)

// Remark is one fact about an object: a cause, a change that is in force, or an obstacle. Remarks that differ only in
// Count and Detail share a line.
type Remark struct {
	Code Code `json:"code"`
	// Name is the subject of the code, such as an action, a channel or the pattern of a hold.
	Name string `json:"name,omitempty"`
	// Member is the other queue manager that the code is about.
	Member string `json:"member,omitempty"`
	// By, Reason and Until belong to a hold.
	By     string    `json:"by,omitempty"`
	Reason string    `json:"reason,omitempty"`
	Until  time.Time `json:"until,omitzero"`
	// Count is a number of messages.
	Count int `json:"count,omitempty"`
	// Detail is a text about this one object, such as an error. It is quoted, and never parsed.
	Detail string `json:"detail,omitempty"`
}

// remarkRanks has the index of each code in remarkTable.
var remarkRanks = func() map[Code]int {
	ranks := map[Code]int{}
	for i := range remarkTable {
		ranks[remarkTable[i].code] = i
	}
	return ranks
}()

func (c Code) words() *remarkWords { return &remarkTable[remarkRanks[c]] }

// isObstacle reports whether a code is in the table's range of obstacles to an action or a move.
func (c Code) isObstacle() bool {
	return remarkRanks[c] >= remarkRanks[Unmeasured] && remarkRanks[c] <= remarkRanks[Stray]
}

func byRank(x, y *remarked) int { return cmp.Compare(remarkRanks[x.Code], remarkRanks[y.Code]) }

// remarked is a remark with the symptoms that have it.
type remarked struct {
	Remark  // Count is their sum, and Detail the first one's
	words   *remarkWords
	on      symptoms
	details []string // one for each symptom
}

func (r Remark) of(s *Symptom) *remarked {
	return &remarked{Remark: r, words: r.Code.words(), on: symptoms{s}, details: []string{r.Detail}}
}

// remarks returns the remarks of one symptom, in the order of the table.
func (s *Symptom) remarks() []*remarked {
	out := make([]*remarked, len(s.Remarks))
	for i := range out {
		out[i] = s.Remarks[i].of(s)
	}
	slices.SortStableFunc(out, byRank)
	return out
}

func (s *Symptom) hasRemark(code Code) bool {
	return slices.ContainsFunc(s.Remarks, func(r Remark) bool { return r.Code == code })
}

// isInIncident is false for a lowered value that would add nothing to the line about new messages.
func (s *Symptom) isInIncident(code Code) bool {
	isFlowEnough := s.Rule == "" && (len(s.To) > 0 || s.Nowhere)
	if code == Set && isFlowEnough {
		return false
	}
	return code.words().shown != inAccounts
}

// mergeRemarks returns the remarks of an incident, in the order of the table.
func mergeRemarks(list symptoms) (out []*remarked) {
	type key struct {
		Remark
		qmgr string
	}
	index := map[key]*remarked{}
	for _, s := range list {
		for _, r := range s.Remarks {
			k := key{Remark: r}
			k.Count, k.Detail = 0, ""
			if strings.Contains(r.Code.words().next, "${qmgr}") {
				k.qmgr = s.QMgr
			}
			switch m := index[k]; {
			case !s.isInIncident(r.Code):
			case m == nil:
				index[k] = r.of(s)
				out = append(out, index[k])
			default:
				m.add(s, &r)
			}
		}
	}
	slices.SortStableFunc(out, byRank)
	return out
}

// add counts an object once, although several rules may watch it. Their symptoms are neighbours.
func (m *remarked) add(s *Symptom, r *Remark) {
	last := len(m.on) - 1
	if s.object() == m.on[last].object() && r.Detail == m.details[last] {
		return
	}
	m.Count += r.Count
	m.on = append(m.on, s)
	m.details = append(m.details, r.Detail)
}

// value returns the text for a placeholder of the table.
func (m *remarked) value(placeholder, command string) string {
	switch placeholder {
	case "command":
		return command
	case "qmgr":
		return m.on[0].QMgr
	case "name", "action":
		return m.Name
	case "other_qmgr":
		return m.Member
	case "detail":
		return m.Detail
	case "holder":
		return cmp.Or(m.By, "somebody")
	case "reason_and_end":
		return m.termsOfHold()
	case "count":
		if m.Count == 0 {
			return "some"
		}
		return wording.Number(m.Count)
	case "message|messages":
		return wording.Agree(m.Count, "message", "messages")
	case "is|are":
		return wording.Agree(m.Count, "is", "are")
	}
	return ""
}

func (m *remarked) termsOfHold() (text string) {
	if m.Reason != "" {
		text = " (" + m.Reason + ")"
	}
	if !m.Until.IsZero() {
		text += " until " + wording.Time(m.Until)
	}
	return text
}

// fill replaces the placeholders of a sentence of the table. It never searches their values.
func (m *remarked) fill(sentence, command string) string {
	if command == "" { // the commands stand below the sentence
		sentence = strings.Replace(sentence, " ${command}", "", 1)
	}
	var b strings.Builder
	b.Grow(2*len(sentence) + len(command))
	for {
		before, after, found := strings.Cut(sentence, "${")
		b.WriteString(before)
		if !found {
			return b.String()
		}
		placeholder, rest, _ := strings.Cut(after, "}")
		b.WriteString(m.value(placeholder, command))
		sentence = rest
	}
}

// placesDetail reports whether the statement is incomplete without the Detail.
func (w *remarkWords) placesDetail() bool { return strings.Contains(w.now, "${detail}") }

// clause returns the reason that follows the statement.
func (m *remarked) clause() string { return joinNonEmpty("; ", m.fill(m.words.why, ""), m.Detail) }

// statement returns the sentence about the present, or "".
func (m *remarked) statement() string {
	w := m.words
	switch {
	case w.now == "" && w.why == "":
		return ""
	case w.now == "":
		return capitalized(m.clause()) + "."
	case w.placesDetail():
		return m.fill(w.now, "") + "."
	}
	return joinNonEmpty(": ", m.fill(w.now, ""), m.clause()) + "."
}

func capitalized(text string) string {
	first, size := utf8.DecodeRuneInString(text)
	if size == 0 || strings.HasPrefix(text, "situationd ") {
		return text
	}
	return string(unicode.ToUpper(first)) + text[size:]
}

func (m *remarked) stepText(isFirst bool, command string) string {
	text := m.fill(m.words.next, command)
	if isFirst || m.words.or == "" {
		return capitalized(text)
	}
	return m.words.or + text
}

// step returns the step with its commands below it.
func (m *remarked) step(isFirst bool) Line {
	if m.words.command == nil {
		return Line{Text: m.stepText(isFirst, "") + "."}
	}
	return Line{Text: m.stepText(isFirst, "") + ":", Commands: m.words.command(m)}
}

// inlineStep returns the step for one object, with its command inside.
func (m *remarked) inlineStep(isFirst bool) (text, command string) {
	if m.words.command != nil {
		command = strings.Join(m.words.command(m), " ")
	}
	return m.stepText(isFirst, command) + ".", command
}

// attributeDetails names the objects of the first detail unless it holds for all, and returns the other details.
func (m *remarked) attributeDetails() (others []string) {
	if !slices.ContainsFunc(m.details, func(text string) bool { return text != m.Detail }) {
		return nil
	}
	details := make(map[*Symptom]string, len(m.on))
	for i, s := range m.on {
		details[s] = m.details[i]
	}
	all := scopeOf(m.on)
	for _, same := range m.on.groupBy(func(s *Symptom) string { return details[s] }) {
		text := details[same[0]]
		if objects := all.objects(same, text); objects != "" {
			text += " (" + objects + ")"
		}
		others = append(others, text)
	}
	if len(others) == 0 {
		return nil
	}
	m.Detail = others[0]
	return others[1:]
}

// restate returns the statement for each of some details. A sum is stated only once, so then the details stand alone.
func (m *remarked) restate(details []string) (out []string) {
	if m.Count > 0 {
		return details
	}
	other := *m
	for _, other.Detail = range details {
		out = append(out, other.statement())
	}
	return out
}

// addRemarks adds the lines about the remarks of symptoms. A statement names its objects unless it holds for all.
func addRemarks(p *Part, list symptoms) {
	all, told := scopeOf(list), map[string]bool{}
	for _, m := range mergeRemarks(list) {
		alike := m.attributeDetails()
		if text := m.statement(); text != "" {
			p.Now = append(p.Now, Line{Text: all.label(m.on, text), Alike: m.restate(alike), Obstacle: m.Code.isObstacle()})
		}
		if m.words.next == "" {
			continue
		}
		step := m.step(len(p.Next) == 0)
		if m.words.isOwn && m.words.command == nil {
			step.Alike = alike
		}
		if key := m.stepText(true, strings.Join(step.Commands, " ")); !told[key] {
			told[key] = true
			p.Next = append(p.Next, step)
		}
	}
}

// Statement returns the remark's sentence about the present, or "".
func (r Remark) Statement() string { return r.of(&Symptom{}).statement() }

// Clause returns the reason why messages stay, in lower case and without a full stop.
func (r Remark) Clause() string { return r.of(&Symptom{}).clause() }

// Step returns the remark's step on a queue manager. It is zero if there is none.
func (r Remark) Step(qmgr string) Sentence {
	if r.Code.words().next == "" {
		return Sentence{}
	}
	text, command := r.of(&Symptom{QMgr: qmgr}).inlineStep(true)
	return Sentence{Text: text, Command: command}
}
