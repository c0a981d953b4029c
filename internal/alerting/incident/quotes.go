package incident

import (
	"cmp"
	"math"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/internal/util/yamlfile"
)

// quote describes symptoms in the sentences of their daemons.
func quote(list symptoms) Part {
	p := Part{Now: quoteState(list), Next: quoteSteps(list)}
	addRescue(&p, list.where(func(s *Symptom) bool { return s.Diagnosed }))
	addRemarks(&p, list)
	p.Next = append(p.Next, quotes(list, describeRunbook)...)
	p.state(describeLateness(list))
	p.Now = append(p.Now, laterOnsets(list, list.since())...)
	return p
}

func quoteState(list symptoms) []Line {
	return append(quotes(list, func(s *Symptom) string { return s.Problem }), quotes(list, func(s *Symptom) string { return s.Did })...)
}

func quoteSteps(list symptoms) []Line {
	lines := quotes(list, func(s *Symptom) string { return s.Helps })
	return append(lines, quotes(list, func(s *Symptom) string { return s.Also })...)
}

func describeRunbook(s *Symptom) string {
	if s.Runbook == "" {
		return ""
	}
	return "Runbook: " + s.Runbook // no full stop, which a terminal would take into the link
}

// quotes returns one line for all symptoms whose texts differ only in names and numbers.
func quotes(list symptoms, textOf func(*Symptom) string) []Line {
	lines := []Line{}
	sameTexts := list.groupBy(textOf)
	if len(sameTexts) == 0 {
		return lines
	}
	all := scopeOf(list)
	if first := sameTexts[0][0]; len(sameTexts) == 1 { // the usual case needs no shapes, which are costly
		return []Line{lineOf(first, []string{all.label(sameTexts[0], textOf(first))})}
	}
	for _, alike := range list.groupBy(func(s *Symptom) string { return shapeOf(s, textOf(s)) }) {
		var texts []string
		for _, same := range alike.groupBy(textOf) {
			texts = append(texts, all.label(same, textOf(same[0])))
		}
		lines = append(lines, lineOf(alike[0], texts))
	}
	return lines
}

// lineOf returns a line with the commands and the link that the first text has from its symptom.
func lineOf(s *Symptom, texts []string) Line {
	line := Line{Text: texts[0], Alike: texts[1:]}
	for _, command := range s.Commands {
		if strings.Contains(line.Text, command) {
			line.Commands = append(line.Commands, command)
		}
	}
	if IsLink(s.Runbook) && strings.Contains(line.Text, s.Runbook) {
		line.Link = s.Runbook
	}
	return line
}

// IsLink reports whether a page may link to a runbook's address. A clipped address leads nowhere.
func IsLink(text string) bool {
	address, err := url.Parse(strings.ReplaceAll(text, "%", "%25")) // a queue's name may contain a %
	if err != nil || address.Host == "" || strings.HasSuffix(text, "…") {
		return false
	}
	return address.Scheme == "http" || address.Scheme == "https"
}

// varying matches a number, a time or a duration, with the words that agree with it.
var varying = regexp.MustCompile(`\b\d[\d,.:a-z]*( (message|connection)s?)?( (waits?|stays?|holds?|is|are)\b)?|The messages? stays?`)

func shapeOf(s *Symptom, text string) string {
	if s.Late && strings.Contains(text, " late") { // its count must not vanish behind a similar one
		return text
	}
	for _, name := range []string{s.Item, s.SeenFrom, s.QMgr} {
		if name != "" {
			text = strings.ReplaceAll(text, name, "*")
		}
	}
	return varying.ReplaceAllString(text, "#")
}

// scope counts the subjects of a paragraph.
type scope struct{ items, reporters int }

func scopeOf(list symptoms) scope { return scope{len(list.items()), len(list.reporters())} }

// label names the objects of a text that holds for only some of the paragraph's.
func (all scope) label(some symptoms, text string) string {
	return joinNonEmpty(": ", all.objects(some, text), text)
}

// objects returns the names for label, or "".
func (all scope) objects(some symptoms, text string) string {
	lacks := func(names []string, total int) bool {
		isNamed := len(names) == 1 && mentions(text, names[0])
		return len(names) > 0 && len(names) < total && !isNamed
	}
	items, reporters := some.items(), some.reporters()
	switch {
	case lacks(items, all.items) && lacks(reporters, all.reporters):
		return wording.Series(items) + " on " + wording.Series(reporters)
	case lacks(items, all.items):
		return wording.Series(items)
	case lacks(reporters, all.reporters):
		return wording.Series(reporters)
	}
	return ""
}

