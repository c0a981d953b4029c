package yamlfile

import (
	"slices"
	"strings"
	"testing"
)

func TestNotesDisplaceNoOtherProblem(t *testing.T) {
	d := newDocument(File{Name: "f", Data: []byte(strings.Repeat("a\n", 40))}, &Kind{})
	for line := range 30 {
		d.Note(Place{Line: line + 1}, "cron-end", "", "differs")
	}
	d.Note(Place{Line: 35}, "cron-days", "", "both")
	d.Warn(Place{Line: 36}, "constant", "", "always true")
	if d.Count() != 1 {
		t.Errorf("Count is %d, want only the warning", d.Count())
	}
	all := d.Problems()
	if text := string(FormatText(all)); !strings.Contains(text, "f:21:1: warning: 10 more like these are not shown [cron-end]") {
		t.Errorf("the notes have no limit:\n%s", text)
	}
	if rest := slices.DeleteFunc(all, func(p Problem) bool { return p.Code == "cron-end" }); len(rest) != 2 || rest[0].Code != "constant" || rest[1].Code != "cron-days" {
		t.Errorf("the other problems: %v", rest)
	}
}

func TestAFileWithErrorsHasNoNotes(t *testing.T) {
	d := newDocument(File{Name: "f", Data: []byte("a\nb\n")}, &Kind{})
	d.Note(Place{Line: 1}, "cron-days", "", "both")
	d.Fail(Place{Line: 2}, "type", "", "wrong")
	if got := d.Problems(); len(got) != 1 {
		t.Errorf("got %v, want only the error", got)
	}
}
