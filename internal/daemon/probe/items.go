package probe

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"
	"sync"
	"time"

	"github.com/situationd/situationd/actions/program"
	"github.com/situationd/situationd/situations/rule"
)

// Limits on a program's output.
const (
	maxLine  = 64 << 10
	maxItems = 10_000
)

// longRun is the time limit of a program that prints samples continuously.
const longRun = 999 * 24 * time.Hour

// item is one item that a program printed.
type item struct {
	name   string
	values map[string]any
}

var itemName = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile("^[^\\s:()\"'`\\\\]{1,150}$") })

// itemReader reads items from a program's output, one JSON object on each line. A sample ends with
// {"end":true}, or when the program exits.
type itemReader struct {
	sample func([]item, error) // receives each complete sample, or the error that spoiled it

	mu    sync.Mutex
	line  []byte
	items []item
	names map[string]bool
	err   error // error in the current sample
}

// Write consumes a part of the output. It never fails, so that bad output does not terminate the program.
func (r *itemReader) Write(p []byte) (int, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	size := len(p)
	for len(p) > 0 {
		end := bytes.IndexByte(p, '\n')
		part := p
		if end >= 0 {
			part = p[:end]
		}
		if room := maxLine - len(r.line); len(part) > room {
			part = part[:room]
			r.err = fmt.Errorf("a line is longer than %d bytes", maxLine)
		}
		r.line = append(r.line, part...)
		if end < 0 {
			break
		}
		p = p[end+1:]
		r.read(bytes.TrimSpace(r.line))
		r.line = r.line[:0]
	}
	return size, nil
}

// read parses one line. The line may hold several objects, if the program separates them with CR or not at all.
func (r *itemReader) read(line []byte) {
	decoder := json.NewDecoder(bytes.NewReader(bytes.TrimPrefix(line, []byte("\ufeff"))))
	decoder.UseNumber()
	for {
		var values map[string]any
		if err := decoder.Decode(&values); err != nil {
			if !errors.Is(err, io.EOF) {
				r.err = cmp.Or(r.err, fmt.Errorf("a line is not a JSON object: %.60q", line))
			}
			return
		}
		r.object(values, line)
	}
}

// object handles one JSON object: an item, an error or the end of a sample.
func (r *itemReader) object(values map[string]any, line []byte) {
	if text, failed := values["error"].(string); failed {
		r.err = cmp.Or(r.err, errors.New(cmp.Or(text, "the program reports an error")))
		r.sample(nil, r.err) // report it now: a failed program may never print the end marker
		return
	}
	if values["end"] == true {
		r.end()
		return
	}
	name, _ := values["item"].(string)
	if number, ok := values["item"].(json.Number); ok {
		name = number.String()
	}
	switch {
	case !itemName().MatchString(name):
		r.err = cmp.Or(r.err, fmt.Errorf("a line names no item, or the item's name has a blank, a quote, a colon or a bracket: %.60q", line))
	case r.names[name]:
		r.err = cmp.Or(r.err, fmt.Errorf("the item %s appears twice in one sample", name))
	case len(r.items) >= maxItems:
		r.err = cmp.Or(r.err, fmt.Errorf("there are more than %d items", maxItems))
	default:
		if r.names == nil {
			r.names = map[string]bool{}
		}
		r.names[name] = true
		r.items = append(r.items, item{name, values})
	}
}

// end delivers the current sample.
func (r *itemReader) end() {
	if r.err != nil {
		r.sample(nil, r.err)
	} else {
		r.sample(r.items, nil)
	}
	r.items = nil
	r.names = nil
	r.err = nil
}

// once runs a program whose whole output is one sample.
func (m *Meter) once(ctx context.Context, p *rule.Probe) ([]item, error) {
	var (
		items []item
		bad   error
	)
	r := &itemReader{sample: func(list []item, err error) { items, bad = list, err }}
	err := m.run(ctx, p, p.Timeout, r)
	if err != nil {
		return nil, err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(bytes.TrimSpace(r.line)) > 0 { // the last line may lack a newline
		r.read(bytes.TrimSpace(r.line))
	}
	if len(r.items) > 0 || r.err != nil {
		r.end()
	}
	return items, bad
}

// stream runs a program that prints samples continuously, until it exits. If no sample arrives
// within the timeout, every item becomes unknown and the program is restarted.
func (m *Meter) stream(ctx context.Context, p *rule.Probe) error {
	running, stop := context.WithCancel(ctx)
	defer stop()
	late := time.AfterFunc(p.Timeout, stop)
	defer late.Stop()
	began := time.Now()
	err := m.run(running, p, longRun, &itemReader{
		sample: func(items []item, err error) {
			late.Reset(p.Timeout)
			m.note(p, newResult(err, items, time.Since(began)))
			began = time.Now()
		},
	})
	if running.Err() != nil && ctx.Err() == nil {
		return fmt.Errorf("no sample within %s", p.Timeout)
	}
	if err == nil {
		err = errors.New("the program ended")
	}
	return err
}

// run runs a probe's program and returns an error unless it exits with 0. The output goes to items,
// unless that is nil.
func (m *Meter) run(ctx context.Context, p *rule.Probe, limit time.Duration, items *itemReader) error {
	what := program.Program{Args: p.Command, Timeout: limit, Attempt: "probe " + p.Name}
	if items != nil {
		what.Stdout = items
	}
	ended := m.opt.Programs.Run(ctx, what, nil)
	switch {
	case ended.Err != nil:
		return ended.Err
	case ended.Timeout || ended.Killed:
		return fmt.Errorf("%s did not end within %s", p.Command[0], limit)
	case ended.Exit != 0:
		return errors.New(cmp.Or(ended.Output, fmt.Sprintf("%s ended with exit code %d", p.Command[0], ended.Exit)))
	}
	return nil
}
