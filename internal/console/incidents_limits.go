package console

import (
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/internal/util/wording"
)

// The overview must stay small when thousands of queues fail. These constants limit the length of each of its lists.
const (
	maxLines        = 8  // of an incident's paragraph "Now", and of its paragraph "Next"
	maxSimilarLines = 10 // folded below a line
	maxCommands     = 3  // below a line
	maxObjects      = 50 // folded below an incident
)

// Nested lists could still be too large together, so these constants also limit the page's total bytes: for the visible
// text of incidents, for standing conditions, and for folded lists. The budgets are separate, so that a long folded
// list cannot displace a next step.
const (
	incidentBytes  = 24 << 10
	conditionBytes = 8 << 10
	foldedBytes    = 24 << 10
	// markupBytes estimates the tags and the link around one text.
	markupBytes = 100
)

// byteBudget is the number of bytes that one kind of text may still use.
type byteBudget int

// takeWithin returns up to most entries from the start of a list, and charges their texts to the budget. It stops when
// the budget is spent.
func takeWithin[T any](b *byteBudget, list []T, most int, textOf func(T) string) (first []T, omitted int) {
	first = []T{}
	for _, entry := range list[:min(len(list), most)] {
		if *b <= 0 {
			break
		}
		*b -= byteBudget(len(textOf(entry)) + markupBytes)
		first = append(first, entry)
	}
	return first, len(list) - len(first)
}

// shortener cuts incidents down to the size of a page. The worst ones come first, so they keep their details.
type shortener struct{ visible, folded byteBudget }

// shortenIncidents cuts the incidents and the standing conditions, and counts the omitted entries in v.Omitted.
func (v *SiteView) shortenIncidents() {
	s := shortener{visible: incidentBytes, folded: foldedBytes}
	v.Incidents, v.Omitted["incidents"] = firstOf(v.Incidents)
	v.Incidents = slices.Clone(v.Incidents)
	for i := range v.Incidents {
		in := &v.Incidents[i]
		in.Parts = s.shortenParts(in.Parts)
		in.QMgrs, _ = firstOf(in.QMgrs)
		in.Objects, v.Omitted[objectsKey(in)] = takeWithin(&s.folded, in.Objects, maxObjects, objectText)
	}
	s.visible = conditionBytes
	v.Standing, v.Omitted["standing"] = s.shortenLines(v.Standing, maxSiteNotes)
}

func objectText(o incident.Object) string { return o.QMgr + o.Item }

func lineText(l incident.Line) string { return l.Text + strings.Join(l.Commands, "") }

func objectsKey(in *incident.Incident) string { return "objects/" + in.Key }

// shortenParts cuts the parts of one incident. Next steps get the budget before the description does.
func (s *shortener) shortenParts(all []incident.Part) (out []incident.Part) {
	for _, p := range all {
		if s.visible <= 0 {
			note := referToStatus("The details do not fit here")
			return append(out, incident.Part{Now: []incident.Line{}, Next: []incident.Line{note}})
		}
		p.Next = s.shortenParagraph(p.Next)
		p.Now = s.shortenParagraph(p.Now)
		out = append(out, p)
	}
	return out
}

// shortenParagraph cuts a paragraph, and ends it with a note on the omitted lines.
func (s *shortener) shortenParagraph(all []incident.Line) []incident.Line {
	lines, omitted := s.shortenLines(all, maxLines)
	if omitted > 0 {
		lines = append(lines, moreInStatus(omitted))
	}
	return lines
}

// shortenLines cuts a list of lines, and the lists below each line.
func (s *shortener) shortenLines(all []incident.Line, most int) (lines []incident.Line, omitted int) {
	shown := incident.Shorten(all, most, most)
	lines = limitCommands(shown)
	lines, overBudget := takeWithin(&s.visible, lines, len(lines), lineText)
	for i := range lines {
		line := &lines[i]
		line.Alike = s.shortenSimilar(line.Alike)
		line.QMgrs, _ = firstOf(line.QMgrs)
	}
	return lines, len(all) - len(shown) + overBudget
}

// limitCommands cuts the commands below each line, and adds a line that counts the omitted ones.
func limitCommands(all []incident.Line) (lines []incident.Line) {
	for _, line := range all {
		commands := line.Below()
		if len(commands) <= maxCommands {
			lines = append(lines, line)
			continue
		}
		line.Commands = commands[:maxCommands]
		lines = append(lines, line, moreInStatus(len(commands)-maxCommands))
	}
	return lines
}

// shortenSimilar cuts the folded list of the texts that resemble a line.
func (s *shortener) shortenSimilar(all []string) []string {
	texts, omitted := takeWithin(&s.folded, all, maxSimilarLines, func(text string) string { return text })
	if omitted > 0 {
		texts = append(texts, moreInStatus(omitted).Text)
	}
	return texts
}

// moreInStatus returns a line such as "3 more: situationd status --all".
func moreInStatus(n int) incident.Line { return referToStatus(wording.Number(n) + " more") }

func referToStatus(text string) incident.Line {
	command := cmdline.Own("status", "--all")
	return incident.Line{Text: text + ": " + command, Commands: []string{command}}
}
