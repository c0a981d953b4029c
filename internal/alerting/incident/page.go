package incident

import (
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/internal/util/wording"
)

// The limits of a page. Each alert of an incident has a copy, and chat services cut long texts.
const (
	maxPageBytes   = 2000
	maxPageLines   = 20 // a notification adds its links and its count
	maxPageObjects = 10
)

// pageForms lists the forms that a page tries in turn. It drops further steps before it drops a fault.
var pageForms = []detail{{4, 10, 10, 3}, {4, 10, 10, 1}, {4, 6, 4, 1}, {4, 4, 2, 1}, {4, 4, 1, 1}, {4, 2, 1, 1}, {3, 1, 1, 1}, {1, 1, 1, 1}}

// pageOf returns the longest form of an incident that fits a page. Lines are not folded, so commands can be copied.
func pageOf(in *Incident, now time.Time) string {
	asOf := "As of " + now.Format("15:04:05 MST") + "."
	last := "  " + sentences(describeObjects(in.symptoms), asOf)
	complete := func(block []string) []string {
		return append(slices.DeleteFunc(slices.Clone(block), func(line string) bool { return line == "" }), last)
	}
	fits := func(block []string) bool {
		lines := complete(block)
		return len(lines) <= maxPageLines && len(strings.Join(lines, "\n")) <= maxPageBytes
	}
	block := Screen{Now: now}.longest(in, pageForms, fits)
	if !fits(block) {
		return wording.Clip(block[0], maxName) + "\n  " + asOf
	}
	return strings.Join(complete(block), "\n")
}

// describeObjects names the objects that a title only counts, the late ones first.
func describeObjects(list symptoms) string {
	items := slices.Concat(list.where(isLate), list).items()
	if len(items) <= maxNamedItems {
		return ""
	}
	return "Affected: " + wording.List(items, maxPageObjects) + "."
}
