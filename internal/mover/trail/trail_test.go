package trail

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/go-hclog"
)

const fixture = "testdata/v1-messages.jsonl"

func find(t *testing.T, path string, id ID) Found {
	t.Helper()
	found, err := Find(t.Context(), path, id)
	if err != nil {
		t.Fatal(err)
	}
	return found
}

// summary formats each move as one phrase.
func summary(found Found) string {
	var parts []string
	for _, m := range found.Moves {
		parts = append(parts, fmt.Sprintf("%s %s %s %s %s", m.MsgID[:2], m.Result, m.Queue, m.Target, m.Run))
	}
	return strings.Join(parts, ", ")
}

func readFixture(t *testing.T) []byte {
	t.Helper()
	data, err := os.ReadFile(fixture)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func writeFile(t *testing.T, path string, data []byte) {
	t.Helper()
	if err := os.WriteFile(path, data, 0o600); err != nil {
		t.Fatal(err)
	}
}

func openWriter(t *testing.T, path string, warnOnly bool) *Writer {
	t.Helper()
	w := Open(Options{Path: path, WarnOnly: warnOnly, Logger: hclog.NewNullLogger()})
	t.Cleanup(func() {
		if err := w.Close(); err != nil {
			t.Error(err)
		}
	})
	return w
}

func move(t *testing.T, w *Writer, messages ...Message) {
	t.Helper()
	u, err := w.Begin(Run{ID: "r9.0", Queue: "Q"}, messages)
	if err != nil {
		t.Fatal(err)
	}
	u.End(Moved, messages, "")
}

// Find returns the same moves wherever a rotation splits the file, and with Windows line endings.
func TestFind_Version1(t *testing.T) {
	t.Parallel()
	lines := slices.Collect(bytes.Lines(readFixture(t)))
	for cut := range lines {
		path := filepath.Join(t.TempDir(), "m.jsonl")
		writeFile(t, path+".1", bytes.ReplaceAll(bytes.Join(lines[:cut], nil), []byte("\n"), []byte("\r\n")))
		writeFile(t, path, bytes.Join(lines[cut:], nil))
		for id, want := range map[ID]string{
			{1}:    "01 backed_out PAY.IN QM3 r1.1, 01 moved PAY.IN QM5 r1.1",
			{2}:    "02 backed_out PAY.IN QM4 r1.1, 02 backed_out PAY.IN QM4 r1.1",
			{4}:    "04 moved FX.IN QM3 r3.0",
			{0xCC}: "01 backed_out PAY.IN QM3 r1.1, 01 moved PAY.IN QM5 r1.1, 03 in_doubt FX.IN QM3 r2.0",
			{9}:    "",
		} {
			found := find(t, path, id)
			if got := summary(found); got != want || found.From.Day() != 1 || found.Unreadable != 0 || found.Unrecorded != 7 {
				t.Errorf("rotation at line %d, %s: %s, want %s; %+v", cut, id, got, want, found)
			}
		}
	}
}

func TestFind_TornLastLineLosesNothingElse(t *testing.T) {
	t.Parallel()
	data := readFixture(t)
	for _, missing := range []int{1, 2, 40} {
		path := filepath.Join(t.TempDir(), "m.jsonl")
		writeFile(t, path, data[:len(data)-missing])
		for _, restarted := range []bool{false, true} {
			if restarted {
				move(t, openWriter(t, path, false), Message{MsgID: ID{5}, Target: "QM3"})
				if got := summary(find(t, path, ID{5})); got != "05 moved Q QM3 r9.0" {
					t.Errorf("the unit after a torn line: %s", got)
				}
			}
			if found := find(t, path, ID{4}); summary(found) != "04 in_doubt FX.IN QM3 r3.0" || found.Unreadable != 0 || len(find(t, path, ID{1}).Moves) != 2 {
				t.Errorf("%d bytes missing, restarted %v: %+v", missing, restarted, found)
			}
		}
	}
}

func TestFind_CountsUnreadableLines(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "m.jsonl")
	bad := "\x00\x00\x00\n" + `{"version":2,"result":"moved"}` + "\n" + strings.Repeat("x", 2*maxLine) + "\n"
	writeFile(t, path, append([]byte(bad), readFixture(t)...))
	if found := find(t, path, ID{4}); found.Unreadable != 3 || summary(found) != "04 moved FX.IN QM3 r3.0" {
		t.Errorf("%+v", found)
	}
	if found := find(t, path+".none", ID{4}); found.From != nil {
		t.Errorf("a missing file has the start time %v, want none", found.From)
	}
}

func TestFind_ReturnsTheNewestOfManyMoves(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "m.jsonl")
	w := openWriter(t, path, false)
	move(t, w, slices.Repeat([]Message{{MsgID: ID{1}, CorrelID: ID{7}}}, MaxMoves)...)
	move(t, w, Message{MsgID: ID{2}, CorrelID: ID{7}})
	if found := find(t, path, ID{7}); len(found.Moves) != MaxMoves || !found.More || found.Moves[MaxMoves-1].MsgID[:2] != "02" {
		t.Errorf("%d moves, more: %v", len(found.Moves), found.More)
	}
}

