package daemon

import (
	"bytes"
	"encoding/json"
	"maps"
	"slices"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/journal"
)

// loggedJournal repeats each line of the journal in the log, for `journal: {log: true}`.
type loggedJournal struct {
	actions.Recorder
	logger hclog.Logger
}

// logJournal returns a journal that also logs. Its lines appear at every log level.
func logJournal(r actions.Recorder, logger hclog.Logger) actions.Recorder {
	if !logger.IsInfo() {
		logger.SetLevel(hclog.Info)
	}
	return loggedJournal{r, logger}
}

// Append writes one line and logs it. It logs the line even if the write fails, except for the start of an
// attempt, because that attempt then does not run.
func (j loggedJournal) Append(e journal.Entry, sync bool) error {
	err := j.Recorder.Append(e, sync)
	if err == nil || e.Result != journal.Started {
		j.logger.Info("journal", logFieldsOf(&e)...)
	}
	return err
}

// logFieldsOf returns the keys and values of a line, sorted by key.
func logFieldsOf(e *journal.Entry) []any {
	var values map[string]json.RawMessage
	data, err := json.Marshal(e)
	if err == nil {
		err = json.Unmarshal(data, &values)
	}
	if err != nil {
		return []any{"id", e.ID, "error", err}
	}
	fields := make([]any, 0, 2*len(values))
	for _, key := range slices.Sorted(maps.Keys(values)) {
		var text string
		if raw := values[key]; bytes.HasPrefix(raw, []byte(`"`)) && json.Unmarshal(raw, &text) == nil {
			fields = append(fields, key, text)
		} else {
			fields = append(fields, key, jsonValue(raw))
		}
	}
	return fields
}

// jsonValue is a value other than a string. The text log and the JSON log both print it as JSON.
type jsonValue string

// MarshalJSON returns the value as it is.
func (v jsonValue) MarshalJSON() ([]byte, error) { return []byte(v), nil }