// unscoped labels every text.
var unscoped = scope{math.MaxInt, math.MaxInt}

// standingLines returns a line for each condition, however many objects it holds for.
func standingLines(list symptoms) []Line {
	slices.SortStableFunc(list, func(x, y *Symptom) int { return cmp.Compare(standingRank(x), standingRank(y)) })
	textOf := func(s *Symptom) string { return sentences(s.Problem, s.Did, s.Helps) }
	lines := []Line{}
	for _, alike := range list.groupBy(func(s *Symptom) string { return s.Kind + " " + shapeOf(s, s.Problem) }) {
		var texts []string
		for _, same := range alike.groupBy(func(s *Symptom) string { return "." + textOf(s) }) {
			texts = append(texts, unscoped.label(same, textOf(same[0])))
		}
		line := lineOf(alike[0], texts)
		line.Kind, line.QMgrs = alike[0].Kind, alike.qmgrs()
		lines = append(lines, line)
	}
	return lines
}

// The kinds of standing symptoms that package catalog lacks.
const (
	KindHold     = "hold"
	KindSlowdown = "slowdown"
	KindGap      = "gap"   // a rule cannot work, or is switched off
	KindLimit    = "limit" // a rule works only in part
	KindUnknown  = "unknown"
)

// standingRank puts the conditions first that leave a queue without protection.
func standingRank(s *Symptom) int {
	return -slices.Index([]string{KindUnknown, KindGap, catalog.Observing, KindHold, catalog.Drained, catalog.Standby}, s.Kind)
}

// state adds a line, unless all its sentences are empty.
func (p *Part) state(texts ...string) {
	if text := sentences(texts...); text != "" {
		p.Now = append(p.Now, Line{Text: text})
	}
}

func sentences(texts ...string) string { return joinNonEmpty(" ", texts...) }

func joinNonEmpty(separator string, texts ...string) string {
	kept := make([]string, 0, maxList)
	for _, text := range texts {
		if text != "" {
			kept = append(kept, text)
		}
	}
	return strings.Join(kept, separator)
}

const maxNamedItems = 2

// named returns the names of one or two items, and counts more.
func named(items []string) string {
	if len(items) <= maxNamedItems {
		return wording.Series(items)
	}
	noun := "queue"
	if slices.ContainsFunc(items, func(item string) bool { return strings.Contains(item, "(") }) {
		noun = "object"
	}
	return wording.NumberOf(len(items), noun)
}

func describeLateness(list symptoms) string {
	late := list.where(isLate)
	if len(late) == 0 {
		return ""
	}
	place := ""
	if items := late.items(); len(items) > 0 && len(items) < len(list.items()) {
		place = " on " + wording.Series(items)
	}
	return "Messages are late" + place + describeOldest(late) + "."
}

func describeOldest(list symptoms) string {
	if list.longestWait() < time.Second {
		return ""
	}
	return " (oldest " + duration(list.longestWait()) + ")"
}

func duration(d time.Duration) string { return yamlfile.FormatDuration(d.Round(time.Second)) }

// sameOnset is the time within which the queues of one outage are found unserved.
const sameOnset = time.Minute

// laterOnsets returns a line for the items whose faults began well after the incident.
func laterOnsets(list symptoms, began time.Time) []Line {
	later := list.where(func(s *Symptom) bool { return s.Item != "" && s.Since.Sub(began) > sameOnset })
	if isOneQueue := len(list) > 1 && len(list.items()) == 1; len(later) == 0 || isOneQueue {
		return nil
	}
	slices.SortStableFunc(later, func(x, y *Symptom) int { return y.Since.Compare(x.Since) })
	lead := wording.Agree(len(later), "Began ", "Began up to ")
	return []Line{{Text: lead + duration(later[0].Since.Sub(began)) + " later: " + wording.Series(later.items()) + "."}}
}

// mentions reports whether a text has a name as a whole word. APP.Q1 is no part of APP.Q10.
func mentions(text, name string) bool {
	isSeparator := func(r rune) bool { return strings.ContainsRune(" ,;:'()", r) }
	for word := range strings.FieldsFuncSeq(text, isSeparator) {
		if word == name || word == name+"." || strings.HasSuffix(name, "("+word+")") {
			return true
		}
	}
	return false
}
