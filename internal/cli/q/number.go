package q

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"time"
)

// qCommand is an input line of the form #[!][c]times[/size[/delay[/commit]]]. After #!, a space and
// the message's text follow.
type qCommand struct {
	text   string
	random bool // pad with random bytes, and print the checksum
	times  int
	size   int // 0 for the text's own size; negative for a random size up to that limit
	delay  time.Duration
	commit int // overrides -p
}

// Limits of a # command.
const (
	qTimesMax  = 100_000_000
	qDelayMax  = 24 * 60 * 60
	qCommitMax = 10_000
)

func parseQCommand(line string) (qCommand, error) {
	c := qCommand{text: line}
	spec := line[1:]
	if rest, ok := strings.CutPrefix(spec, "!"); ok {
		spec, c.text, _ = strings.Cut(rest, " ")
	}
	spec, c.random = strings.CutPrefix(spec, "c")
	parts := strings.Split(strings.TrimRight(spec, " "), "/")
	bounds := []struct {
		what        string
		least, most int
	}{
		{"number of messages", 1, qTimesMax}, {"size", -qLineMax, qLineMax},
		{"delay in seconds", 0, qDelayMax}, {"commit interval", 1, qCommitMax},
	}
	if len(parts) > len(bounds) {
		return c, fmt.Errorf("%s: too many parts for a # line; write #times/size/delay/commits, or add -ax to put the line as a message", line)
	}
	values := [4]int{}
	for i, p := range parts {
		n, err := strconv.Atoi(p)
		if err != nil || n < bounds[i].least || n > bounds[i].most {
			return c, fmt.Errorf("%s: %q is not a valid %s; to put such a line as a message, add -ax", line, p, bounds[i].what)
		}
		values[i] = n
	}
	c.times = values[0]
	c.size = values[1]
	c.delay = time.Duration(values[2]) * time.Second
	c.commit = values[3]
	return c, nil
}

// body returns the text, cut or padded to a size. A zero byte separates the text from random padding.
func (c *qCommand) body(size int) []byte {
	body := []byte(c.text)
	switch {
	case size <= 0:
		return body
	case size <= len(body):
		return body[:size]
	case !c.random:
		return append(body, bytes.Repeat([]byte(" "), size-len(body))...)
	}
	body = append(body, 0)
	for len(body) < size {
		body = binary.BigEndian.AppendUint64(body, rand.Uint64())
	}
	return body[:size]
}
