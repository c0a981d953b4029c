package wording

import "testing"

func TestPlain_RemovesControlsAndClips(t *testing.T) {
	for text, want := range map[string]string{
		"größe < 5":       "größe < 5",
		"a\r\nb\tc\u2028": "a  b c ",
		"\x1b[2J\u009b\a": "\ufffd[2J\ufffd\ufffd",
		"a\u202eb\x9b":    "a\ufffdb\ufffd",
		"ääääääääääää":    "ääääääääää…",
		"ääääääääää…":     "ääääääääää…",
	} {
		if got := Plain(text, 10); got != want {
			t.Errorf("Plain(%q) = %q, want %q", text, got, want)
		}
	}
}

func TestPrintable_DropsEscapeCodesAndKeepsLines(t *testing.T) {
	got := Printable("\x1b[1;31mred\x1b(B\x1b[m\n\t\x1b]0;title\abell\a\r\u009b\x1b")
	if want := "red\n\tbell\ufffd \ufffd\ufffd"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
