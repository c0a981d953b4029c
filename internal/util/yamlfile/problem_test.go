package yamlfile

import (
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/situationd/situationd/internal/e2e/testseed"
)

// FormatText shortens long lines and messages, and keeps the carets under the reported column.
func TestFormatText_LongLine_ShowsTheColumn(t *testing.T) {
	t.Parallel()
	testseed.Check(t, func(t *rapid.T) {
		n := rapid.SampledFrom([]int{1, maxShown, maxShown + 1, 5000, 1_000_000}).Draw(t, "length")
		column := rapid.IntRange(1, n).Draw(t, "column")
		line := strings.Repeat("a", column-1) + "X" + strings.Repeat("b", n-column)
		p := Problem{File: "f", Line: 1, Column: column, Length: rapid.IntRange(1, n).Draw(t, "caret"), Code: "c", Severity: SeverityError, Message: line, Source: line}
		text := string(FormatText([]Problem{p}))
		if len(text) > 3*(maxShown+50) {
			t.Fatalf("%d bytes are shown", len(text))
		}
		lines := strings.Split(text, "\n")
		if at := strings.IndexByte(lines[2], '^'); at < 0 || lines[1][at] != 'X' {
			t.Fatalf("the caret is elsewhere:\n%s", text)
		}
		if len(lines[2]) > len(lines[1]) {
			t.Fatalf("carets past the end:\n%s", text)
		}
	})
}
