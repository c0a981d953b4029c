package yamlfile

import (
	"strings"
	"testing"
)

func TestNotesDisplaceNoOtherProblem(t *testing.T) {
	d := newDocument(File{Name: "f", Data: []byte(strings.Repeat("a\n", 40))}, &Kind{})
	for line := range 30 {
		d.Note(Place{Line: line + 1}, CodeVersion3, "", "differs")
	}
	d.Note(Place{Line: 35}, "cron-days", "", "both")
	d.Warn(Place{Line: 36}, "constant", "", "always true")
	if d.Count() != 1 {
		t.Errorf("Count is %d, want only the warning", d.Count())
	}
	all := d.Problems()
	if text := string(FormatText(all)); !strings.Contains(text, "f:21:1: warning: 10 more like these are not shown [version-3]") {
		t.Errorf("the notes have no limit:\n%s", text)
	}
	if rest := WithoutVersionNotes(all); len(rest) != 2 || rest[0].Code != "constant" || rest[1].Code != "cron-days" {
		t.Errorf("without version notes: %v", rest)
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
