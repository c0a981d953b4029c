package console

import (
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/incident"
	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/internal/util/wording"
)

// Limits of the overview's incidents and standing conditions.
const (
	maxLines    = 8 // under Now, and under Next
	maxAlike    = 10
	maxCommands = 3 // below a line
	maxObjects  = 50

	// The limits above multiply, so the texts also share budgets, in bytes. Folded lists have their own, so that they
	// displace no next step.
	incidentBytes = 24 << 10
	standingBytes = 8 << 10
	foldedBytes   = 24 << 10
	// markupBytes estimates the tags and the link around one text.
	markupBytes = 100
)

// budget is the number of bytes that are left.
type budget int

// take returns the first entries of a list, until the budget is spent.
func take[T any](b *budget, list []T, most int, textOf func(T) string) (first []T, omitted int) {
	first = []T{}
	for _, entry := range list[:min(len(list), most)] {
		if *b <= 0 {
			break
		}
		*b -= budget(len(textOf(entry)) + markupBytes)
		first = append(first, entry)
	}
	return first, len(list) - len(first)
}

// shortener cuts incidents down to the size of a page. The worst ones come first, and so keep their details.
type shortener struct{ open, folded budget }

func (v *SiteView) shortenIncidents() {
	s := shortener{open: incidentBytes, folded: foldedBytes}
	v.Incidents, v.Omitted["incidents"] = firstOf(v.Incidents)
	v.Incidents = slices.Clone(v.Incidents)
	for i := range v.Incidents {
		in := &v.Incidents[i]
		in.Parts = s.parts(in.Parts)
		in.QMgrs, _ = firstOf(in.QMgrs)
		in.Objects, v.Omitted[objectsKey(in)] = take(&s.folded, in.Objects, maxObjects, func(o incident.Object) string { return o.QMgr + o.Item })
	}
	s.open = standingBytes
	v.Standing, v.Omitted["standing"] = s.lines(v.Standing, maxSiteNotes)
}

func objectsKey(in *incident.Incident) string { return "objects/" + in.Key }

func (s *shortener) parts(all []incident.Part) (out []incident.Part) {
	for _, p := range all {
		if s.open <= 0 {
			return append(out, incident.Part{Now: []incident.Line{}, Next: []incident.Line{referToStatus("The details do not fit here")}})
		}
		p.Next = s.paragraph(p.Next)
		p.Now = s.paragraph(p.Now)
		out = append(out, p)
	}
	return out
}

func (s *shortener) paragraph(all []incident.Line) []incident.Line {
	lines, omitted := s.lines(all, maxLines)
	if omitted > 0 {
		lines = append(lines, leftOut(omitted))
	}
	return lines
}

func (s *shortener) lines(all []incident.Line, most int) (lines []incident.Line, omitted int) {
	shown := incident.Shorten(all, most, most)
	for _, l := range shown {
		if below := l.Below(); len(below) > maxCommands {
			l.Commands = below[:maxCommands]
			lines = append(lines, l, leftOut(len(below)-maxCommands))
		} else {
			lines = append(lines, l)
		}
	}
	lines, omitted = take(&s.open, lines, len(lines), func(l incident.Line) string { return l.Text + strings.Join(l.Commands, "") })
	for i := range lines {
		l := &lines[i]
		alike, unlisted := take(&s.folded, l.Alike, maxAlike, func(text string) string { return text })
		if unlisted > 0 {
			alike = append(alike, leftOut(unlisted).Text)
		}
		l.Alike = alike
		l.QMgrs, _ = firstOf(l.QMgrs)
	}
	return lines, omitted + len(all) - len(shown)
}

func leftOut(n int) incident.Line { return referToStatus(wording.Number(n) + " more") }

func referToStatus(text string) incident.Line {
	command := cmdline.Own("status", "--all")
	return incident.Line{Text: text + ": " + command, Commands: []string{command}}
}
