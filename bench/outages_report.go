package main

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

func formatWait(d time.Duration) string { return fmt.Sprintf("%.1f s", d.Seconds()) }

// verdict returns a cell's text in the column of targets, and whether the cell passes.
func (c outageContender) verdict(f fault, o outcome) (string, bool) {
	if !o.isValid {
		return "VOID: one reader had no work just before the fault", false
	}
	if misses := c.misses(f, o); len(misses) > 0 {
		return "MISSED: " + strings.Join(misses, "; "), false
	}
	if c.isPeer() {
		return "-", true
	}
	return "met", true
}

func (o outcome) heldText() string {
	switch {
	case o.held.count == 0:
		return "-"
	case o.held.stuck > 0:
		return fmt.Sprintf("%d, %d stuck", o.held.count, o.held.stuck)
	}
	return fmt.Sprintf("%d, %s", o.held.count, formatWait(o.held.longest))
}

// printSummary writes the table of docs/performance.md, and one in the same form for the contenders that it leaves out.
func (o *outages) printSummary() {
	var usual, extra []outageContender
	for _, c := range o.contenders {
		if c.isExtra {
			extra = append(extra, c)
		} else {
			usual = append(usual, c)
		}
	}
	title := fmt.Sprintf("The longest wait of any message, or the messages still stuck after %.0f s, and the repeated jobs; median (range) of %d",
		outageFor.Seconds(), o.rounds)
	o.printColumns(title, usual)
	o.printColumns("The same for other settings", extra)
}

func (o *outages) printColumns(title string, contenders []outageContender) {
	if len(contenders) == 0 {
		return
	}
	var titles []string
	for _, c := range contenders {
		titles = append(titles, c.title)
	}
	printTableHead(o.out, title, "case", titles...)
	for _, f := range o.faults {
		if f.isControl {
			continue
		}
		var cells []string
		for _, c := range contenders {
			cells = append(cells, o.cells[cellKey{f.name, c.name}].summary())
		}
		printTableRow(o.out, f.title, cells...)
	}
}

func detailTitles() []string {
	return []string{
		"row", "contender", "longest wait of the done", "stuck", "repeated", "late", "lost", "in the reader's hand, and their wait", "targets",
	}
}

// details returns the figures of a cell, in the order of detailTitles.
func (c outageContender) details(f fault, o outcome) []string {
	verdict, _ := c.verdict(f, o)
	return []string{
		f.name, c.name, formatWait(o.longest()), strconv.Itoa(o.stuck), strconv.Itoa(o.repeats), strconv.Itoa(o.late), strconv.Itoa(o.lost),
		o.heldText(), verdict,
	}
}

// printDetails writes one line for each cell. It returns an error if a cell does not pass.
func (o *outages) printDetails() error {
	titles := detailTitles()
	printTableHead(o.out, fmt.Sprintf("Each cell, worst of %d", o.rounds), titles[0], titles[1:]...)
	missed := 0
	for _, f := range o.faults {
		for _, c := range o.contenders {
			cell := o.cells[cellKey{f.name, c.name}].worst()
			if _, passes := c.verdict(f, cell); !passes {
				missed++
			}
			details := c.details(f, cell)
			printTableRow(o.out, details[0], details[1:]...)
		}
	}
	if missed > 0 {
		return fmt.Errorf("outages: %d of %d cells are void or missed a target", missed, len(o.cells))
	}
	return nil
}

// printShares writes one line for each cell whose target is a share of tuned Artemis' wait. It returns an error if one does not pass.
func (o *outages) printShares() error {
	lines, missed := 0, 0
	for _, f := range o.faults {
		for _, c := range o.contenders {
			t := c.targets[f.name]
			if t.share == 0 {
				continue
			}
			if lines++; lines == 1 {
				printTableHead(o.out, "The median wait beside tuned Artemis'", "row", "contender", "target")
			}
			verdict, passes := t.shareVerdict(o.cells[cellKey{f.name, c.name}], o.cells[cellKey{f.name, tunedArtemis}])
			if !passes {
				missed++
			}
			printTableRow(o.out, f.name, c.name, verdict)
		}
	}
	if missed > 0 {
		return fmt.Errorf("outages: %d of %d comparisons with tuned Artemis are void or missed their target", missed, lines)
	}
	return nil
}
