package incident

import (
	"testing"
	"time"
)

func TestScreen_SpellsEveryTimeInTheReadersZone(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 1, 1, 18, 0, 0, 0, time.FixedZone("IST", 19800))
	const command = "situationd release Q --reason 'until 2026-01-01T12:30:34Z'"
	for text, want := range map[string]string{
		"held since 2026-01-01T12:30:34Z.":    "held since 18:00:34.",
		"held until 2026-01-02T12:30:34Z.":    "held until 2026-01-02 18:00:34.",
		"held until 2026-01-01 12:30:34 UTC.": "held until 18:00:34.",
		"held until 2026-01-01 12:30 UTC.":    "held until 18:00.",
		"or use --since 2026-01-01T12:30:34Z": "or use --since 2026-01-01T12:30:34Z",
		"run " + command:                      "run " + command,
	} {
		line := Line{Text: text}
		if text == "run "+command {
			line.Commands = []string{command}
		}
		if got := (Screen{Now: now}).Lines(nil, []Line{line}); len(got) != 1 || got[0] != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
	event := Event{At: now, QMgr: "QM2", Text: "silent since 2026-01-01T12:29:50Z"}
	if got, want := event.Line(now), "18:00:00 QM2 silent since 17:59:50"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
