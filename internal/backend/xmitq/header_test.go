package xmitq

import (
	"fmt"
	"strings"
	"testing"
)

func header(start, queue string) []byte {
	return fmt.Appendf(nil, "%s%-48s%s", start, queue, strings.Repeat("x", HeaderLength-56))
}

const validStart = "XQH \x01\x00\x00\x00"

func TestParseHeader(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		data []byte
		want string
	}{
		"little-endian":       {header(validStart, "PAY.IN"), "PAY.IN"},
		"big-endian":          {header("XQH \x00\x00\x00\x01", "PAY.IN"), "PAY.IN"},
		"ends with a NUL":     {header(validStart, "PAY\x00?"), "PAY"},
		"too short":           {header(validStart, "PAY")[:HeaderLength-1], ""},
		"another structure":   {header("DLH \x01\x00\x00\x00", "PAY"), ""},
		"another version":     {header("XQH \x02\x00\x00\x00", "PAY"), ""},
		"no queue":            {header(validStart, ""), ""},
		"markup for its name": {header(validStart, "A<b>\nZ"), ""},
	} {
		if h, ok := ParseHeader(c.data); h.Queue != c.want || ok != (c.want != "") {
			t.Errorf("%s: got %q, %v", name, h.Queue, ok)
		}
	}
}

func FuzzParseHeader(f *testing.F) {
	f.Add(header(validStart, "PAY.IN"))
	f.Add([]byte("XQH "))
	f.Fuzz(func(t *testing.T, data []byte) {
		if h, ok := ParseHeader(data); ok && (len(h.Queue) > queueLength || strings.ContainsAny(h.Queue, " '<\n\x00")) {
			t.Errorf("accepted the name %q", h.Queue)
		}
	})
}

func TestCorrelID_CopiesThePadding(t *testing.T) {
	t.Parallel()
	for _, padding := range []string{" ", "\x00"} {
		id := func(channel string) CorrelID {
			return CorrelID([]byte(channel + strings.Repeat(padding, channelLength-len(channel)) + "tail"))
		}
		if got := id("TO.LONG.NAME").For("TO.B"); got != id("TO.B") || got.Channel() != "TO.B" {
			t.Errorf("got %q", got)
		}
	}
}
