package wording

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// List joins the first few names and counts the others: "A, B and 3 more".
func List(names []string, most int) string {
	if len(names) <= most {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:most], ", "), len(names)-most)
}

// Count returns a number with its noun: "1 file", "2 files".
func Count(n int, noun string) string { return CountAs(n, noun, noun+"s") }

// CountAs returns a number with the words that agree with it: "1 entry is", "2 entries are".
func CountAs(n int, one, many string) string { return strconv.Itoa(n) + " " + Agree(n, one, many) }

// Agree returns the singular or the plural form for a number.
func Agree(n int, one, many string) string {
	if n == 1 {
		return one
	}
	return many
}

// Clip shortens a text to at most the given number of characters, followed by an ellipsis.
func Clip(text string, most int) string {
	n := 0
	for i := range text {
		if n == most {
			return text[:i] + "…"
		}
		n++
	}
	return text
}

// AppendNew appends the texts that are not in the list yet.
func AppendNew(list []string, texts ...string) []string {
	for _, text := range texts {
		if !slices.Contains(list, text) {
			list = append(list, text)
		}
	}
	return list
}

// Time spells a time in a sentence. It is in UTC, because members in other zones read the sentence too. The console and
// status respell it in their own zone.
func Time(t time.Time) string { return t.UTC().Format(time.DateTime) + " UTC" }
