package report

import (
	"cmp"
	"encoding/csv"
	"fmt"
	"io"
	"math"
	"strconv"
	"strings"

	"github.com/situationd/situationd/internal/util/wording"
)

// noValue is a cell whose value is unknown or does not apply.
const noValue = "-"

// Cells are the texts of a queue's row, for people.
type Cells struct{ Queue, Instances, Rule, Gaps, Longest, Stranded, Wait, Late, Outages, Lowered, Short, Moved, Advice string }

// Cells formats the row.
func (q *Queue) Cells() Cells {
	c := Cells{
		Queue: q.Name, Instances: grouped(q.Instances), Rule: cmp.Or(q.Rule, noValue), Gaps: grouped(q.Gaps), Longest: noValue, Stranded: grouped(q.Stranded),
		Wait: timeCell(q.LongestWait), Late: timeCell(q.Late), Outages: grouped(q.Outages),
		Lowered: grouped(&q.Lowered), Short: grouped(&q.Short), Moved: grouped(q.Moved), Advice: q.AdviceText(),
	}
	if valueOf(q.Gaps) > 0 {
		c.Longest = roughDuration(*q.Longest)
	}
	switch {
	case !q.observed():
	case q.Rule == "" && q.Would == 0: // no rule could have lowered it
		c.Lowered, c.Short = noValue, noValue
	case q.Would > 0:
		c.Lowered = grouped(&q.Would) + " proposed"
	}
	return c
}

// grouped formats a count with commas between the thousands.
func grouped(n *int) string {
	if n == nil {
		return noValue
	}
	text := strconv.Itoa(*n)
	for i := len(text) - 3; i > 0 && *n > 0; i -= 3 {
		text = text[:i] + "," + text[i:]
	}
	return text
}

// timeCell formats a time that may be unknown or zero.
func timeCell(seconds *float64) string {
	switch {
	case seconds == nil:
		return noValue
	case *seconds == 0:
		return "0s"
	}
	return roughDuration(*seconds)
}

// roughDuration uses the largest unit of which there are at least two.
func roughDuration(seconds float64) string {
	for _, unit := range []struct {
		letter  string
		seconds float64
	}{{"d", 86400}, {"h", 3600}, {"m", 60}} {
		if seconds >= 2*unit.seconds {
			return fmt.Sprint(math.Round(seconds/unit.seconds), unit.letter)
		}
	}
	return fmt.Sprint(max(math.Round(seconds), 1), "s")
}

// WriteCSV writes one line for each queue, with the keys of the JSON as column names. Numbers have no
// separators, and a null is empty. New columns go last, because scripts read them by position.
func (r *Report) WriteCSV(w io.Writer) error {
	lines := [][]string{{
		"queue", "instances", "rule", "gaps", "longest_seconds", "stranded", "lowered", "would", "short", "moved", "advice", "reason", "clusters",
		"longest_wait_seconds", "late_seconds", "outages", "outage_seconds", "in_doubt",
	}}
	for i := range r.Queues {
		q := &r.Queues[i]
		lines = append(lines, []string{
			SpreadsheetText(q.Name), plain(q.Instances), SpreadsheetText(q.Rule), plain(q.Gaps), plainSeconds(q.Longest), plain(q.Stranded), plain(&q.Lowered), plain(&q.Would),
			plain(&q.Short), plain(q.Moved), string(q.Advice), SpreadsheetText(q.Reason), SpreadsheetText(strings.Join(q.Clusters, " ")),
			plainSeconds(q.LongestWait), plainSeconds(q.Late), plain(q.Outages), plainSeconds(q.OutageTime), plain(&q.InDoubt),
		})
	}
	return csv.NewWriter(w).WriteAll(lines)
}

func plainSeconds(s *float64) string {
	if s == nil {
		return ""
	}
	return strconv.FormatFloat(*s, 'f', -1, 64)
}

func plain(n *int) string {
	if n == nil {
		return ""
	}
	return strconv.Itoa(*n)
}

// SpreadsheetText prefixes an apostrophe to a text that a spreadsheet would mistake for a formula or a
// number, such as the queue name 007.
func SpreadsheetText(s string) string {
	s = wording.Printable(s)
	trimmed := strings.TrimLeft(s, " \t\r\n")
	looksLikeNumber := strings.Trim(s, "0123456789./%Ee") == "" && strings.ContainsAny(s, "0123456789")
	looksLikeFormula := s != "" && strings.ContainsRune("=+-@", rune(s[0]))
	if trimmed != s || looksLikeFormula || looksLikeNumber {
		return "'" + s
	}
	return s
}
