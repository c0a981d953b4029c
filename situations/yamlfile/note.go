package yamlfile

import (
	"cmp"
	"fmt"
	"slices"
)

// Note reports a trap in a valid file. It prints as a warning, but Count ignores it and it displaces no other
// problem. A file with errors has no notes.
func (d *Document) Note(at Place, code, help, format string, args ...any) {
	if len(d.notes) >= maxStored {
		return
	}
	p := d.newProblem(SeverityWarning, at, code, fmt.Sprintf(format, args...), splitHelp(help))
	p.IsNote = true
	d.notes = append(d.notes, p)
}

// shownNotes returns the first maxProblems notes of each code, sorted by position.
func (d *Document) shownNotes() []Problem {
	if d.errors > 0 {
		return nil
	}
	slices.SortStableFunc(d.notes, func(a, b Problem) int { return cmp.Or(a.Line-b.Line, a.Column-b.Column) })
	d.notes = slices.CompactFunc(d.notes, isSameProblem)
	total, seen := map[string]int{}, map[string]int{}
	for _, p := range d.notes {
		total[p.Code]++
	}
	var shown []Problem
	for _, p := range d.notes {
		if seen[p.Code] == maxProblems {
			p.Message, p.Help = notShown(total[p.Code]-maxProblems), nil
		}
		if seen[p.Code] <= maxProblems {
			shown = append(shown, p)
		}
		seen[p.Code]++
	}
	return shown
}
