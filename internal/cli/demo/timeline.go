package demo

import (
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// timeline prints the demo's events as they happen. It is safe for concurrent use.
type timeline struct {
	mu    sync.Mutex
	out   io.Writer
	jsonl bool
	// detailed adds the addresses, the queue attributes and the journal to the plain story.
	detailed bool
	// playsSince is the start of the playground, where no stage describes what the daemons do.
	playsSince atomic.Pointer[time.Time]
	begin      time.Time
	err        error // of the first line that could not be written
}

// line is one event in the form of JSON lines.
type line struct {
	Time       string      `json:"time"`
	ElapsedS   float64     `json:"elapsed_s"`
	Event      string      `json:"event"`
	QMgr       string      `json:"qmgr"`
	Text       string      `json:"text"`
	OK         *bool       `json:"ok,omitempty"`
	Failed     []string    `json:"failed,omitempty"`
	Comparison *comparison `json:"comparison,omitempty"`
}

func newTimeline(out io.Writer, jsonl, detailed bool) *timeline {
	return &timeline{out: out, jsonl: jsonl, detailed: detailed || jsonl, begin: time.Now()}
}

// inPlayground reports whether the playground had started at a time.
func (t *timeline) inPlayground(at time.Time) bool {
	since := t.playsSince.Load()
	return since != nil && at.After(*since)
}

// printEvent prints one event. The event name is for programs, and the formatted text is for people.
func (t *timeline) printEvent(event, qmgr, format string, args ...any) {
	t.write(line{Event: event, QMgr: qmgr, Text: fmt.Sprintf(format, args...)})
}

// printDetail prints an event that the plain story leaves out.
func (t *timeline) printDetail(event, qmgr, format string, args ...any) {
	if t.detailed {
		t.printEvent(event, qmgr, format, args...)
	}
}

// printText prints an event that needs no time, such as a heading.
func (t *timeline) printText(event, text string) {
	if t.jsonl {
		t.write(line{Event: event, Text: strings.Join(strings.Fields(text), " ")})
		return
	}
	t.plain("%s\n", text)
}

func (t *timeline) printComparison(c *comparison) {
	if t.jsonl {
		text := fmt.Sprintf("longest wait: %.1f s without situationd, %.1f s with it", c.Without.LongestWaitS, c.With.LongestWaitS)
		t.write(line{Event: "comparison", Text: text, Comparison: c})
		return
	}
	t.plain("\n%s", c.table())
}

func (t *timeline) write(l line) {
	t.mu.Lock()
	defer t.mu.Unlock()
	now := time.Now()
	l.Time, l.ElapsedS = now.UTC().Format(time.RFC3339Nano), seconds(now.Sub(t.begin))
	var err error
	if t.jsonl {
		err = json.NewEncoder(t.out).Encode(l)
	} else {
		_, err = fmt.Fprintf(t.out, "%6.1fs  %-4s %s\n", l.ElapsedS, l.QMgr, l.Text)
	}
	if t.err == nil {
		t.err = err
	}
}

// plain prints text, except in JSON mode.
func (t *timeline) plain(format string, args ...any) {
	if t.jsonl {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if _, err := fmt.Fprintf(t.out, format, args...); t.err == nil {
		t.err = err
	}
}

// result prints the last line.
func (t *timeline) result(failed []string) {
	ok := len(failed) == 0
	if t.jsonl {
		text := "ok"
		if !ok {
			text = "failed"
		}
		t.write(line{Event: "result", Text: text, OK: &ok, Failed: failed})
		return
	}
	for _, f := range failed {
		t.plain("failed check: %s\n", f)
	}
	if ok {
		t.plain("demo: ok\n")
	} else {
		t.plain("demo: failed\n")
	}
}
