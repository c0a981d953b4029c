package main

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

// lateAfter is the default max_wait of `protect`.
const lateAfter = time.Minute

// The targets for a frozen host. Traffic must turn within 5 s, and half of it went to that host.
const (
	hostStuckMax = int(5*time.Second/sendEvery) / 2
	hostWaitMax  = 10 * time.Second
)

// misses returns the targets that a cell has missed. Artemis has none.
func (c outageContender) misses(f fault, o outcome) (list []string) {
	if c.isArtemis {
		return nil
	}
	check := func(isMet bool, target string) {
		if !isMet {
			list = append(list, target)
		}
	}
	check(o.lost == 0, "none lost")
	if f.isOfHost {
		check(o.stuck <= hostStuckMax, fmt.Sprintf("at most %d stay", hostStuckMax))
		check(o.others.longest <= hostWaitMax, "at most "+formatWait(hostWaitMax))
		return list
	}
	if limit, ok := c.targets[f.name]; ok {
		check(o.others.longest <= limit, "at most "+formatWait(limit))
		check(o.others.stuck == 0, "only held messages stay")
	}
	if limit, ok := c.heldTargets[f.name]; ok {
		check(o.held.longest <= limit, "at most "+formatHeldWait(limit))
	}
	if c.disconnects {
		check(o.stuck == 0, "none stays")
		check(o.others.longest <= lateAfter, "none late")
		if keepsWorking := f.holds == 0; keepsWorking {
			check(o.twice == 0, "no work twice")
		}
	}
	return list
}

func formatWait(d time.Duration) string { return fmt.Sprintf("%.1f s", d.Seconds()) }

func formatHeldWait(d time.Duration) string { return formatWait(d) + " in hand" }

// summary is a cell of the README's table. A wait would mislead beside stuck messages, whose own wait has not ended.
func (o outcome) summary() string {
	if !o.isValid {
		return "void"
	}
	if o.stuck > 0 {
		return fmt.Sprintf("%d stuck", o.stuck)
	}
	return formatWait(max(o.held.longest, o.others.longest))
}

// verdict returns a cell's text in the column of targets, and whether the cell passes.
func (c outageContender) verdict(f fault, o outcome) (string, bool) {
	if !o.isValid {
		return "VOID: one reader had no work just before the fault", false
	}
	if misses := c.misses(f, o); len(misses) > 0 {
		return "MISSED: " + strings.Join(misses, "; "), false
	}
	text := ""
	if limit, ok := c.targets[f.name]; ok {
		text = "met: " + formatWait(limit)
	}
	if limit, ok := c.heldTargets[f.name]; ok {
		text += "; " + formatHeldWait(limit)
	}
	return text, true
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

func (o *outages) printSummary() {
	title := fmt.Sprintf("Messages still stuck after %.0f s, or else the longest wait of all messages; worst of %d",
		outageFor.Seconds(), o.rounds)
	printTableHead(o.out, title, "one of two readers is", namesOf(o.contenders)...)
	for _, f := range o.faults {
		var cells []string
		for _, c := range o.contenders {
			cells = append(cells, o.worst[cellKey{f.name, c.name}].summary())
		}
		printTableRow(o.out, f.title, cells...)
	}
	o.printTotals("work done twice", func(cell outcome) int { return cell.twice })
	o.printTotals("lost", func(cell outcome) int { return cell.lost })
}

func (o *outages) printTotals(title string, of func(outcome) int) {
	var cells []string
	for _, c := range o.contenders {
		total := 0
		for _, f := range o.faults {
			total += of(o.worst[cellKey{f.name, c.name}])
		}
		cells = append(cells, strconv.Itoa(total))
	}
	printTableRow(o.out, title, cells...)
}

// printDetails writes one line for each cell. It returns an error if a cell does not pass.
func (o *outages) printDetails() error {
	printTableHead(o.out, "Each cell", "reader", "contender", "still stuck", "longest wait of the others",
		"in the reader's hand, and their wait", "late", "lost", "done twice", "targets")
	missed := 0
	for _, f := range o.faults {
		for _, c := range o.contenders {
			cell := o.worst[cellKey{f.name, c.name}]
			verdict, passes := c.verdict(f, cell)
			if !passes {
				missed++
			}
			printTableRow(o.out, f.name, c.name, strconv.Itoa(cell.stuck), formatWait(cell.others.longest),
				cell.heldText(), strconv.Itoa(cell.late), strconv.Itoa(cell.lost), strconv.Itoa(cell.twice), verdict)
		}
	}
	if missed > 0 {
		return fmt.Errorf("outages: %d of %d cells are void or missed a target", missed, len(o.worst))
	}
	return nil
}
