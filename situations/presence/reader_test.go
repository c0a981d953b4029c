package presence

import (
	"strings"
	"testing"
	"time"
)

// play runs a script with max_wait of 8 s, one pulse a second, and returns what happened at each word.
//
//	R     a reader          0-9   no reader, and this depth
//	m     the mover's handle      2p, 2g, 2m   also a put, a get, or the mover's get
//	+30   a longer pause          shared       the input mode is learnt
//	s, sR a sample without or with a reader
//
// A pulse gives "." or "wake", and a sample its marks: D, X (exclusive), R, or "-".
func play(t *testing.T, script string) string {
	t.Helper()
	var (
		r        Reader
		now      = time.Unix(1e9, 0)
		put, get = "p", "g"
		out      []string
	)
	for word := range strings.FieldsSeq(script) {
		switch word[0] {
		case '+':
			pause, err := time.ParseDuration(word[1:] + "s")
			if err != nil {
				t.Fatal(err)
			}
			now = now.Add(pause)
		case 's':
			if word == "shared" {
				r.SetInput(Shared)
				continue
			}
			out = append(out, sample(&r, word == "sR"))
		default:
			now = now.Add(time.Second)
			if strings.HasSuffix(word, "p") {
				put += "p"
			}
			if strings.ContainsAny(word, "gm") {
				get += "g"
			}
			p := Pulse{At: now, Moving: strings.HasSuffix(word, "m")}
			if word[0] <= '9' {
				p.Unread, p.Depth, p.LastPut, p.LastGet = true, int(word[0]-'0'), put, get
			}
			if r.Add(p, 8*time.Second) {
				out = append(out, "wake")
			} else if word != "R" {
				out = append(out, ".")
			}
		}
	}
	return strings.Join(out, " ")
}

func sample(r *Reader, hasReader bool) string {
	switch marks := r.Sample(hasReader); {
	case marks.Deserted && marks.Exclusive:
		return "X"
	case marks.Deserted:
		return "D"
	case marks.Returned:
		return "R"
	}
	return "-"
}

func TestReader(t *testing.T) {
	t.Parallel()
	const steady = "R R R shared R R "
	for name, tt := range map[string]struct{ script, want string }{
		"the second miss wakes":             {steady + "1 s 1 s", ". - wake D"},
		"an idle restart wakes nothing":     {steady + "0 0 0 R sR", ". . . R"},
		"the first message wakes":           {steady + "0 0 +600 0 1", ". . . wake"},
		"rare pulses wake nothing":          {steady + "1 1 s +5 2 +5 R sR", ". wake D . R"},
		"further messages wake":             {steady + "1 1 1 2 2p", ". wake . wake wake"},
		"but only for half of max_wait":     {steady + "1 1 2 3 4 5 0m 1", ". wake wake wake wake . . wake"},
		"the return wakes after a sample":   {steady + "0 0 s R R sR", ". . D wake R"},
		"a sample may see the return first": {steady + "1 1 s sR", ". wake D R"},
		"one miss is no desertion":          {steady + "1 R sR", ". -"},
		"and ends the steadiness":           {steady + "1 R R 1 1 s", ". . . -"},
		"a new reader is not steady":        {"R R R R 1 1 s", ". . -"},
		"nor is one that has returned":      {steady + "1 1 s R R 1 1 s", ". wake D wake . . -"},
		"there never was a reader":          {"1 2 3 s", ". . . -"},
		"the input mode is unknown":         {"R R R R R 1 1 s", ". wake X"},
		"it is that of the last reader":     {steady + "0 R R R R R 1 1 s", ". . wake X"},
		"the mover is no reader":            {steady + "2 2 s m m 0 s", ". wake D . . . D"},
		"nor are its gets a reader's":       {steady + "2 2 1m s", ". wake . D"},
		"a get between two misses":          {steady + "1 1g 2 s", ". . . -"},
		"a polling reader takes over":       {steady + "1 1 0g 1 s", ". wake . . -"},
		"two pulses far apart see no habit": {"R +60 R 1 1 s", ". . -"},
		"nor do they see one absence":       {steady + "1 +5 1 2 s", ". . . -"},
		"a steady reader outlasts a pause":  {steady + "+20 R 1 1", ". wake"},
	} {
		if got := play(t, tt.script); got != tt.want {
			t.Errorf("%s: %s gives %q, want %q", name, tt.script, got, tt.want)
		}
	}
}

func TestReader_WantsInput_OnceBeforeItIsSteady(t *testing.T) {
	t.Parallel()
	var r Reader
	var askedAt []int
	for second := range 60 {
		r.Add(Pulse{At: time.Unix(int64(second), 0)}, time.Minute)
		if r.WantsInput(time.Minute) {
			askedAt = append(askedAt, second)
			r.SetInput(NotShared)
		}
	}
	if len(askedAt) != 1 || askedAt[0] != 15 {
		t.Errorf("asked at %v, want only at 15 s", askedAt)
	}
}
