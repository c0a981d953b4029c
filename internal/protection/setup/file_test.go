package setup

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestParse_NoticesEveryEdit(t *testing.T) {
	want := []Rule{{Queue: "OLD", Clusters: []string{"C1"}, By: "put", MaxWait: "1m"}, *protected(t, 5, 1)}
	text := string(Encode(want))
	isSame := func(got []Rule) bool { return slices.EqualFunc(got, want, func(x, y Rule) bool { return x.Equal(&y) }) }
	for _, spelling := range []string{text, "\ufeff" + strings.ReplaceAll(text, "\n", " \r\n"), text + "\n# a note"} {
		if got, err := Parse([]byte(spelling)); err != nil || !isSame(got) {
			t.Errorf("%q: got %v, %v", spelling, got, err)
		}
	}
	var edits []string
	for i := range text {
		edits = append(edits, text[:i], text[:i]+text[i+1:], text[:i]+"7"+text[i+1:])
	}
	for line := range strings.Lines(text) {
		edits = append(edits, strings.Replace(text, line, "", 1), text+line)
	}
	for _, edited := range edits {
		switch got, err := Parse([]byte(edited)); {
		case err == nil && !isSame(got):
			t.Errorf("%q is accepted as %v", edited, got)
		case err != nil && !strings.Contains(err.Error(), "line "):
			t.Errorf("%q: the error names no place: %v", edited, err)
		}
	}
}

// Release 0.4.0 skips comments, and accepts no other difference.
func TestEncode_AddsOnlyComments(t *testing.T) {
	rules, comments := []Rule{*protected(t, 0, 0)}, regexp.MustCompile(`(?m)^#.*\n`)
	if got, want := comments.ReplaceAll(Encode(rules), nil), comments.ReplaceAll(Render(rules), nil); !bytes.Equal(got, want) {
		t.Errorf("got %s, want %s", got, want)
	}
}

// Members of release 0.5.0 read the file, and must compute the same revision.
func TestStoredRulesHaveVersion2(t *testing.T) {
	rules := []Rule{*protected(t, 5, 1)}
	for _, text := range [][]byte{Encode(rules), Render(rules)} {
		if !bytes.Contains(text, []byte("\nversion: 2\n")) {
			t.Errorf("the stored rules lack version: 2:\n%s", text)
		}
	}
}
