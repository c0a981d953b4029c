package incident

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/util/cmdline"
)

func withRemarks(list ...Remark) []Symptom {
	s := deadReader("QM2", "A")
	s.Diagnosed, s.Remarks = true, list
	return []Symptom{s}
}

func foldedAt(width int, list []Symptom) string {
	return strings.Join(Screen{Width: width}.Lines(Group(list)), "\n")
}

func TestRemarkTable_IsWellFormed(t *testing.T) {
	t.Parallel()
	placeholder := regexp.MustCompile(`\$\{(qmgr|other_qmgr|name|action|detail|holder|reason_and_end|count|message\|messages|is\|are|command)\}`)
	hasUnknownPlaceholder := func(text string) bool { return strings.Contains(placeholder.ReplaceAllString(text, ""), "$") }
	for i, w := range remarkTable {
		switch {
		case remarkRanks[w.code] != i:
			t.Errorf("%s has two rows", w.code)
		case slices.ContainsFunc([]string{w.now, w.why, w.next}, hasUnknownPlaceholder):
			t.Errorf("%s has an unknown placeholder", w.code)
		case strings.Contains(w.next, " ${command}") != (w.command != nil):
			t.Errorf("%s needs both a command and its place", w.code)
		case !strings.Contains(cmp.Or(w.next, w.now), w.link.Words):
			t.Errorf("%s lacks the words of its link", w.code)
		}
	}
}

func TestRemarks_OfAPeerAreBoundedText(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("${command}${\x1b[2J\r\nBcc: \u202e", 1000)
	for _, w := range append(slices.Clone(remarkTable), remarkWords{code: Code(long)}) {
		for _, text := range []string{"", long} {
			r := Remark{Code: w.code, Name: text, Member: text, By: text, Reason: text, Detail: text, Count: math.MinInt}
			list := withRemarks(slices.Repeat([]Remark{r}, 100)...)
			incidents, _ := Group(list)
			if got := fmt.Sprint(incidents[0].Parts); len(got) > 5000 || strings.ContainsAny(got, "\x1b\r\n\u202e") || strings.Contains(got, "-9") {
				t.Errorf("%.20s has %d bytes: %.300q", w.code, len(got), got)
			}
			if page := pageOf(&incidents[0], noon); len(page) > maxPageBytes {
				t.Errorf("the page of %.20s has %d bytes", w.code, len(page))
			}
		}
	}
}

func TestRemarks_ForeignOnesAreQuoted(t *testing.T) {
	t.Parallel()
	for _, r := range []Remark{{Code: "later", Detail: "its detail"}, {Code: Hold, Name: "--all", Detail: "its detail"}} {
		if got := foldedAt(0, withRemarks(r)); !strings.Contains(got, fmt.Sprintf("%q: its detail.", r.Code)) || strings.Contains(got, "release") {
			t.Error(got)
		}
	}
}

func TestScreen_NeverFoldsInsideQuotes(t *testing.T) {
	t.Parallel()
	const reason = "it's the  freeze for the end of the year, which the board has ordered"
	if got := foldedAt(60, withRemarks(Remark{Code: Hold, Name: "*", Reason: reason})); !strings.Contains(got, cmdline.Shell(reason)) {
		t.Error(got)
	}
}