func TestWriter_OnFailure(t *testing.T) {
	t.Parallel()
	for _, warnOnly := range []bool{false, true} {
		folder := filepath.Join(t.TempDir(), "missing")
		w, messages := openWriter(t, filepath.Join(folder, "m.jsonl"), warnOnly), []Message{{MsgID: ID{1}}, {MsgID: ID{2}}}
		unit, err := w.Begin(Run{}, messages)
		if (err == nil) != warnOnly || (w.Ready() == nil) != warnOnly {
			t.Fatalf("warn only %v: Begin returns %v, Ready %v", warnOnly, err, w.Ready())
		}
		unrecorded := 0
		if warnOnly {
			unit.End(Moved, messages, "")
			unrecorded = len(messages)
		}
		if found, err := w.Find(t.Context(), ID{1}); err != nil || found.Unrecorded != unrecorded {
			t.Errorf("warn only %v, during the failure: %+v, %v", warnOnly, found, err)
		}
		if err := os.Mkdir(folder, 0o700); err != nil {
			t.Fatal(err)
		}
		move(t, w, Message{MsgID: ID{3}})
		if found, err := w.Find(t.Context(), ID{3}); err != nil || len(found.Moves) != 1 || found.Unrecorded != unrecorded {
			t.Errorf("warn only %v, after the failure: %+v, %v", warnOnly, found, err)
		}
	}
}

func TestParseID(t *testing.T) {
	t.Parallel()
	const hex = "414D5120514D3220202020202020202065F1C2A31F0B4021"
	lower := strings.ToLower(hex)
	for _, text := range []string{
		hex, lower, "0x" + lower, "0X" + hex, "ID:" + lower, "id:" + hex, "X'" + hex + "'", "x'" + lower + "'", "X" + hex, "X‘" + hex + "’",
		`"ID:` + lower + `"`, "\ufeff " + hex + "\r\n", "41 4D 51 20 " + hex[8:], "41:4d:" + hex[4:], hex[:8] + "-" + hex[8:],
	} {
		if id, digits, err := ParseID(text); err != nil || id.String() != hex || digits != IDDigits {
			t.Errorf("%q: %s, %d digits, %v", text, id, digits, err)
		}
	}
	if id, digits, err := ParseID("0a0b"); err != nil || id != (ID{10, 11}) || digits != 4 {
		t.Errorf("a short id: %s, %d digits, %v", id, digits, err)
	}
	for text, want := range map[string]string{
		"": "has 0", "ID:": "has 0", hex[1:]: "has 47", hex + "00": "has 50", "payment-17": "not in hex digits", strings.Repeat("0", IDDigits): "zeros",
	} {
		if _, _, err := ParseID(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", text, err, want)
		}
	}
}

func TestReadings(t *testing.T) {
	t.Parallel()
	const uuid, blanks = "7d3f1c52-9a64-4be0-8c11-5f20e6a4b7d9", "                        "
	for text, want := range map[string][]string{
		uuid:                          {"\x7d\x3f\x1c\x52\x9a\x64\x4b\xe0\x8c\x11\x5f\x20\xe6\xa4\xb7\xd9", uuid[:24]},
		"4711":                        {"\x47\x11", "4711", "4711" + blanks[4:]},
		"471":                         {"471", "471" + blanks[3:]},
		"\ufeffZürich 7\r\n":          {"Zürich 7", "Zürich 7" + blanks[9:]},
		`"a"`:                         {"a", "a" + blanks[1:], `"a"`},
		" ":                           nil,
		strings.Repeat("0", IDDigits): nil,
	} {
		readings, hexErr := Readings(text)
		var got []string
		for _, r := range readings {
			got = append(got, strings.TrimRight(string(r.ID[:]), "\x00"))
		}
		if !slices.Equal(got, want) || got == nil && hexErr == nil {
			t.Errorf("%q: %q, %v; want %q", text, got, hexErr, want)
		}
	}
}

func TestFound_AddListsAMoveOnce(t *testing.T) {
	t.Parallel()
	found, byCorrelID := find(t, fixture, ID{1}), find(t, fixture, ID{0xCC})
	if found.Add(&byCorrelID); len(found.Moves) != len(byCorrelID.Moves) {
		t.Error(summary(found))
	}
}

func TestCount(t *testing.T) {
	t.Parallel()
	path, run := filepath.Join(t.TempDir(), "m.jsonl"), Run{ID: "r9.0", Queue: "Q"}
	w, messages := openWriter(t, path, false), slices.Repeat([]Message{{MsgID: ID{1}, Target: `"msg_id":`}}, 100)
	begin := func(n int) *Unit {
		u, err := w.Begin(run, messages[:n])
		if err != nil {
			t.Fatal(err)
		}
		return u
	}
	begin(7) // a crash
	begin(100).End(Moved, messages, "")
	begin(30).End(Moved, messages[:20], "")
	begin(9).End(BackedOut, messages[:9], `,"messages":`)
	begin(4).End(InDoubt, messages[:4], "no answer")
	w.Returned(run, messages[:2])
	moved, inDoubt := 0, 0
	since, err := Count(t.Context(), path, func(u *UnitCount) {
		if u.Run == run {
			moved, inDoubt = moved+u.Moved, inDoubt+u.InDoubt
		}
	})
	if err != nil || moved != 118 || inDoubt != 11 || !since.Equal(*find(t, path, ID{2}).From) {
		t.Errorf("%d moved, %d in doubt, complete since %v: %v", moved, inDoubt, since, err)
	}
}
