package situations

import (
	"encoding/json"
	"time"
)

const (
	lastValuesNote = "last values"
	// lastValuesGap is the least time between two writes. One write has the values of all items.
	lastValuesGap = 30 * time.Second
)

// NoteStore keeps texts across a restart.
type NoteStore interface {
	Note(name, value string) error
	Noted(name string) (string, error)
}

// storedValues is the state of the note with the last values. Only the goroutine of Run uses it.
type storedValues struct {
	text string
	at   time.Time // of the last write
}

// loadLastValues reads the note. Without it, only the changes across this start stay unseen.
func (r *Runner) loadLastValues() {
	if r.opts.Notes == nil {
		return
	}
	text, err := r.opts.Notes.Noted(lastValuesNote)
	if err == nil && text != "" {
		err = json.Unmarshal([]byte(text), &r.evaluator.earlierValues)
	}
	if err != nil {
		r.log.Warn("cannot read the last values of the rules, so CHANGE begins anew", "error", err)
	}
	r.storedValues.text = text
}

// saveLastValues writes the note if it has changed, and the last write is at least gap old.
func (r *Runner) saveLastValues(gap time.Duration) {
	if r.opts.Notes == nil || time.Since(r.storedValues.at) < gap {
		return
	}
	r.mu.Lock()
	values := r.evaluator.lastValues()
	r.mu.Unlock()
	var text []byte
	if len(values) > 0 {
		text, _ = json.Marshal(values) // maps of numbers always encode
	}
	if string(text) == r.storedValues.text {
		return
	}
	r.storedValues.at = time.Now()
	if r.opts.Notes.Note(lastValuesNote, string(text)) == nil { // the daemon's check of its disk reports a failure
		r.storedValues.text = string(text)
	}
}
